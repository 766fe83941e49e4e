using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Makes one pass over the challenged blobs. It reads them in batches for all shards, and then hashes each shard's blocks.
/// </summary>
internal sealed class NodeAnswering(
    ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused, BlockReader reader, BoundedWork work)
{
    private static readonly long MaxBatchBytes = Math.Clamp(MemoryPlan.Current.RepairBytes, 32 << 20, 128 << 20);

    private readonly List<SliverKey> _lacking = [];
    private readonly HashSet<ShardIndex> _leftOut = [];

    public async Task<NodeAnswers> RunAsync(IPairValuesSink? sink, CancellationToken cancellationToken)
    {
        if (shards.Count == 0)
            return new NodeAnswers([], []);

        ShardAnswering[] answerings = [.. shards.Select(shard => new ShardAnswering(question, shard, sink))];
        try
        {
            foreach (List<ChallengedBlob> batch in ListBatches())
                await AddAsync(batch, answerings, cancellationToken);
            return await work.RunAsync(() => Finish(answerings), cancellationToken);
        }
        finally
        {
            Array.ForEach(answerings, static answering => answering.Dispose());
        }
    }

    /// <summary>Splits the blobs into batches that fit the memory limit and can each be encoded in a single call.</summary>
    private IEnumerable<List<ChallengedBlob>> ListBatches()
    {
        long capacity = Math.Min(ChallengeBlockBatch.Capacity, MaxBatchBytes / BlobBlocks.CountSymbols(question.Parameters, shards.Count));
        List<ChallengedBlob> batch = [];
        int length = 0;
        foreach (ChallengedBlob blob in question.Blobs)
        {
            if (batch.Count > 0 && length + blob.BlockLength > capacity)
            {
                yield return batch;
                (batch, length) = ([], 0);
            }

            batch.Add(blob);
            length += blob.BlockLength;
        }

        yield return batch;
    }

    private async Task AddAsync(List<ChallengedBlob> batch, ShardAnswering[] answerings, CancellationToken cancellationToken)
    {
        List<BlobBlocks> blobs = batch.ConvertAll(blob => new BlobBlocks(question.Parameters, blob, shards));
        try
        {
            // Shards that cannot answer are still read, in order to find any further damage.
            await reader.ReadAsync(blobs, cancellationToken);
            blobs.ForEach(RecordMissing);
            ParallelOptions options = new() { MaxDegreeOfParallelism = work.Slots, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(ListAnswering(), options, (shard, stopping) => new(work.RunAsync(() => Hash(shard), stopping)));
        }
        finally
        {
            blobs.ForEach(static blob => blob.Dispose());
        }

        void Hash(int position)
        {
            foreach (BlobBlocks blob in blobs)
                blob.AddTo(answerings[position], position);
            answerings[position].Suspend();
        }
    }

    private void RecordMissing(BlobBlocks blob)
    {
        SliverKey[] unread = [.. blob.Slivers.Where(static sliver => !sliver.IsRead).Select(static sliver => sliver.Key)];
        if (unread.Length == 0 || isExcused(blob.Blob.Id))
            return;
        _lacking.AddRange(unread);
        _leftOut.UnionWith(unread.Select(static key => key.Shard));
    }

    /// <summary>Returns the positions of the shards that have no missing slivers so far.</summary>
    private IEnumerable<int> ListAnswering() => Enumerable.Range(0, shards.Count).Where(position => !_leftOut.Contains(shards[position]));

    private NodeAnswers Finish(ShardAnswering[] answerings) => new(
        [.. ListAnswering().Select(position => answerings[position].Finish())],
        [.. _lacking.OrderBy(static key => key.Shard)]);
}
