using Walrus.Storage.Journals;

namespace Walrus.Storage.Slivers;

/// <summary>Thrown when a store rejects writes because its disk is full, read-only or failing. Existing data can still be read.</summary>
/// <param name="location">The location of the store.</param>
/// <param name="reason">A human-readable reason.</param>
/// <param name="inner">The exception that the device threw.</param>
internal sealed class StoreUnwritableException(string location, string reason, Exception? inner = null)
    : StorageException($"The sliver store in {location} takes no writes: {reason}", inner)
{
    /// <summary>The location of the store.</summary>
    public string Location { get; } = location;

    /// <summary>Whether the cause is a lack of space, which deleting blobs can resolve.</summary>
    internal bool IsDiskFull { get; init; } =
        inner is StoreUnwritableException { IsDiskFull: true } || (inner is not null && DiskFull.Is(inner));
}
