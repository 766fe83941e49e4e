using NSec.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Accounts;

/// <summary>
/// An Ed25519 key pair that signs transactions. The account's address is the hash of the signature scheme and the public key.
/// </summary>
internal sealed class Ed25519Account : IDisposable
{
    /// <summary>The length in bytes of a seed, which is the private key.</summary>
    public const int SeedLength = 32;

    internal const int PublicKeyLength = 32;
    internal const int SignatureLength = 64;

    private readonly Key _key;
    private readonly byte[] _publicKey;

    private Ed25519Account(Key key)
    {
        _key = key;
        _publicKey = key.PublicKey.Export(KeyBlobFormat.RawPublicKey);
        Address = AddressOf(_publicKey);
    }

    /// <summary>The address that is derived from the public key.</summary>
    public Address Address { get; }

    /// <summary>The 32 bytes of the public key.</summary>
    public ReadOnlyMemory<byte> PublicKey => _publicKey;

    /// <summary>Creates the key pair for a 32-byte seed. The same seed always gives the same account.</summary>
    /// <exception cref="ArgumentException"><paramref name="seed"/> is not 32 bytes long.</exception>
    public static Ed25519Account FromSeed(ReadOnlySpan<byte> seed)
    {
        if (seed.Length != SeedLength)
            throw new ArgumentException($"A seed has {SeedLength} bytes, not {seed.Length}.", nameof(seed));
        return new Ed25519Account(Key.Import(SignatureAlgorithm.Ed25519, seed, KeyBlobFormat.RawPrivateKey));
    }

    /// <summary>Derives the account address from a 32-byte Ed25519 public key.</summary>
    public static Address AddressOf(ReadOnlySpan<byte> publicKey)
    {
        Span<byte> preimage = stackalloc byte[1 + 32];
        preimage[0] = (byte)SignatureScheme.Ed25519;
        publicKey.CopyTo(preimage[1..]);
        return new Address(LedgerHash.Of(preimage));
    }

    /// <summary>Signs the digest of a transaction with this account's key.</summary>
    public SignedTransaction Sign(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        byte[] signature = SignatureAlgorithm.Ed25519.Sign(_key, transaction.Digest.Bytes.ToArray());
        return new SignedTransaction(transaction, signature, _publicKey);
    }

    internal byte[] SignBytes(ReadOnlySpan<byte> bytes) => SignatureAlgorithm.Ed25519.Sign(_key, bytes);

    /// <summary>Verifies a signature. Returns false if the public key is invalid.</summary>
    internal static bool IsSigned(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> signature) =>
        NSec.Cryptography.PublicKey.TryImport(SignatureAlgorithm.Ed25519, publicKey, KeyBlobFormat.RawPublicKey, out PublicKey? key)
        && key is not null
        && SignatureAlgorithm.Ed25519.Verify(key, bytes, signature);

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();
}
