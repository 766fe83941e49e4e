namespace Walrus.Testing;

/// <summary>The addresses at which a test network listens.</summary>
/// <param name="Gateway">Publisher, aggregator, ledger API and development controls.</param>
public sealed record WalrusAddresses(Uri Gateway)
{
    /// <summary>The S3 interface.</summary>
    public Uri S3 { get; init; } = null!;
}
