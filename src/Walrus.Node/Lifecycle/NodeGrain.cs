using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Grains.Nodes;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Node.Challenges;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// A storage node in the committee. It signs confirmations for the data in its shards, and follows the ledger through a
/// <see cref="NodeFollower"/>. The decision to sign depends only on the replica, the shard table and the store.
/// </summary>
[NodePinned, Immovable, KeepAlive]
[WalrusGrain("node")]
internal sealed class NodeGrain : Grain, INodeGrain
{
    // Orleans times out a call after this long, and a call that remained open would delay the silo's shutdown.
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(30);

    private readonly LocalNode _node;
    private readonly LedgerReplica _replica;
    private readonly CommitteeDirectory _committees;
    private readonly CheckpointSigner _checkpoints;
    private readonly FollowedLedger _ledger;
    private readonly NodeFollower _follower;
    private readonly ChallengeMember _challenge;
    private readonly NodeHealer _healer;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private IGrainTimer? _retry;
    private bool _following;
    private bool _isWoken;

    public NodeGrain(
        [PersistentState("node")] IPersistentState<NodeMemory> memory,
        LocalNodes nodes, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters submitters, NodeHealers healers,
        NodeMaintenanceRegistry maintainers, CheckpointSigner checkpoints, ChallengeMembers challenges, ShardRelease release,
        LedgerArchive archive, JobRegistry jobs, NetworkClock clock, ILogger<NodeFollower> logger)
    {
        _node = nodes.Get(this.GetPrimaryKeyString());
        (_replica, _committees, _checkpoints, _logger) = (replica, committees, checkpoints, logger);
        _time = clock.Underlying;
        _healer = healers.For(_node);
        _challenge = challenges.For(_node);
        _ledger = new FollowedLedger(_node, replica, archive, clock.Underlying, logger);
        _follower = new NodeFollower(
            _node, memory, replica, committees, release, _healer, maintainers.For(_node), submitters, _ledger, clock, logger);
        foreach (OnDemandJob job in new[] { _healer.Job, _healer.Repair.Job, _challenge.Job })
            jobs.Add(job.Runner);
    }

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _follower.Resume();
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _ledger.KeepAsync(now: true);

    public Task<ConfirmationReply> ConfirmAsync(BlobId blob, ObjectId? deletableObject) =>
        ConfirmAsync(blob, deletableObject, isRegistered: true, signs: true);

    public Task<ConfirmationReply> ConfirmUnsignedAsync(BlobId blob, ObjectId? deletableObject) =>
        ConfirmAsync(blob, deletableObject, isRegistered: true, signs: false);

    public Task<ConfirmationReply> ConfirmUnregisteredAsync(BlobId blob, ObjectId? ticket) =>
        ConfirmAsync(blob, ticket, isRegistered: false, signs: false);

    public Task<byte[]?> SignCheckpointAsync(ulong height) =>
        _node.Stopped ? throw new NodeUnavailableException(_node.Name) : Task.Run(() => _checkpoints.SignAsync(_node, height));

    public async Task WakeAsync()
    {
        _isWoken = true;
        _challenge.Wake();
        if (_node.Stopped)
            _follower.RecordAbsence();
        if (_following || _node.Stopped)
            return;
        _following = true;
        try
        {
            while (_isWoken && !_node.Stopped)
            {
                _isWoken = false;
                await _follower.FollowAsync();
            }
        }
        catch
        {
            // Callers that arrived during this run have already returned, and the next block may not come soon, so a retry is scheduled.
            _retry?.Dispose();
            _retry = this.RegisterGrainTimer(
                () => NodeDriver.TryWakeAsync(GrainFactory, _node, _logger),
                new GrainTimerCreationOptions(NodeDriver.PauseAfterFailure, Timeout.InfiniteTimeSpan) { Interleave = true });
            throw;
        }
        finally
        {
            _following = false;
        }
    }

    public async Task<bool> SettleChallengeAsync(long position)
    {
        using CancellationTokenSource limit = new(SettleLimit, _time);
        await _replica.WaitForPositionAsync(position, limit.Token);
        return await _challenge.SettleAsync(limit.Token);
    }

    public Task<NodeReport> ReportAsync()
    {
        ShardReport[] shards = [.. _committees.ShardsOf(_node.Name).Select(ReportOfOwned)];
        Epoch epoch = _replica.Read(static machine => machine.Epoch);
        return Task.FromResult(
            new NodeReport(_follower.Status, epoch, shards, _follower.Backlog, _follower.Cursor, [.. _follower.ReadOnlyShards])
            {
                StoredBytes = _node.Store.GetStatistics().StoredBytes,
            });
    }

    /// <summary>
    /// Reports the status of an owned shard. A newly assigned shard is reported as "in transfer" even before the node starts fetching it.
    /// </summary>
    private ShardReport ReportOfOwned(ShardIndex shard) =>
        _node.Shards.Repair.Covered?.Contains(shard) == false ? new ShardReport(shard, ShardStatus.InTransfer, 0) : _node.ReportOf(shard);

    private async Task<ConfirmationReply> ConfirmAsync(BlobId blob, ObjectId? deletableObject, bool isRegistered, bool signs)
    {
        StorageConfirmation confirmation = new(blob, new BlobPersistence(deletableObject));
        Task<SignedMessage>? signing;
        Epoch epoch;
        Guid store;
        do
        {
            _node.ThrowIfStopped();
            store = _node.Store.StoreId;
            (epoch, ConfirmationRefusal refusal) = _replica.Read(machine =>
                (machine.Epoch, isRegistered ? Registration(machine, blob, deletableObject) : Novelty(machine, blob)));
            if (refusal != ConfirmationRefusal.None)
                return new ConfirmationReply(refusal, null, null);
            if (_node.Deletions.Contains(blob) || !_node.Store.ContainsMetadata(blob) || !AllShardsHold(blob, isRegistered))
                return new ConfirmationReply(ConfirmationRefusal.MissingSlivers, null, null);
            if (!isRegistered && !IsKeptBeyond(blob, epoch))
                return new ConfirmationReply(ConfirmationRefusal.MissingSlivers, null, null);
            // The signature is computed during the flush, but is returned only after the flush completes.
            ValueTask flush = _node.Store.FlushAsync();
            signing = signs ? SignAsync(epoch, confirmation) : null;
            await flush;
        }
        // Check again if the epoch changed or a disk was lost in the meantime, because the earlier check is then no longer valid.
        while (_replica.Read(static machine => machine.Epoch) != epoch || _node.Store.StoreId != store);
        if (_replica.Retention is { } retention)
        {
            _node.Ended.TryRemove(blob, out _);
            await retention.RecordConfirmationAsync(epoch);
        }

        _healer.RecordHeld(blob);
        byte[]? signature = signing is null ? null : (await signing).Signature.ToArray();
        return new ConfirmationReply(ConfirmationRefusal.None, new ProtocolMessage(epoch, confirmation).ToBytes(), signature);
    }

    /// <summary>Signs a confirmation. The work is queued behind other thread pool work, so that the disk syncs start first.</summary>
    private Task<SignedMessage> SignAsync(Epoch epoch, StorageConfirmation confirmation) => Task.Factory.StartNew(
        () => SignedMessage.Sign(_node.KeyIn(_replica, epoch), epoch, confirmation), CancellationToken.None,
        TaskCreationOptions.PreferFairness, TaskScheduler.Default);

    /// <summary>Whether unregistered columns outlive an epoch. They do not if the node was far behind when they arrived.</summary>
    private bool IsKeptBeyond(BlobId blob, Epoch epoch) => _node.Store.FindEnd(blob) > epoch && !_node.Ended.ContainsKey(blob);

    private bool AllShardsHold(BlobId blob, bool isRegistered)
    {
        CommitteeSnapshot committee = _committees.Current;
        // Only column blobs precede their registration, and both of their encodings have the same axes.
        EncodingType encoding = isRegistered ? _replica.Read(machine => machine.EncodingOf(blob)) : EncodingType.Balanced;
        HashSet<SliverKey> held = [.. _node.Store.ListSlivers(blob)];
        return _committees.ShardsOf(_node.Name) is { IsEmpty: false } shards && shards.All(Holds);

        bool Holds(ShardIndex shard) =>
            _node.Shards.TakesWrites(shard, committee) && encoding.Axes().All(axis => held.Contains(new SliverKey(blob, shard, axis)));
    }

    /// <summary>
    /// Refuses an unregistered upload of a blob that the ledger knows, because another object's deletion could erase it. A certified blob
    /// passes, since a slow node finishes after the transaction.
    /// </summary>
    private static ConfirmationRefusal Novelty(LedgerMachine machine, BlobId blob) =>
        machine.FindBlob(blob) is null || machine.IsCertified(blob) ? ConfirmationRefusal.None : ConfirmationRefusal.NotRegistered;

    private static ConfirmationRefusal Registration(LedgerMachine machine, BlobId blob, ObjectId? deletableObject)
    {
        BlobInfo? info = machine.FindBlob(blob);
        if (info?.Invalid is not null)
            return ConfirmationRefusal.Invalid;
        bool registered = info?.IsConfirmable(deletableObject, machine.Epoch) ?? false;
        return registered ? ConfirmationRefusal.None : ConfirmationRefusal.NotRegistered;
    }
}

/// <summary>Wakes the grain of a storage node at startup and whenever the ledger advances.</summary>
internal sealed partial class NodeDriver(LocalNode node, LedgerWakeUps wakeUps, IGrainFactory grains, ILogger<NodeDriver> logger)
    : IWakingJob
{
    public static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    // The reference is cached, because creating one uses reflection and costs more than the call.
    private INodeGrain? _grain;

    public JobOptions Options { get; } = new("node_following") { MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    public string Progress => node.Name;

    public Task NextWakeUp() => wakeUps.Next();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken) =>
        await TryWakeAsync(() => _grain ??= grains.GetGrain<INodeGrain>(node.Name), node, logger)
            ? StepResult.Done
            : StepResult.FailedIf($"Node {node.Name} does not follow the ledger: {node.FollowingFailure}");

    /// <summary>Makes the node follow the ledger. On failure, it reports the error to the health registry and returns false.</summary>
    public static Task<bool> TryWakeAsync(IGrainFactory grains, LocalNode node, ILogger logger) =>
        TryWakeAsync(() => grains.GetGrain<INodeGrain>(node.Name), node, logger);

    private static async Task<bool> TryWakeAsync(Func<INodeGrain> find, LocalNode node, ILogger logger)
    {
        try
        {
            await find().WakeAsync();
            node.FollowingFailure = null;
            return true;
        }
        catch (Exception exception)
        {
            node.FollowingFailure = exception.Message;
            Log.NotWoken(logger, node.Name, exception);
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The grain of node {Node} could not be woken.")]
        public static partial void NotWoken(ILogger logger, string node, Exception failure);
    }
}
