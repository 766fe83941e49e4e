namespace Walrus.Testing;

/// <summary>The addresses at which a test network listens.</summary>
/// <param name="Gateway">The address of the publisher, the aggregator, the ledger API and the development controls.</param>
public sealed record WalrusAddresses(Uri Gateway)
{
    /// <summary>The S3 interface.</summary>
    public Uri S3 { get; init; } = null!;

    /// <summary>The dashboard, or null if it was not asked for.</summary>
    public Uri? Dashboard { get; init; }
}
