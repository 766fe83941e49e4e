using System.Runtime.CompilerServices;
using Walrus.Client.Buffers;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.Writing;

/// <summary>
/// Encodes the slivers of an upload once for all nodes, because computing a column costs the same for one shard as for all. Encoding starts
/// when every node has reported its missing slivers, or after a timeout. Nodes that report later get a separate encoding. If the blob
/// already has its slivers, they are used immediately.
/// </summary>
internal sealed class SharedEncoding(
    UploadJob job, PreparedBlob blob, MemoryBudget memory, BackgroundUploads background,
    BoundedWork work, int nodes, CancellationToken stop)
    : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<int> _awaited = [.. Enumerable.Range(0, nodes)];
    private readonly List<SliverConsumer> _gathered = [];
    private readonly List<Task> _running = [];
    private bool _closing;
    private bool _closed;

    private RedStuffParameters Parameters => job.Metadata.Parameters;

    private long BlobSize => job.Metadata.UnencodedLength;

    private EncodingType Encoding => job.Metadata.EncodingType;

    private long BytesPerPair => SliverBatch.BytesPerPair(Parameters, BlobSize, Encoding);

    /// <summary>
    /// Yields batches that together hold the slivers of <paramref name="pairs"/>. Each is valid until the next is requested.
    /// </summary>
    public async IAsyncEnumerable<SliverBatch> BatchesAsync(
        int member, IReadOnlyCollection<SliverPairIndex> pairs, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (blob.Slivers is { } all)
        {
            yield return all;
            yield break;
        }

        SliverConsumer consumer = new(pairs);
        try
        {
            Enter(member, consumer);
            await foreach (SliverBatch batch in consumer.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                using (batch)
                    yield return batch;
                consumer.Finish();
            }
        }
        finally
        {
            consumer.Leave();
        }
    }

    /// <summary>Stops delaying the encoding for this node.</summary>
    public void StopWaitingFor(int member)
    {
        lock (_gate)
            Arrive(member);
    }

    /// <summary>Waits for running encodings to end. The upload must already be cancelled.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] running;
        lock (_gate)
        {
            _closed = true;
            running = [.. _running];
        }

        await Task.WhenAll(running).ConfigureAwait(false);
    }

    private void Enter(int member, SliverConsumer consumer)
    {
        lock (_gate)
        {
            if (_closed)
            {
                Start([consumer]);
                return;
            }

            _gathered.Add(consumer);
            Arrive(member);
        }
    }

    private void Arrive(int member)
    {
        if (!_awaited.Remove(member) || _closed)
            return;
        if (_awaited.Count == 0)
            Close();
        else if (!_closing && 2 * _awaited.Count <= nodes)
        {
            _closing = true;
            _running.Add(CloseLaterAsync());
        }
    }

    private void Close()
    {
        if (_closed)
            return;
        _closed = true;
        if (_gathered.Count > 0)
            Start([.. _gathered]);
    }

    private async Task CloseLaterAsync()
    {
        await Task.Delay(job.Options.GatheringWait, job.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
            Close();
    }

    private void Start(SliverConsumer[] consumers) => _running.Add(Task.Run(() => RunAsync(consumers), CancellationToken.None));

    private async Task RunAsync(SliverConsumer[] consumers)
    {
        Exception? failure = null;
        try
        {
            int pairsPerBatch = (int)Math.Clamp(Math.Min(job.Options.BatchBytes, memory.TotalBytes) / BytesPerPair, 1, Parameters.Shards);
            // Sort the pairs, because the first pairs need only row encoding, and the remaining pairs need only column encoding. Sorting
            // also gives every node a share of each batch.
            (SliverConsumer Consumer, SliverPairIndex Pair)[] wanted =
                [.. consumers.SelectMany(static consumer => consumer.Pairs, static (consumer, pair) => (consumer, pair))
                    .OrderBy(static entry => entry.pair.Value)];

            // Batches of equal size reuse one block of memory.
            int batches = (wanted.Length - 1) / pairsPerBatch + 1;
            pairsPerBatch = batches > 1 ? (wanted.Length - 1) / batches + 1 : pairsPerBatch;
            foreach ((SliverConsumer Consumer, SliverPairIndex Pair)[] chunk in wanted.Chunk(pairsPerBatch))
            {
                SliverPairIndex[] pairs = [.. chunk.Where(entry => !entry.Consumer.HasLeft).Select(entry => entry.Pair)];
                if (pairs.Length == 0)
                    continue;
                using SliverBatch batch = await EncodeAsync(pairs).ConfigureAwait(false);
                foreach (SliverConsumer consumer in consumers)
                    consumer.Offer(batch);
                await DeliverAsync(consumers).ConfigureAwait(false);
            }
        }
        // Any failure is passed on to the consumers that are waiting for slivers.
        catch (Exception exception)
        {
            failure = exception;
        }

        foreach (SliverConsumer consumer in consumers)
            consumer.Complete(failure);
    }

    /// <summary>
    /// Waits until the nodes have received the batch, so that only one batch is held at a time. Nodes that are much slower than the others
    /// are dropped. They are retried if the quorum needs them, and otherwise repair themselves.
    /// </summary>
    private async Task DeliverAsync(SliverConsumer[] consumers)
    {
        long start = job.Time.GetTimestamp();
        // A compact blob needs every node, so dropping a slow one would gain nothing, unless the caller can fall back.
        bool needsAll = Encoding == EncodingType.Compact && job.Options.StallTimeout is null;
        int awaited = needsAll ? consumers.Length : consumers.Length - consumers.Length / 3;
        await foreach (Task _ in Task.WhenEach(consumers.Select(static consumer => consumer.Finished))
            .WithCancellation(stop).ConfigureAwait(false))
        {
            if (--awaited == 0)
                break;
        }

        TimeSpan grace = TimeSpan.FromTicks(Math.Max(2 * job.Time.GetElapsedTime(start).Ticks, job.Options.BatchGrace.Ticks));
        await Task.WhenAll(consumers.Select(static consumer => consumer.Finished)).WaitAsync(grace, job.Time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        foreach (SliverConsumer slow in consumers.Where(static consumer => !consumer.Finished.IsCompleted))
            slow.Leave();
    }

    private async Task<SliverBatch> EncodeAsync(SliverPairIndex[] pairs)
    {
        long bytes = BytesPerPair * pairs.Length;
        if (memory.FreeBytes < bytes)
            background.Evict();
        MemoryLease lease = await memory.TakeInTurnAsync(bytes, job.Options.MemoryWait, stop).ConfigureAwait(false);
        SliverBatch batch = new(Parameters, BlobSize, pairs, lease, Encoding);
        try
        {
            EncodingOptions options = new() { MaxDegreeOfParallelism = work.Slots, CancellationToken = stop };
            BlobEncoder encoder = new(Parameters) { EncodingType = Encoding };
            await work.RunAsync(() => encoder.EncodeSlivers(blob.Source, pairs, batch, options), stop).ConfigureAwait(false);
            return batch;
        }
        catch
        {
            batch.Dispose();
            throw;
        }
    }
}
