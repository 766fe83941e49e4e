using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Remembers for a while which nodes failed or were slow, so that the next read does not wait for them first.</summary>
internal sealed class NodeReputation(BlobReaderOptions options, TimeProvider time, INodeObserver? observer)
{
    // A node is slow when it takes this many times as long as the others.
    private const int SlowFactor = 4;

    // With fewer, one node could set the pace.
    private const int MinNodesForPace = 3;

    private static readonly TimeSpan MaxPace = TimeSpan.FromSeconds(5), PaceMemory = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<Uri, (long At, TimeSpan Took)> _answers = new();
    private readonly ConcurrentDictionary<Uri, long> _failedAt = new();
    private readonly ConcurrentDictionary<Uri, long> _unreachableAt = new();
    private long _paceTicks;

    /// <summary>The latest good answer of any node.</summary>
    public Progress Answers { get; } = new(time);

    /// <summary>
    /// Time after which an answer of so many bytes is slow. When most nodes answer late, the cause is here or everywhere, and asking
    /// others as well would only add to the load.
    /// </summary>
    public TimeSpan SlowAfter(int bytes)
    {
        TimeSpan usual = options.SlowAfter + TimeSpan.FromSeconds((double)bytes / options.SlowTransfer);
        return TimeSpan.FromTicks(Math.Max(usual.Ticks, SlowFactor * Volatile.Read(ref _paceTicks)));
    }

    public bool IsSuspect(CommitteeMember node) =>
        _failedAt.TryGetValue(node.Url, out long at) && time.GetElapsedTime(at) < options.Suspicion;

    /// <summary>
    /// Whether to ask a node that others can stand in for: one that could not be reached a moment ago is tried again now and then, by
    /// one request. To find a node gone costs more than to read a sliver.
    /// </summary>
    public bool IsWorthTrying(CommitteeMember node)
    {
        if (!IsSuspect(node) || !_unreachableAt.TryGetValue(node.Url, out long at))
            return true;
        return time.GetElapsedTime(at) >= options.Retrial && _unreachableAt.TryUpdate(node.Url, time.GetTimestamp(), at);
    }

    /// <summary>Whether a node could not be reached a moment ago, and is not due for another try.</summary>
    public bool IsDown(CommitteeMember node) =>
        IsSuspect(node) && _unreachableAt.TryGetValue(node.Url, out long at) && time.GetElapsedTime(at) < options.Retrial;

    /// <summary>A request begins; when the watch is disposed late, the node was slow.</summary>
    public Watch Begin(CommitteeMember node, int bytes) => new(this, node, bytes);

    public void Failed(CommitteeMember node, BlobId blob, SliverPairIndex? pair, Axis? axis, StorageNodeException cause)
    {
        // A node that blocks a blob does as it should.
        if (cause is StorageNodeRefusedException { Reason: StorageNodeReason.ForbiddenBlob })
            return;
        NodeObservationKind kind = KindOf(cause);
        // A node that lacks one sliver serves others as well as any.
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
        Answers.Note();

        // A pace below this changes nothing, so quick answers need no median.
        long threshold = options.SlowAfter.Ticks / SlowFactor;
        if (took.Ticks > threshold || Volatile.Read(ref _paceTicks) > threshold)
            Volatile.Write(ref _paceTicks, MeasurePace().Ticks);
    }

    /// <summary>The median over the nodes of what their latest answers took.</summary>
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

    /// <summary>The time one request takes.</summary>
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
