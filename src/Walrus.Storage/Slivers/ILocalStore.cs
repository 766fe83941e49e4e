using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>A store whose slivers are on a local disk, which can fail.</summary>
internal interface ILocalStore
{
    /// <summary>Raised once, with the reason, when the disk can no longer be read.</summary>
    event Action<string> Failed;

    /// <summary>Why the disk cannot be read; null if it can. A store that has failed takes no writes until it is opened again.</summary>
    string? Failure { get; }

    /// <summary>Why the index has moved from its folder into memory; null if it has not.</summary>
    string? IndexWriteError { get; }

    /// <summary>The entries of a blob that count as missing after a failed read, but may still be intact.</summary>
    IEnumerable<EntryKey> ListUnreadable(BlobId blob);

    /// <summary>Checks in the log that the store holds no blob. An index that has lost blobs is corrected.</summary>
    /// <exception cref="IOException">The log cannot be read.</exception>
    /// <exception cref="StoreUnwritableException">The store takes no writes.</exception>
    ValueTask<bool> ConfirmEmptyAsync(CancellationToken cancellationToken);
}
