using Walrus.Storage.Journals;

namespace Walrus.Storage.Slivers;

/// <summary>The store takes no writes: its disk is full, read-only or failing. What it holds can still be read.</summary>
/// <param name="location">Which store.</param>
/// <param name="reason">A human-readable reason.</param>
/// <param name="inner">What the device reported.</param>
public sealed class StoreUnwritableException(string location, string reason, Exception? inner = null)
    : StorageException($"The sliver store in {location} takes no writes: {reason}", inner)
{
    /// <summary>Which store.</summary>
    public string Location { get; } = location;

    /// <summary>Whether the cause is a lack of space, which deleting blobs can cure.</summary>
    internal bool IsDiskFull { get; init; } =
        inner is StoreUnwritableException { IsDiskFull: true } || (inner is not null && DiskFull.Is(inner));
}
