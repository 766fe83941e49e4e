using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Placement;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Transfer;
using Walrus.Client.Work;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Grains.Challenges;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Nodes.Shards;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.Ledger.Networks;

namespace Walrus.Grains.Slivers;

/// <summary>The calls that a node makes to its own shards. They never leave the process, so earlier releases need not know them.</summary>
[Alias("walrus.own-shard")]
internal interface IOwnShard : IGrainWithStringKey
{
    /// <summary>
    /// Starts to fetch the shard from its previous owner, unless a transfer is running. The node's last transfer wakes the node.
    /// </summary>
    [Alias("transfer")]
    Task StartTransferAsync();

    /// <summary>Records which of these certified blobs the shard lacks, and has them recovered.</summary>
    [Alias("recover")]
    Task RecoverAsync([Immutable] BlobId[] blobs);

    /// <summary>Writes the shard's response to a round into the table, unless it is there already or the epoch is over.</summary>
    [Alias("answer"), AlwaysInterleave, ResponseTimeout("00:10:00")]
    Task AnswerAsync(Epoch epoch, byte round);

    /// <summary>
    /// Deletes a shard that the node has lost, if it is no longer needed. Returns whether it did; the caller flushes the store.
    /// </summary>
    /// <param name="lostSince">The first epoch in which neither the current nor the previous committee assigned it to the node.</param>
    /// <param name="restored">The epoch in which the ledger was last restored from a backup, or zero.</param>
    [Alias("release"), ResponseTimeout("01:00:00")]
    Task<bool> ReleaseAsync(Epoch lostSince, Epoch restored);
}

/// <summary>
/// The life of one shard at one node: it arrives by transfer, recovers what it lacks, answers storage challenges, and is deleted once its
/// next owner has it. The grain is the only writer of the shard's row in the <see cref="ShardTable"/>. It persists nothing, because the
/// store and the ledger tell everything after a start. Slivers are read and written outside its turns.
/// </summary>
[NodePinned, Immovable, KeepAlive]
internal sealed partial class SliverGrain(
    LocalNodes nodes, LedgerReplica replica, CommitteeDirectory committees,
    NodeHealers healers, ShardIntakes intakes, ShardTransfer transfer,
    ChallengeMembers challenges, IGrainFactory grains, NetworkClock clock, ILogger<SliverGrain> logger) : Grain, ISliverGrain, IOwnShard
{
    private static readonly TimeSpan PauseWhileStopped = TimeSpan.FromMilliseconds(500);

    private LocalNode _node = null!;
    private ShardRow _row = null!;
    private ShardIndex _shard;

    private bool IsAssigned => committees.Current.HolderOf(_shard).Name == _node.Name;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (string node, _shard) = SliverGrainKey.Parse(this.GetPrimaryKeyString());
        _node = nodes.Get(node);
        _row = _node.Shards.Open(_shard);
        return Task.CompletedTask;
    }

    public Task<SliverAdmission> AdmitAsync() =>
        Task.FromResult(_node.Shards.TakesWrites(_shard, committees.Current) ? SliverAdmission.Admitted : SliverAdmission.NotAssigned);

    public Task<ShardReport> ReportAsync() => Task.FromResult(_node.ReportOf(_shard));

    public Task StartTransferAsync()
    {
        if (_row.Phase == ShardPhase.Settled && committees.Current.Previous?.HolderOf(_shard) is { } source && source.Name != _node.Name)
        {
            _row.Phase = ShardPhase.InTransfer;
            Task.Run(() => TransferAsync(source, intakes.For(_node))).Ignore();
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// A transfer continues into later epochs: the source keeps the shard until this node has attested (control plane 5.3).
    /// </summary>
    private async Task TransferAsync(CommitteeMember source, ShardIntake intake)
    {
        try
        {
            using RateLimitLease slot = await intake.AcquireAsync();
            await FetchAsync(source, Axis.Primary, intake);
            await FetchAsync(source, Axis.Secondary, intake);
        }
        catch (Exception failure) when (!intake.Stopping.IsCancellationRequested)
        {
            // The node's next walk over the certified blobs finds the slivers that did not arrive.
            Log.NotTransferred(logger, _node.Name, _shard, source.Name, failure);
        }

        _row.Phase = ShardPhase.Settled;
        if (!_node.Shards.HasTransfers)
            await NodeDriver.TryWakeAsync(grains, _node, logger);
    }

    private async Task FetchAsync(CommitteeMember source, Axis axis, ShardIntake intake)
    {
        TransferRetry retry = new(clock.Underlying);
        BlobId? after = null;
        while (IsAssigned && intake.FindMissingRun(_shard, axis, after) is { } slice)
        {
            if (_node.Stopped)
            {
                await Task.Delay(PauseWhileStopped, clock.Underlying, intake.Stopping);
                retry.Reset();
                continue;
            }

            try
            {
                after = await transfer.FetchAsync(source, slice, committees.Current.Epoch, intake, intake.Stopping);
                if (after is null)
                    return;
                retry.Reset();
            }
            catch (StorageNodeException failure) when (retry.Allows(failure))
            {
                await retry.PauseAsync(intake.Stopping);
            }
        }
    }

    public Task RecoverAsync(BlobId[] blobs)
    {
        NodeHealer healer = healers.For(_node);
        foreach (BlobId blob in blobs)
        {
            if (Recheck(blob))
                healer.AddByAge(blob);
        }

        return Task.CompletedTask;
    }

    public Task MarkMissingAsync(BlobId blob)
    {
        if (Recheck(blob))
            healers.For(_node).Add(blob);
        return Task.CompletedTask;
    }

    public Task MarkHeldAsync(BlobId blob)
    {
        if (!Lacks(blob))
            _row.RemoveMissing(blob);
        return Task.CompletedTask;
    }

    public Task ForgetAsync(BlobId blob) => MarkHeldAsync(blob);

    /// <summary>Brings the row up to date for one blob, and returns whether the shard lacks it.</summary>
    private bool Recheck(BlobId blob)
    {
        bool lacks = Lacks(blob);
        if (lacks)
            _row.AddMissing(blob);
        else
            _row.RemoveMissing(blob);
        return lacks;
    }

    // Calls can overtake each other, so the store and the ledger decide, whatever the caller saw.
    private bool Lacks(BlobId blob) =>
        IsAssigned && !_node.Store.HoldsPair(blob, _shard)
        && replica.Read(machine => machine.IsCertified(blob) && !(_row.Phase == ShardPhase.InTransfer && machine.MovesWithShards(blob)));

    public async Task AnswerAsync(Epoch epoch, byte round)
    {
        if (_row.FindResponse(epoch, round) is not null || challenges.For(_node).Answers.FindQuestion(epoch, round) is not { } question)
            return;
        NodeAnswers found = await Task.Run(() => question.AnswerAsync(_shard));
        ShardResponse response = new(epoch, round, found.Shards.SingleOrDefault(), found.Lacking);
        if (_node.Conduct == ChallengeConduct.AnswersWrongly && response.Answers is { } right)
            response = response with
            {
                Answers = right with { Answers = [.. right.Answers.Select(static answer => Blake2b256.Hash(answer.ToArray()))] },
            };
        _row.AddResponse(response);
        foreach (BlobId blob in found.Lacking.Select(static sliver => sliver.Blob).Distinct())
            await MarkMissingAsync(blob);
    }

    public async Task<bool> ReleaseAsync(Epoch lostSince, Epoch restored)
    {
        if (_row.Phase != ShardPhase.Settled || !MayDelete(lostSince, restored))
            return false;
        _row.Phase = ShardPhase.Deleting;
        try
        {
            // A new epoch may have given the shard back just before it closed for writes.
            if (IsAssigned)
                return false;
            await Task.Run(async () => await _node.Store.DeleteShardAsync(_shard));
            return true;
        }
        finally
        {
            _row.Phase = ShardPhase.Settled;
        }
    }

    /// <summary>A lost shard is kept until a later owner has attested, or for a governed number of epochs (control plane 5.3).</summary>
    private bool MayDelete(Epoch lostSince, Epoch restored)
    {
        CommitteeSnapshot current = committees.Current;
        if (current.HolderOf(_shard).Name == _node.Name || current.Previous?.HolderOf(_shard).Name == _node.Name)
            return false;
        uint keptEpochs = (uint)replica.Read(static machine => machine.Parameter(GovernedParameter.OldShardEpochs));
        // An owner that attested may have passed the shard on in an epoch that the restored ledger has lost.
        if (restored.Value > 0 && current.Epoch < restored.Plus(keptEpochs))
            return false;
        return current.Epoch >= lostSince.Plus(keptEpochs) || HasAttested(current)
            || (current.Previous is { } previous && HasAttested(previous));
    }

    private bool HasAttested(CommitteeSnapshot committee) =>
        replica.Read(machine => machine.FindNode(committee.HolderOf(_shard).NodeId)?.LastSyncDone >= committee.Epoch);

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Information, "Node {Node} could not fetch shard {Shard} from {Source}, and recovers it from other nodes.")]
        public static partial void NotTransferred(ILogger logger, string node, ShardIndex shard, string source, Exception failure);
    }
}

/// <summary>
/// Limits the retries of a transfer that makes no progress. The limits are short, because recovery from symbols yields the same slivers
/// for hardly more bytes (decision 0008).
/// </summary>
internal sealed class TransferRetry(TimeProvider time)
{
    private static readonly TimeSpan LimitWhileAway = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LimitWhileBusy = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly Backoff _backoff = new(FirstPause, MaxPause, time);
    private long _since = time.GetTimestamp();

    /// <summary>Starts over, after progress.</summary>
    public void Reset()
    {
        _since = time.GetTimestamp();
        _backoff.Reset();
    }

    /// <summary>Whether the failure is transient and there is time left to retry.</summary>
    public bool Allows(StorageNodeException failure) => time.GetElapsedTime(_since) < LimitOf(failure);

    private static TimeSpan LimitOf(StorageNodeException failure) => failure switch
    {
        NodeUnreachableException => LimitWhileAway,
        // The source is busy with other nodes, or one of the two replicas lags.
        StorageNodeRefusedException refused when refused.IsTransient || refused.Reason == StorageNodeReason.InvalidEpoch => LimitWhileBusy,
        _ => TimeSpan.Zero,
    };

    /// <summary>Waits, each time longer.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) => _backoff.PauseAsync(cancellationToken);
}
