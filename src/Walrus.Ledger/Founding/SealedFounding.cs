using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Founding;

/// <summary>
/// A cluster's genesis and imported keys. They are stored in the database, encrypted with the cluster secret using AES-256-GCM.
/// </summary>
/// <param name="Genesis">The network.</param>
/// <param name="ImportedKeys">
/// The key files of a network that predates the secret, by file name. Null if the network was founded with the secret.
/// </param>
internal sealed record SealedFounding(ClusterSecret Secret, Genesis Genesis, IReadOnlyDictionary<string, string>? ImportedKeys)
{
    private const int NonceBytes = 12, TagBytes = 16;
    private const string Purpose = "seal/founding/1";
    private const string AccountSuffix = ".account.key";

    /// <summary>Every key of the cluster.</summary>
    public KeyRing Keys => new(Secret, ImportedKeys);

    /// <summary>The names of the genesis nodes and of all imported accounts.</summary>
    public IEnumerable<string> KnownNames => Genesis.Nodes.Select(static node => node.Name).Union(ImportedAccounts);

    private IEnumerable<string> ImportedAccounts => (ImportedKeys?.Keys ?? [])
        .Where(static file => file.EndsWith(AccountSuffix, StringComparison.Ordinal))
        .Select(static file => file[..^AccountSuffix.Length]);

    /// <summary>Lists the key files in a folder. Returns an empty array if the folder does not exist.</summary>
    public static string[] FindKeyFiles(string? folder) => Directory.Exists(folder) ? Directory.GetFiles(folder, "*.key") : [];

    /// <summary>Decrypts the data. Returns null if it was encrypted with a different secret or has been modified.</summary>
    public static SealedFounding? TryOpen(ClusterSecret secret, ReadOnlySpan<byte> box)
    {
        if (box.Length < NonceBytes + TagBytes)
            return null;
        byte[] plain = new byte[box.Length - NonceBytes - TagBytes];
        try
        {
            using AesGcm cipher = new(secret.Derive(Purpose), TagBytes);
            cipher.Decrypt(box[..NonceBytes], box[(NonceBytes + TagBytes)..], box.Slice(NonceBytes, TagBytes), plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }

        using BinaryReader reader = new(new MemoryStream(plain));
        Genesis genesis = BcsFormat.FromBytes<Genesis>(reader.ReadBytes(reader.ReadInt32()));
        int count = reader.ReadInt32();
        Dictionary<string, string>? keys =
            count < 0 ? null : Enumerable.Range(0, count).ToDictionary(_ => reader.ReadString(), _ => reader.ReadString());
        return new SealedFounding(secret, genesis, keys);
    }

    /// <summary>Encrypts this instance, and returns the nonce, tag and ciphertext.</summary>
    public byte[] Seal()
    {
        using MemoryStream plain = new();
        using BinaryWriter writer = new(plain);
        byte[] genesis = BcsFormat.ToBytes(Genesis);
        writer.Write(genesis.Length);
        writer.Write(genesis);
        writer.Write(ImportedKeys?.Count ?? -1);
        foreach ((string file, string text) in ImportedKeys ?? new Dictionary<string, string>())
        {
            writer.Write(file);
            writer.Write(text);
        }

        byte[] box = new byte[NonceBytes + TagBytes + plain.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using AesGcm cipher = new(Secret.Derive(Purpose), TagBytes);
        cipher.Encrypt(box.AsSpan(0, NonceBytes), plain.ToArray(), box.AsSpan(NonceBytes + TagBytes), box.AsSpan(NonceBytes, TagBytes));
        return box;
    }

    /// <summary>Adds the key files of a folder. A key that was imported before is never replaced.</summary>
    /// <exception cref="InvalidDataException">A file is damaged, or belongs to another network.</exception>
    public SealedFounding Import(string folder)
    {
        if (ImportedKeys is null)
            throw new InvalidDataException($"{folder} holds the keys of another network: all keys of this cluster derive from its secret.");
        if (FindKeyFiles(folder) is not [_, ..] files)
            throw new InvalidDataException($"There are no key files in {folder}.");
        Dictionary<string, string> keys = new(ImportedKeys);
        KeyRing ring = new(folder, seed: null);
        foreach (string file in files)
        {
            (string name, string text) = (Path.GetFileName(file), File.ReadAllText(file).Trim());
            if (!Belongs(name, ring) || keys.GetValueOrDefault(name, text) != text)
                throw new InvalidDataException($"'{file}' is a key of another network.");
            keys[name] = text;
        }

        return this with { ImportedKeys = keys };
    }

    /// <summary>Parses a key file, and checks it against the genesis if the genesis contains its owner.</summary>
    private bool Belongs(string file, KeyRing ring)
    {
        string stem = Path.GetFileNameWithoutExtension(file), owner = Path.GetFileNameWithoutExtension(stem);
        switch (Path.GetExtension(stem))
        {
            case ".account":
                using (Ed25519Account account = ring.Account(owner))
                {
                    bool isFounder = owner is NetworkFounder.GatewayAccount or NetworkFounder.TreasuryAccount
                        || Genesis.Nodes.Any(node => node.Name == owner);
                    return !isFounder || Genesis.Accounts.Any(funded => funded.Address == account.Address);
                }

            case ".protocol":
                ring.Protocol(owner);
                break;
            case ".network":
                ring.Network(owner);
                break;
            case "" when file == Path.GetFileName(ring.BucketsFile):
                ring.Buckets();
                break;
            default:
                throw new InvalidDataException($"'{file}' is not one of a network's key files. Move it out of the folder.");
        }

        return true;
    }
}
