using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Tracks the nodes that recently failed or were slow, so that later reads try other nodes first.</summary>
internal sealed class NodeReputation(BlobReaderOptions options, TimeProvider time, INodeObserver? observer)
{
    // A node is slow when it takes this many times as long as the others.
    private const int SlowFactor = 4;

    // With fewer samples, a single node could determine the median latency.
    private const int MinNodesForPace = 3;

    private static readonly TimeSpan MaxPace = TimeSpan.FromSeconds(5), PaceMemory = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<Uri, (long At, TimeSpan Took)> _answers = new();
    private readonly ConcurrentDictionary<Uri, long> _failedAt = new();
    private readonly ConcurrentDictionary<Uri, long> _unreachableAt = new();
    private long _paceTicks;

    /// <summary>Tracks the time of the latest successful response from any node.</summary>
    public Progress Answers { get; } = new(time);

    /// <summary>
    /// Returns the time after which a response of this size is considered slow. The threshold rises when most nodes are slow, because the
    /// cause is then local or network-wide, and hedging would only add load.
    /// </summary>
    public TimeSpan SlowAfter(int bytes)
    {
        TimeSpan usual = options.SlowAfter + TimeSpan.FromSeconds((double)bytes / options.SlowTransfer);
        return TimeSpan.FromTicks(Math.Max(usual.Ticks, SlowFactor * Volatile.Read(ref _paceTicks)));
    }

    public bool IsSuspect(CommitteeMember node) =>
        _failedAt.TryGetValue(node.Url, out long at) && time.GetElapsedTime(at) < options.Suspicion;

    /// <summary>
    /// Whether an optional request should be sent to this node. A recently unreachable node gets only one request per retry interval,
    /// because a failed connection costs more than reading a sliver.
    /// </summary>
    public bool IsWorthTrying(CommitteeMember node)
    {
        if (!IsSuspect(node) || !_unreachableAt.TryGetValue(node.Url, out long at))
            return true;
        return time.GetElapsedTime(at) >= options.Retrial && _unreachableAt.TryUpdate(node.Url, time.GetTimestamp(), at);
    }

    /// <summary>Whether a node was recently unreachable, and is not due for a retry.</summary>
    public bool IsDown(CommitteeMember node) =>
        IsSuspect(node) && _unreachableAt.TryGetValue(node.Url, out long at) && time.GetElapsedTime(at) < options.Retrial;

    /// <summary>Starts timing a request. If the result is disposed after the slow threshold, the node is marked as suspect.</summary>
    public Watch Begin(CommitteeMember node, int bytes) => new(this, node, bytes);

    public void Failed(CommitteeMember node, BlobId blob, SliverPairIndex? pair, Axis? axis, StorageNodeException cause)
    {
        // A node that blocks a blob is behaving correctly.
        if (cause is StorageNodeRefusedException { Reason: StorageNodeReason.ForbiddenBlob })
            return;
        NodeObservationKind kind = KindOf(cause);
        // A node that lacks one sliver can still serve other slivers, so it is not suspect.
        if (kind != NodeObservationKind.Missing)
            Suspect(node);
        if (kind == NodeObservationKind.Unreachable)
            _unreachableAt[node.Url] = time.GetTimestamp();
        observer?.Observe(new NodeObservation(node, kind, blob, pair, axis, cause));
    }

    private void Suspect(CommitteeMember node) => _failedAt[node.Url] = time.GetTimestamp();

    private void Succeeded(CommitteeMember node, TimeSpan took)
    {
        _failedAt.TryRemove(node.Url, out _);
        _unreachableAt.TryRemove(node.Url, out _);
        _answers[node.Url] = (time.GetTimestamp(), took);
        Answers.Record();

        // A median below this threshold has no effect, so skip the computation for fast responses.
        long threshold = options.SlowAfter.Ticks / SlowFactor;
        if (took.Ticks > threshold || Volatile.Read(ref _paceTicks) > threshold)
            Volatile.Write(ref _paceTicks, MeasurePace().Ticks);
    }

    /// <summary>Returns the median of the nodes' most recent response times.</summary>
    private TimeSpan MeasurePace()
    {
        TimeSpan[] latest =
            [.. _answers.Values.Where(answer => time.GetElapsedTime(answer.At) < PaceMemory).Select(static answer => answer.Took).Order()];
        TimeSpan median = latest.Length < MinNodesForPace ? TimeSpan.Zero : latest[(latest.Length - 1) / 2];
        return median < MaxPace ? median : MaxPace;
    }

    private static NodeObservationKind KindOf(StorageNodeException cause) => cause switch
    {
        InvalidNodeAnswerException => NodeObservationKind.Wrong,
        StorageNodeRefusedException { IsTransient: false } => NodeObservationKind.Missing,
        _ => NodeObservationKind.Unreachable,
    };

    /// <summary>Measures the duration of one request.</summary>
    public readonly struct Watch(NodeReputation reputation, CommitteeMember node, int bytes) : IDisposable
    {
        private readonly long _start = reputation.Time.GetTimestamp();

        public void Succeeded() => reputation.Succeeded(node, reputation.Time.GetElapsedTime(_start));

        public void Dispose()
        {
            if (reputation.Time.GetElapsedTime(_start) >= reputation.SlowAfter(bytes))
                reputation.Suspect(node);
        }
    }

    private TimeProvider Time => time;
}
