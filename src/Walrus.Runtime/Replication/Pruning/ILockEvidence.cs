using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>Keeps the evidence of locks apart before blocks are dropped. A process without this service keeps its whole journal.</summary>
internal interface ILockEvidence
{
    /// <summary>Returns the evidence for a new beginning, in pieces. If this throws, nothing is dropped.</summary>
    /// <param name="kept">The pieces in the old beginning, which the result replaces.</param>
    /// <param name="dropped">The records from the old first position up to the new one, which is not among them.</param>
    /// <param name="cancellationToken">Cancels the pruning.</param>
    IAsyncEnumerable<ReadOnlyMemory<byte>> CollectAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> kept, IAsyncEnumerable<JournalRecord> dropped, CancellationToken cancellationToken);
}
