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

    // Every value has a key of its own, derived from a random salt.
    private static readonly byte[] ZeroNonce = new byte[12];

    public Ed25519Account Account => field ??= Ed25519Account.FromSeed(secret);

    public S3Credentials DeriveRootKey() => S3Credentials.FromRandom(Derive("root key", salt: []));

    /// <summary>Encrypts a value, which then opens only for the same purpose.</summary>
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

    /// <summary>Opens the key of an extent, through the former master keys in front of it.</summary>
    public byte[] OpenExtentKey(ReadOnlySpan<byte> box)
    {
        MasterKey key = this;
        for (; box.Length > SealedKeyBytes; box = box[SealedKeyBytes..])
            key = new MasterKey(key.Open(FormerKeyPurpose, box[..SealedKeyBytes]));
        return key.Open(ExtentPurpose, box);
    }

    /// <summary>
    /// Lets this key open the key of an extent that a former one has sealed. It cannot simply seal it again, because a customer's key may
    /// be wrapped around it.
    /// </summary>
    public byte[] TakeOver(byte[] sealedKey, MasterKey former) =>
        former.Account.Address == Account.Address ? sealedKey : [.. former.SealedBy(this), .. sealedKey];

    private byte[] SealedBy(MasterKey successor) => successor.Seal(FormerKeyPurpose, secret);

    private byte[] Derive(string purpose, ReadOnlySpan<byte> salt) =>
        HMACSHA256.HashData(secret.AsSpan(), [.. Encoding.UTF8.GetBytes($"walrus s3 {purpose}\0"), .. salt]);
}

/// <summary>
/// A key that the client sends with every request and the server never keeps. It seals the sealed keys of extents once more.
/// </summary>
internal sealed class CustomerKey(byte[] key)
{
    private const string CheckPurpose = "customer check", ExtentPurpose = "customer extent";
    private const int WrappedBytes = MasterKey.SealedKeyBytes + 40;

    private readonly MasterKey _key = new(key);

    public string Md5 => Convert.ToBase64String(ChecksumAlgorithm.Md5.Hash([key]));

    /// <summary>A value that an object keeps, to recognize this key later.</summary>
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

    /// <summary>Former master keys stay in front of the extent's key.</summary>
    public Extent Unwrap(Extent extent) => extent with
    {
        SealedKey = [.. extent.SealedKey![..^WrappedBytes], .. _key.Open(ExtentPurpose, extent.SealedKey.AsSpan(^WrappedBytes))],
    };
}
