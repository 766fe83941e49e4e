using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>A store whose slivers are on a local disk, which can fail.</summary>
internal interface ILocalStore
{
    /// <summary>Raised once, with the reason, when the disk can no longer be read.</summary>
    event Action<string> Failed;

    /// <summary>The reason why the disk cannot be read, or null if it can. A failed store rejects writes until it is reopened.</summary>
    string? Failure { get; }

    /// <summary>A description of a problem with the index and its remedy, or null. The store keeps working despite the problem.</summary>
    string? IndexProblem { get; }

    /// <summary>A description of widespread read errors, or null. The store keeps serving the entries that it can read.</summary>
    string? ReadProblem { get; }

    /// <summary>The disk space that the store uses. Reading it never waits for the index, and never throws.</summary>
    long StoredBytes { get; }

    /// <summary>The number of segments in which a read has hit an I/O error, even if a retry then succeeded.</summary>
    int SegmentsWithErrors { get; }

    /// <summary>
    /// Returns the blobs that were found to have damaged entries since the last call, regardless of which kind of read found the damage.
    /// </summary>
    BlobId[] TakeDamagedBlobs();

    /// <summary>Returns whether any of a blob's entries was written after the last sync.</summary>
    bool HasUnsynced(BlobId blob);

    /// <summary>Lists a blob's entries that are reported as missing after a failed read, but may still be intact.</summary>
    IEnumerable<EntryKey> ListUnreadable(BlobId blob);

    /// <summary>Reads a blob's unreadable entries again, and makes them available if the read now succeeds.</summary>
    ValueTask RetryUnreadableAsync(BlobId blob);

    /// <summary>Rebuilds the index from the log. Returns false if the old index lacked entries.</summary>
    /// <exception cref="IOException">The log cannot be read.</exception>
    ValueTask<bool> VerifyIndexAsync(CancellationToken cancellationToken);
}
