using System.Security.Cryptography;
using System.Text;
using Walrus.Ledger.Accounts;

namespace Walrus.S3.Model;

/// <summary>
/// The secret in <c>buckets.key</c>. It is the key of the S3 account, and it seals all other keys. Because one secret does both, a process
/// with the wrong file cannot delete blobs that it cannot read.
/// </summary>
internal sealed class MasterKey(byte[] secret)
{
    /// <summary>The length of a sealed key.</summary>
    public const int SealedKeyBytes = SaltBytes + TagBytes + 32;

    private const int SaltBytes = 24, TagBytes = 16;
    private const string ExtentPurpose = "extent", FormerKeyPurpose = "former key";

    // A fixed nonce is safe, because each value has its own key, derived from a random salt.
    private static readonly byte[] ZeroNonce = new byte[12];

    public Ed25519Account Account => field ??= Ed25519Account.FromSeed(secret);

    public S3Credentials DeriveRootKey() => S3Credentials.FromRandom(Derive("root key", salt: []));

    /// <summary>Encrypts a value, which can then be decrypted only with the same purpose string.</summary>
    public byte[] Seal(string purpose, ReadOnlySpan<byte> value)
    {
        byte[] box = new byte[SaltBytes + TagBytes + value.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, SaltBytes));
        using AesGcm cipher = new(Derive(purpose, box.AsSpan(0, SaltBytes)), TagBytes);
        cipher.Encrypt(ZeroNonce, value, box.AsSpan(SaltBytes + TagBytes), box.AsSpan(SaltBytes, TagBytes));
        return box;
    }

    /// <exception cref="CryptographicException">The value was changed, or sealed with another key or purpose.</exception>
    public byte[] Open(string purpose, ReadOnlySpan<byte> box)
    {
        if (box.Length < SaltBytes + TagBytes)
            throw new CryptographicException("The sealed value is too short.");

        byte[] value = new byte[box.Length - SaltBytes - TagBytes];
        using AesGcm cipher = new(Derive(purpose, box[..SaltBytes]), TagBytes);
        cipher.Decrypt(ZeroNonce, box[(SaltBytes + TagBytes)..], box.Slice(SaltBytes, TagBytes), value);
        return value;
    }

    public byte[] SealExtentKey(byte[] key) => Seal(ExtentPurpose, key);

    /// <summary>Decrypts an extent's key, using the chain of former master keys that precedes it.</summary>
    public byte[] OpenExtentKey(ReadOnlySpan<byte> box)
    {
        MasterKey key = this;
        for (; box.Length > SealedKeyBytes; box = box[SealedKeyBytes..])
            key = new MasterKey(key.Open(FormerKeyPurpose, box[..SealedKeyBytes]));
        return key.Open(ExtentPurpose, box);
    }

    /// <summary>
    /// Makes an extent key that was sealed by a former master key readable with this one. The extent key cannot simply be sealed again,
    /// because it may be wrapped in a customer's key.
    /// </summary>
    public byte[] TakeOver(byte[] sealedKey, MasterKey former) =>
        former.Account.Address == Account.Address ? sealedKey : [.. former.SealedBy(this), .. sealedKey];

    /// <summary>Derives 32 bytes. Never reveal them if <see cref="Seal"/> uses the same purpose string.</summary>
    public byte[] Derive(string purpose, ReadOnlySpan<byte> salt) =>
        HMACSHA256.HashData(secret.AsSpan(), [.. Encoding.UTF8.GetBytes($"walrus s3 {purpose}\0"), .. salt]);

    private byte[] SealedBy(MasterKey successor) => successor.Seal(FormerKeyPurpose, secret);
}

/// <summary>
/// A key that the client sends with every request and the server never stores. It wraps the sealed extent keys in a second layer of
/// encryption.
/// </summary>
internal sealed class CustomerKey(byte[] key)
{
    private const string CheckPurpose = "customer check", ExtentPurpose = "customer extent";
    private const int WrappedBytes = MasterKey.SealedKeyBytes + 40;

    private readonly MasterKey _key = new(key);

    public string Md5 => Convert.ToBase64String(ChecksumAlgorithm.Md5.Hash([key]));

    /// <summary>Creates a check value that is stored with an object, so that this key can be recognized later.</summary>
    public string CreateCheck() => Convert.ToBase64String(_key.Seal(CheckPurpose, []));

    public bool Passes(string check)
    {
        try
        {
            _key.Open(CheckPurpose, Convert.FromBase64String(check));
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    public Extent Wrap(Extent extent) => extent with { SealedKey = _key.Seal(ExtentPurpose, extent.SealedKey) };

    /// <summary>Removes this key's layer from an extent's key, and keeps any prefix of former master keys.</summary>
    public Extent Unwrap(Extent extent) => extent with
    {
        SealedKey = [.. extent.SealedKey![..^WrappedBytes], .. _key.Open(ExtentPurpose, extent.SealedKey.AsSpan(^WrappedBytes))],
    };
}
