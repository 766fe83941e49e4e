using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Files;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;

namespace Walrus.Ledger.Founding;

/// <summary>
/// Loads and creates the secret keys of one process. Each key is stored in its own owner-readable file, separately from the slivers.
/// <see cref="Account"/> and <see cref="Protocol"/> are for creating or joining a network, and generate a missing key randomly or from a
/// development seed. <see cref="ExistingAccount"/> and <see cref="ExistingProtocol"/> never generate a new key, because an existing network
/// identifies its members by their keys.
/// </summary>
internal sealed class KeyRing
{
    private const int SeedLength = Ed25519Account.SeedLength;
    private const string AccountPurpose = "account";
    private const string ProtocolPurpose = "protocol";
    private const string NetworkPurpose = "network";
    private const string BucketsName = "buckets";

    private readonly string? _folder;
    private readonly ulong? _seed;
    private readonly ClusterSecret? _secret;
    private readonly IReadOnlyDictionary<string, string>? _imported;
    private readonly Dictionary<(string Name, string Purpose), byte[]> _drawn = [];

    /// <summary>Creates a key ring in <paramref name="folder"/>. If the folder is null, keys are kept only in memory.</summary>
    public KeyRing(string? folder, ulong? seed) => (_folder, _seed) = (folder, seed);

    /// <summary>
    /// Creates a key ring without files. Every key is derived from the cluster secret, except keys imported from an older network.
    /// </summary>
    /// <param name="imported">The content of that network's key files, by file name.</param>
    internal KeyRing(ClusterSecret secret, IReadOnlyDictionary<string, string>? imported) => (_secret, _imported) = (secret, imported);

    /// <summary>Whether missing keys are derived, so that they are the same at every start.</summary>
    internal bool Derives => _seed is not null || _secret is not null;

    /// <summary>Returns the path of an account's key file, or null if keys are not persisted.</summary>
    public string? AccountFile(string name) => FileOf(name, AccountPurpose);

    /// <summary>Returns the named account, and creates its key if it does not exist.</summary>
    /// <exception cref="InvalidDataException">The file does not hold an account's key.</exception>
    public Ed25519Account Account(string name)
    {
        if (ReadAccount(name) is { } known)
            return known;
        byte[] seed = Draw(name, AccountPurpose);
        return TryKeep(AccountFile(name), AccountKeyFile.Format(seed)) ? Ed25519Account.FromSeed(seed) : Account(name);
    }

    /// <summary>Returns the named account, whose key must already exist.</summary>
    /// <param name="name">The account.</param>
    /// <param name="isKnown">Checks whether the network knows an address. It is called for a key that can be derived from the seed.</param>
    /// <exception cref="KeyMissingException">There is no key.</exception>
    /// <exception cref="InvalidDataException">The file does not hold an account's key.</exception>
    public Ed25519Account ExistingAccount(string name, Func<Address, bool> isKnown)
    {
        ArgumentNullException.ThrowIfNull(isKnown);
        if (ReadAccount(name) is { } known)
            return known;
        if (CanDraw(name, AccountPurpose) && isKnown(Ed25519Account.FromSeed(Draw(name, AccountPurpose)).Address))
            return Account(name);
        throw Missing(name, AccountPurpose);
    }

    /// <summary>
    /// Checks, without side effects, whether the named key has this address. The key may come from a file or the cluster secret.
    /// </summary>
    internal bool HasAccount(string name, Address address)
    {
        try
        {
            using Ed25519Account? account =
                ReadAccount(name) ?? (_secret is null ? null : Ed25519Account.FromSeed(Draw(name, AccountPurpose)));
            return account?.Address == address;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // The process that signs with this key will report the error.
            return false;
        }
    }

    /// <summary>
    /// Returns the BLS key with which the named storage node signs protocol messages, and creates it if it does not exist.
    /// </summary>
    /// <exception cref="InvalidDataException">The file does not hold a protocol key.</exception>
    public BlsSecretKey Protocol(string node)
    {
        if (ReadProtocol(node) is { } known)
            return known;
        BlsSecretKey key = BlsSecretKey.FromSeed(Draw(node, ProtocolPurpose));
        return TryKeep(FileOf(node, ProtocolPurpose), key.ToKeyText()) ? key : Protocol(node);
    }

    /// <summary>Returns a node's protocol key, which must already exist.</summary>
    /// <param name="isKnown">Checks whether the network knows a key. It is called for a key that can be derived from the seed.</param>
    /// <exception cref="KeyMissingException">There is no key.</exception>
    /// <exception cref="InvalidDataException">The file does not hold a protocol key.</exception>
    public BlsSecretKey ExistingProtocol(string node, Func<BlsPublicKey, bool> isKnown)
    {
        ArgumentNullException.ThrowIfNull(isKnown);
        if (ReadProtocol(node) is { } known)
            return known;
        if (CanDraw(node, ProtocolPurpose) && isKnown(BlsSecretKey.FromSeed(Draw(node, ProtocolPurpose)).PublicKey))
            return Protocol(node);
        throw Missing(node, ProtocolPurpose);
    }

    /// <summary>Returns the second or a later protocol key of a node, or null if that key does not exist.</summary>
    /// <exception cref="InvalidDataException">The file does not hold a protocol key.</exception>
    internal BlsSecretKey? FindRotated(string node, int number) => ReadProtocol(RotatedName(node, number));

    /// <summary>Enumerates the protocol keys that a node has created by rotation, oldest first.</summary>
    internal IEnumerable<BlsSecretKey> ListRotated(string node)
    {
        for (int number = 2; FindRotated(node, number) is { } key; number++)
            yield return key;
    }

    /// <summary>Creates a node's next protocol key.</summary>
    internal (BlsSecretKey Key, string? File) Rotate(string node)
    {
        string name = RotatedName(node, ListRotated(node).Count() + 2);
        return (Protocol(name), FileOf(name, ProtocolPurpose));
    }

    private static string RotatedName(string node, int number) => $"{node}@{number}";

    /// <summary>
    /// Returns the key of a node's TLS certificate, and creates it if it does not exist. If the key is lost, the node's account can
    /// register a replacement.
    /// </summary>
    /// <exception cref="InvalidDataException">The file does not hold a network key.</exception>
    public NetworkKey Network(string node)
    {
        if (Find($"{node}.{NetworkPurpose}.key") is not (string file, string pem))
        {
            NetworkKey key = NetworkKey.FromSeed(Draw(node, NetworkPurpose));
            return TryKeep(FileOf(node, NetworkPurpose), key.ToPem()) ? key : Network(node);
        }

        try
        {
            return NetworkKey.FromPem(pem);
        }
        catch (InvalidKeyException ex)
        {
            throw new InvalidDataException($"'{file}' is not a network key file: {ex.Message} Delete it to get a new key.", ex);
        }
    }

    /// <summary>The path of the file with the secret for S3 buckets, or null if keys are not persisted.</summary>
    public string? BucketsFile => _folder is null ? null : Path.Combine(_folder, $"{BucketsName}.key");

    /// <summary>Returns the secret for S3 buckets, which is also the seed of their account, and creates it if it does not exist.</summary>
    /// <exception cref="InvalidDataException">The file does not hold an account's key.</exception>
    public byte[] Buckets()
    {
        if (Find($"{BucketsName}.key") is (string file, string text))
            return DecodeSeed(file, text);

        byte[] seed = Draw(BucketsName, BucketsName);
        return TryKeep(BucketsFile, AccountKeyFile.Format(seed)) ? seed : Buckets();
    }

    /// <summary>
    /// Returns the secret for S3 buckets, or null. It never writes a file, and derives the secret only if the key ring has no folder.
    /// </summary>
    /// <exception cref="InvalidDataException">The file does not hold an account's key.</exception>
    internal byte[]? FindBuckets()
    {
        if (Find($"{BucketsName}.key") is (string file, string text))
            return DecodeSeed(file, text);
        return _folder is null && Derives ? Draw(BucketsName, BucketsName) : null;
    }

    private Ed25519Account? ReadAccount(string name) =>
        Find($"{name}.{AccountPurpose}.key") is (string file, string text) ? Ed25519Account.FromSeed(DecodeSeed(file, text)) : null;

    private BlsSecretKey? ReadProtocol(string node)
    {
        if (Find($"{node}.{ProtocolPurpose}.key") is not (string file, string text))
            return null;
        try
        {
            return BlsSecretKey.FromKeyText(text);
        }
        catch (InvalidKeyException exception)
        {
            throw new InvalidDataException(
                $"'{file}' is not a protocol key file: {exception.Message} Restore it from a backup of the keys.", exception);
        }
    }

    private Exception Missing(string name, string purpose) => _secret is null
        ? new KeyMissingException(FileOf(name, purpose), name)
        : new InvalidDataException($"The cluster lacks {name}.{purpose}.key. Import it: walrus cluster import --keys DIR");

    private bool CanDraw(string name, string purpose) => Derives || _drawn.ContainsKey((name, purpose));

    private string? FileOf(string name, string purpose) => _folder is null ? null : Path.Combine(_folder, $"{name}.{purpose}.key");

    private byte[] Draw(string name, string purpose)
    {
        if (_drawn.TryGetValue((name, purpose), out byte[]? before))
            return before;
        if (_secret is not null)
            return _secret.Derive($"key/{purpose}/{name}", SeedLength);
        byte[] secret = _seed is { } seed
            ? Blake2b256.Hash(Encoding.UTF8.GetBytes($"walrus-cloud/development-key/{seed}/{purpose}/{name}")).ToArray()
            : RandomNumberGenerator.GetBytes(SeedLength);
        return _drawn[(name, purpose)] = secret;
    }

    /// <summary>Returns the path and content of a key file that is on disk or was imported, or null if there is none.</summary>
    private (string File, string Text)? Find(string fileName)
    {
        if (_imported?.GetValueOrDefault(fileName) is { } imported)
            return (fileName, imported.Trim());
        string? file = _folder is null ? null : Path.Combine(_folder, fileName);
        return File.Exists(file) ? (file, File.ReadAllText(file).Trim()) : null;
    }

    private static byte[] DecodeSeed(string file, string text) => AccountKeyFile.Parse(text) ?? throw new InvalidDataException(
        $"'{file}' is not an account's key file: {AccountKeyFile.Expected}. Restore it from a backup of the keys.");

    /// <summary>
    /// Saves a new key. Returns false if another process created the file first, in which case the caller reads that key.
    /// </summary>
    private static bool TryKeep(string? file, string text)
    {
        if (file is null)
            return true;
        try
        {
            DurableFile.Create(file, Encoding.ASCII.GetBytes(text + "\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            return true;
        }
        catch (IOException) when (File.Exists(file))
        {
            // Flush the directory before using the key, because the process that created the file may not have done so yet.
            DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
            return false;
        }
    }
}

/// <summary>Thrown when a key that the network requires is missing and cannot be replaced by a new key.</summary>
/// <param name="file">The expected path of the key file, or null if keys are not persisted.</param>
/// <param name="owner">The node or account.</param>
internal sealed class KeyMissingException(string? file, string owner) : Exception(file is null
    ? $"The key of {owner} is not kept: name the folder of the network's key files with --keys."
    : $"'{file}' is missing: the network knows {owner} by this key. Restore the file from a backup of the keys.");
