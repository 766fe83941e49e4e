using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>Decodes one compact blob, encodes it again, and keeps the columns of some shards until it is disposed.</summary>
internal interface IColumnDecode : IAsyncDisposable
{
    /// <summary>
    /// Decodes only the wanted columns, from unverified ones. Returns true if they match their roots. A mismatch may be the fault of a node
    /// or of the blob's writer, and only <see cref="TryRunAsync"/> can tell which.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few columns are available.</exception>
    Task<bool> TryDecodeWantedAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work);

    /// <summary>Returns false if the blob is inconsistent, in which case the columns must not be stored. It may be run again.</summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    Task<bool> TryRunAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work);

    /// <summary>Stores the columns of these shards. Calls for different stores may run concurrently.</summary>
    Task StoreAsync(ISliverStore store, ShardIndex[] shards);
}
