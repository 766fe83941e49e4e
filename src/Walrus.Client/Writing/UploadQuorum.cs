using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;

namespace Walrus.Client.Writing;

/// <summary>
/// Tracks the confirmed and failed nodes by shard weight, to decide whether an upload has succeeded or failed, and whether failed nodes
/// must be retried. This class is thread-safe.
/// </summary>
/// <remarks>
/// A full blob needs a quorum of the shards, and a compact blob needs all of them. A balanced blob needs about four fifths, but its upload
/// waits for every node that responds. A node that misses its columns has to download the whole blob to rebuild them. S3's full
/// blobs wait in the same way, so that they survive as many lost disks as the status says.
/// </remarks>
internal sealed class UploadQuorum : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CommitteeSnapshot _committee;
    private readonly UploadJob _job;
    private readonly ConfirmationAggregator _aggregator;
    private readonly Entry[] _entries;
    private readonly TaskCompletionSource<ConfirmationCertificate> _certified = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _retries = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // After more failures than this, a node counts as failed until it confirms, so that a flapping node cannot delay the result forever.
    private const int FailuresForgiven = 2;

    // A node that keeps making a little progress delays a blob that awaits it by at most this many times the wait for an idle node.
    private const int SlowNodeFactor = 4;

    private readonly BlobUploaderOptions _options;
    private readonly int _needed;
    private readonly ITimer _recovery;
    private readonly long _startedAt;
    private TimeSpan? _quorumTime;
    private bool _outOfReach;

    public UploadQuorum(CommitteeSnapshot committee, UploadJob job, IAggregateVerifier? verifier)
    {
        _committee = committee;
        _job = job;
        _options = job.Options;
        _needed = committee.Parameters.ShardsToCertify(job.Metadata.EncodingType);
        _startedAt = job.Time.GetTimestamp();
        _recovery = job.Time.CreateTimer(
            static quorum => ((UploadQuorum)quorum!).GiveUp(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        StorageConfirmation confirmation = new(job.Metadata.BlobId, job.Persistence);
        _aggregator = new ConfirmationAggregator(committee.Certifying, new ProtocolMessage(committee.Epoch, confirmation), verifier)
        {
            VerifiesOwnSignature = job.VerifiesOwnSignature,
        };
        _entries = new Entry[committee.Members.Length];
    }

    /// <summary>Completes with the certificate, or fails when a quorum becomes impossible.</summary>
    public Task<ConfirmationCertificate> Certified => _certified.Task;

    /// <summary>Completes with true if failed nodes must be retried, or with false if the upload is decided first.</summary>
    public Task<bool> RetriesNeeded => _retries.Task;

    /// <summary>
    /// Whether the certificate waits for a member although it has enough shards. This is asked only for members that have not finished.
    /// </summary>
    public Func<int, bool> IsAwaited { get; init; } = static _ => false;

    /// <summary>Is told of a member's failure before that can decide the upload.</summary>
    public Action<CommitteeMember, Exception>? OnFailure { get; init; }

    /// <summary>Whether a member has failed, or has not finished.</summary>
    public bool LacksMembers
    {
        get
        {
            lock (_gate)
                return _aggregator.Weight < _committee.Parameters.Shards;
        }
    }

    /// <summary>Records a node's confirmation.</summary>
    /// <exception cref="InvalidMessageException">The confirmation is for a different message.</exception>
    public void Confirm(int member, NodeConfirmation confirmation)
    {
        lock (_gate)
        {
            _aggregator.Add((ushort)member, confirmation);
            _entries[member] = new Entry(NodeUploadState.Confirmed, null, MayRecover: false, Failures: 0);
            if (_aggregator.IsEnough)
                _quorumTime ??= _job.Time.GetElapsedTime(_startedAt);
            Review();
        }
    }

    /// <summary>
    /// Starts preparing a column blob's storage certificate in the background. Such a blob normally gets every node's confirmation, so the
    /// signers are known in advance. Does nothing unless this process has the keys of all nodes.
    /// </summary>
    public void Anticipate(StorageNodeClients clients)
    {
        if (!_job.Metadata.HasColumns || _committee.Members.Any(member => clients.For(member).Uploads.HasOutage))
            return;
        BlsSecretKey[] keys = [.. _job.Keys.OfType<BlsSecretKey>()];
        if (keys.Length < _entries.Length)
            return;
        lock (_gate)
            _aggregator.Anticipate(keys);
    }

    /// <summary>Records a node's failure.</summary>
    public void Fail(int member, Exception failure)
    {
        OnFailure?.Invoke(_committee.Members[member], failure);
        lock (_gate)
        {
            _entries[member] = new Entry(NodeUploadState.Failed, failure, UploadFailure.MayRecover(failure), _entries[member].Failures + 1);
            Review();
        }
    }

    /// <summary>Records that a node is accepting slivers, possibly after an earlier failure.</summary>
    public void Resume(int member)
    {
        lock (_gate)
        {
            if (_entries[member] is not { State: NodeUploadState.Failed, Failures: <= FailuresForgiven })
                return;
            _entries[member] = _entries[member] with { State = NodeUploadState.Unfinished };
            Review();
        }
    }

    /// <summary>
    /// Fails the unfinished nodes that are idle. The timeout starts once a quorum has confirmed, because a full blob would have been no
    /// faster until then. If all nodes are slow, the remaining ones get as long again as the quorum took.
    /// </summary>
    public void FailStalledNodes(TimeSpan timeout, Func<int, bool> isIdle)
    {
        lock (_gate)
        {
            TimeSpan elapsed = _job.Time.GetElapsedTime(_startedAt);
            if (_quorumTime is not { } quorumTime || elapsed < quorumTime + timeout || elapsed < 2 * quorumTime)
                return;

            // An upload without a stall timeout gives up only on the nodes that it does not need.
            bool hasEnough = IsEnough(_aggregator.Weight);
            if (!hasEnough && _options.StallTimeout is null)
                return;
            bool isOverdue = hasEnough && elapsed > SlowNodeFactor * (quorumTime + timeout);
            TimeoutException stall = new(isOverdue ? "too slow" : $"no progress for {(int)timeout.TotalSeconds} s");
            FailUnfinished(stall, member => isOverdue || isIdle(member));
        }
    }

    /// <summary>Stops waiting for the nodes that the certificate does not need. Returns whether the blob is certified.</summary>
    public bool CertifyWithoutWaiting()
    {
        lock (_gate)
        {
            if (IsEnough(_aggregator.Weight))
                FailUnfinished(new TimeoutException("too slow"), static _ => true);

            return _certified.Task.IsCompletedSuccessfully;
        }
    }

    public InsufficientConfirmationsException CreateFailure() => _job.Metadata.HasColumns
        ? InsufficientConfirmationsException.ForColumnBlob(_job.Metadata, Results())
        : new InsufficientConfirmationsException(_job.Metadata.BlobId, _committee.Parameters.Shards, Results());

    public void Dispose() => _recovery.Dispose();

    /// <summary>Fails the upload for a reason that is not caused by a node.</summary>
    public void Break(Exception failure) => Decide(() => _certified.TrySetException(failure));

    /// <summary>Returns the current state of each node.</summary>
    public ImmutableArray<NodeUploadResult> Results()
    {
        lock (_gate)
            return [.. _committee.Members.Select(
                (member, i) => new NodeUploadResult(member, _entries[i].State ?? NodeUploadState.Unfinished, _entries[i].Failure))];
    }

    private bool IsEnough(int weight) => weight >= _needed;

    private void FailUnfinished(TimeoutException cause, Func<int, bool> isGivenUp)
    {
        for (int member = 0; member < _entries.Length; member++)
        {
            if (_entries[member].IsUnfinished && isGivenUp(member))
                _entries[member] = new Entry(NodeUploadState.Failed, cause, MayRecover: false, Failures: 1);
        }

        Review();
    }

    private void TryCertify()
    {
        if (!IsEnough(_aggregator.Weight) || _entries.Where((entry, member) => entry.IsUnfinished && IsAwaited(member)).Any())
            return;

        // The weight is checked again because the aggregator drops invalid signatures, and is satisfied if a quorum remains.
        if (_aggregator.TryCertify() is { } certificate && IsEnough(_aggregator.Weight))
            Decide(() => _certified.TrySetResult(certificate));
    }

    private void Review()
    {
        if (!_certified.Task.IsCompleted)
            TryCertify();
        foreach (ushort rejected in _aggregator.Rejected)
            _entries[rejected] = new Entry(
                NodeUploadState.Failed, new InvalidMessageException("The confirmation's signature is wrong."),
                MayRecover: false, Failures: 1);
        if (_certified.Task.IsCompleted)
            return;
        bool outOfReach = !IsEnough(Weight(entry => entry.State != NodeUploadState.Failed));
        if (outOfReach)
            _retries.TrySetResult(true);
        if (outOfReach != _outOfReach)
            _recovery.Change(outOfReach ? _options.RecoveryWait : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _outOfReach = outOfReach;
        if (!IsEnough(Weight(entry => entry.MayConfirm)) || OnlyStoppedNodesCouldHelp())
            Decide(() => _certified.TrySetException(CreateFailure()));
    }

    /// <summary>
    /// Whether a quorum is impossible without stopped nodes that the upload does not wait for. It returns false until all running nodes
    /// have finished, so that the error names only the stopped nodes.
    /// </summary>
    private bool OnlyStoppedNodesCouldHelp() => !_options.WaitsForStoppedNodes
        && _entries.All(static entry => entry.State is NodeUploadState.Confirmed or NodeUploadState.Failed)
        && !IsEnough(Weight(static entry => entry.MayConfirm && !entry.IsStopped));

    /// <summary>Fails the upload because the failed nodes did not recover in time.</summary>
    private void GiveUp()
    {
        lock (_gate)
        {
            if (_outOfReach && !_certified.Task.IsCompleted)
                Decide(() => _certified.TrySetException(CreateFailure()));
        }
    }

    private void Decide(Action decision)
    {
        decision();
        _retries.TrySetResult(false);
    }

    private int Weight(Func<Entry, bool> counts) =>
        _committee.Members.Where((_, i) => counts(_entries[i])).Sum(member => member.Weight);

    // The state of one node. The default value represents a node that has not finished.
    private readonly record struct Entry(NodeUploadState? State, Exception? Failure, bool MayRecover, int Failures)
    {
        public bool IsUnfinished => State is null or NodeUploadState.Unfinished;

        public bool MayConfirm => State != NodeUploadState.Failed || MayRecover;

        public bool IsStopped => Failure is NodeUnreachableException { Kind: UnreachableKind.Refused };
    }
}
