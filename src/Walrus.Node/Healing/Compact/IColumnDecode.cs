using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing.Compact;

/// <summary>
/// Decodes and re-encodes one column blob, to rebuild the columns (slivers) of the requested shards. The rebuilt columns are available
/// until this object is disposed.
/// </summary>
internal interface IColumnDecode : IAsyncDisposable
{
    /// <summary>
    /// Decodes only the columns of the requested shards, without verifying the input. Returns true if the decoded columns match their
    /// Merkle roots. If they do not, call <see cref="TryRunAsync"/> to find out whether a node sent bad data or the blob is inconsistent.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few columns are available.</exception>
    Task<bool> TryDecodeWantedAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work);

    /// <summary>
    /// Rebuilds the wanted columns by decoding the whole blob from verified input and encoding it again. Returns false if the blob is
    /// inconsistent, in which case the columns must not be stored. This method can be called more than once.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    Task<bool> TryRunAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work);

    /// <summary>Stores the columns of these shards. Calls for different stores may run concurrently.</summary>
    Task StoreAsync(ISliverStore store, ShardIndex[] shards);
}
