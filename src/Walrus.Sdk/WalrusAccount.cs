using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus;

/// <summary>The key of an account. Clients that share one instance take turns with their transactions.</summary>
public sealed class WalrusAccount : IDisposable
{
    private WalrusAccount(Ed25519Account key) => Key = key;

    /// <summary>The account's address.</summary>
    public Address Address => Key.Address;

    internal Ed25519Account Key { get; }

    /// <summary>Held from reading the account's nonce until the transaction has its outcome.</summary>
    internal SemaphoreSlim NonceLock { get; } = new(1, 1);

    /// <summary>The account of a secret Ed25519 seed of 32 bytes.</summary>
    public static WalrusAccount FromSeed(ReadOnlySpan<byte> seed) => new(Ed25519Account.FromSeed(seed));

    /// <summary>The account in a key file, as <c>walrus generate-wallet</c> and a development server write it.</summary>
    /// <exception cref="InvalidDataException">The file holds something else.</exception>
    public static WalrusAccount FromFile(string path) => FromSeed(
        AccountKeyFile.Parse(TextFile.Read(path))
        ?? throw new InvalidDataException($"'{path}' is not a key file: {AccountKeyFile.Expected}."));

    /// <summary>An account that takes over a key, and disposes it.</summary>
    internal static WalrusAccount Of(Ed25519Account key) => new(key);

    /// <inheritdoc/>
    public void Dispose()
    {
        Key.Dispose();
        NonceLock.Dispose();
    }
}
