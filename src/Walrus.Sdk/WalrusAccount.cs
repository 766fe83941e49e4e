using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Sdk;

namespace Walrus;

/// <summary>The key of an account. Clients that share an instance submit their transactions one at a time.</summary>
public sealed class WalrusAccount : IDisposable
{
    private WalrusAccount(Ed25519Account key) => Key = key;

    /// <summary>The account's address.</summary>
    public Address Address => Key.Address;

    internal Ed25519Account Key { get; }

    /// <summary>Held from the time the account's nonce is read until the transaction completes.</summary>
    internal SemaphoreSlim NonceLock { get; } = new(1, 1);

    /// <summary>Creates an account from a secret 32-byte Ed25519 seed.</summary>
    public static WalrusAccount FromSeed(ReadOnlySpan<byte> seed) => new(Ed25519Account.FromSeed(seed));

    /// <summary>Loads an account from a key file written by <c>walrus generate-wallet</c> or a development server.</summary>
    /// <exception cref="InvalidDataException">The file is not a key file.</exception>
    public static WalrusAccount FromFile(string path)
    {
        if (!File.Exists(path) && SecretContent.MayBeKey(path))
            throw new FileNotFoundException("There is no key file with the given name, which is not shown because it may be a key.");
        return FromSeed(
            AccountKeyFile.Parse(File.ReadAllText(path))
            ?? throw new InvalidDataException($"'{path}' is not a key file: {AccountKeyFile.Expected}."));
    }

    /// <summary>Creates an account that takes ownership of the key and disposes it.</summary>
    internal static WalrusAccount Of(Ed25519Account key) => new(key);

    /// <inheritdoc/>
    public void Dispose()
    {
        Key.Dispose();
        NonceLock.Dispose();
    }
}
