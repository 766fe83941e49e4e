using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Nodes.Shards;
using Walrus.Grains.Slivers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Nodes;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Transactions;
using Walrus.Node.Expiry;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Follows the ledger for a node, in the turns of its grain. It enters epochs, tells the shards that were gained or lost, walks over the
/// certified blobs to find missing slivers, and attests the epoch when its shards are complete (control plane 5.2 to 5.5).
/// </summary>
internal sealed partial class NodeFollower(
    LocalNode node, IPersistentState<NodeMemory> memory, LedgerReplica replica, CommitteeDirectory committees, IGrainFactory grains,
    NodeHealer healer, ShardIntake intake, AccountSubmitters submitters, FollowedLedger ledger, ILogger logger)
{
    private const int PageSize = 256;
    private const int ConcurrentCalls = 64;

    private readonly StoreSweeper _sweeper = new(node, replica);
    private readonly ClosedBlobs _closed = new(node, replica);
    private readonly OwedBlobs _owed = new(node, replica, committees);
    private readonly NodeAttester _attester = new(node, replica, committees, submitters, logger);
    private readonly NodeStanding _standing = new(() => memory.State);
    private NodeEpoch _epoch = NodeEpoch.None;
    private bool _lostStore;
    // Still set after a failure, so that the next wake enters the epoch again.
    private bool _isEntering;
    private bool _fetches;
    private bool _syncsFormer;
    private bool _walkedAfterSync;
    // The event position from which the node has been following without a break; null after one.
    private ulong? _presentSince;
    // The block at which the node entered the epoch, while its old shards wait to be released.
    private ulong? _releaseAt;
    private ulong _signedHeight;

    /// <summary>The node's status, as named in HTTP API 7.7.</summary>
    public string Status => _standing.Text;

    /// <summary>Certified blobs that it lacks something of.</summary>
    public int Backlog => healer.Backlog;

    /// <summary>Position of the next event that it has not dealt with.</summary>
    public ulong Cursor { get; private set; }

    /// <summary>Shards of other nodes that it still serves.</summary>
    public IEnumerable<ShardIndex> ReadOnlyShards => _epoch.Plan.Lost.Union(memory.State.LostSince.Keys.Where(node.Store.HoldsAnyOf));

    /// <summary>Records that the node is stopped, and misses the writes of this time.</summary>
    public void NoteAbsence() => _presentSince = null;

    /// <summary>A store that was wiped or exchanged, now or while the node was away, has to be filled again (interfaces 8.2).</summary>
    public async Task RecognizeStoreAsync()
    {
        Guid found = node.Store.StoreId;
        if (memory.State.StoreId == found)
            return;
        if (memory.State.StoreId != Guid.Empty)
        {
            Log.ForeignStore(logger, node.Name, memory.State.StoreId, found);
            _lostStore = true;
        }

        memory.State.StoreId = found;
        await memory.WriteStateAsync();
    }

    /// <summary>Deals with what the ledger says since the last time.</summary>
    public async Task FollowAsync()
    {
        if (!await ledger.IsOursAsync())
            return;
        await RecognizeStoreAsync();
        await FollowClosedAsync();
        if (_epoch.Epoch < replica.Read(static machine => machine.Epoch) || _lostStore || _isEntering)
            await EnterAsync();
        await FollowRetentionAsync();
        await FollowSyncAsync();
        await WalkAsync();
        if (IsHere() && _standing.Recover())
            await memory.WriteStateAsync();
        if (MayAttest())
            await _attester.AttestAsync(_epoch.Epoch);
        await ledger.KeepAsync();
    }

    private async Task EnterAsync()
    {
        bool isFirst = _epoch == NodeEpoch.None;
        bool isRestored = isFirst && node.LedgerWasRestored;
        if (isRestored)
            memory.State.Restored = replica.Read(static machine => machine.Epoch);
        await SweepAsync(isRestored);
        ShardIndex[] held = [.. Enumerable.Range(0, committees.Current.Parameters.Shards)
            .Select(static index => new ShardIndex(index)).Where(node.Store.HoldsAnyOf)];
        _syncsFormer = !isFirst && (_isEntering || !IsHere());
        _isEntering = true;
        _epoch = replica.Read(machine => NodeEpoch.Of(machine, node.Name, held));
        if (replica.Retention is null)
            await ReleaseOldShardsAsync();
        else
            _releaseAt = replica.Read(static machine => machine.Head.Height);
        _standing.Enter(_epoch, _lostStore);
        await memory.WriteStateAsync();
        bool recovers = _standing.Status.Kind == NodeStatusKind.RecoveryInProgress;
        if (recovers || _lostStore)
            _owed.Until = replica.Read(static machine => machine.NextEventPosition);
        if (recovers || _lostStore || _syncsFormer)
            Cursor = 0;
        (_lostStore, _walkedAfterSync, _presentSince) = (false, false, null);
        await StartFetchingAsync(recovers ? [] : _epoch.Plan.Gained);
        _isEntering = false;
    }

    /// <summary>Deletes the blobs and shards that had to wait for a checkpoint, or for the node's own clock.</summary>
    private async Task FollowRetentionAsync()
    {
        if (replica.Retention is not { } retention || retention.SignedHeight == _signedHeight)
            return;
        ulong signed = retention.SignedHeight;
        await retention.LoadAsync();
        await node.DropDueAsync(replica, retention);
        if (_releaseAt is { } height && retention.Allows(height, replica.Read(static machine => machine.Epoch)))
        {
            await ReleaseOldShardsAsync();
            await memory.WriteStateAsync();
            _releaseAt = null;
        }

        _signedHeight = signed;
    }

    /// <summary>Old shards are those that the node holds, but owns in neither this committee nor the previous one.</summary>
    private async Task ReleaseOldShardsAsync()
    {
        Dictionary<ShardIndex, Epoch> lostSince = memory.State.LostSince;
        foreach (ShardIndex returned in lostSince.Keys.Except(_epoch.Plan.Old).ToList())
            lostSince.Remove(returned);
        foreach (ShardIndex shard in _epoch.Plan.Old)
        {
            lostSince.TryAdd(shard, _epoch.Epoch);
            if (await Shard(shard).ReleaseAsync(lostSince[shard], memory.State.Restored))
                lostSince.Remove(shard);
        }

        if (lostSince.Count < _epoch.Plan.Old.Count)
            await node.Store.FlushAsync();
    }

    private async Task StartFetchingAsync(ImmutableSortedSet<ShardIndex> gained)
    {
        // There is nothing to fetch in the first epoch, or in an empty network.
        if (committees.Current.Previous is not null && replica.Read(static machine => machine.CertifiedBlobs(0UL, 1).Count > 0))
        {
            if (_standing.Status.Kind == NodeStatusKind.RecoverMetadata)
                FetchMetadataAsync().Ignore();
            foreach (ShardIndex[] shards in gained.Chunk(ConcurrentCalls))
                await Task.WhenAll(shards.Select(shard => Shard(shard).StartTransferAsync()));
        }

        _fetches = !gained.IsEmpty || intake.IsFetchingMetadata || node.Shards.HasTransfers;
    }

    private async Task FetchMetadataAsync()
    {
        await intake.FetchMetadataAsync();
        await NodeDriver.TryWakeAsync(grains, node, logger);
    }

    private IOwnShard Shard(ShardIndex shard) => grains.GetGrain<IOwnShard>(SliverGrainKey.Of(node.Name, shard));

    /// <summary>Whether everything is here that the node was given, and that it owed from before.</summary>
    private bool IsHere() => _walkedAfterSync && _owed.AreHere();

    private bool MayAttest() => AttestationRules.OwnerOf(_standing.Status.Kind, _epoch.Plan, _syncsFormer) switch
    {
        AttestationOwner.None => false,
        AttestationOwner.EpochChangeFinisher => true,
        _ => IsHere(),
    };

    private async Task FollowSyncAsync()
    {
        if (_walkedAfterSync || intake.IsFetchingMetadata)
            return;
        if (_standing.HaveMetadata())
            await memory.WriteStateAsync();
        if (node.Shards.HasTransfers)
            return;
        // A walk from the start finds what did not come with the shards.
        if (_fetches)
            Cursor = 0;
        _walkedAfterSync = true;
    }

    /// <summary>One walk serves all shards, and calls only those that lack something, once per page.</summary>
    private async Task WalkAsync()
    {
        _presentSince ??= replica.Read(static machine => machine.NextEventPosition);
        while (replica.Read(machine => machine.CertifiedBlobs(Cursor, PageSize)) is { Count: > 0 } page)
        {
            List<(ShardIndex Shard, BlobId Blob)> missing = [];
            foreach (CertifiedBlob certified in page)
                missing.AddRange(Inspect(certified).Select(shard => (shard, certified.BlobId)));
            foreach (IGrouping<ShardIndex, BlobId>[] shards in missing.GroupBy(static pair => pair.Shard, static pair => pair.Blob)
                .Chunk(ConcurrentCalls))
                await Task.WhenAll(shards.Select(blobs => Shard(blobs.Key).RecoverAsync([.. blobs])));
            Cursor = page[^1].Position + 1;
        }
    }

    /// <summary>Returns the shards that have to recover their pair of the blob, and notes whether the attestation waits for it.</summary>
    private ShardIndex[] Inspect(CertifiedBlob certified)
    {
        BlobId blob = certified.BlobId;
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        bool isOlder = replica.Read(machine => machine.MovesWithShards(blob));
        bool lacksMetadata = !shards.IsEmpty && !(isOlder && intake.IsFetchingMetadata) && !node.Store.ContainsMetadata(blob);
        ShardIndex[] lacking = node.Store.WithoutPair(blob, isOlder ? shards.RemoveAll(node.Incoming.Contains) : shards);
        if (!lacksMetadata && lacking.Length == 0)
            return [];
        // Single slivers that a node missed in shards that it keeps do not hold up an epoch.
        bool isFilling = _syncsFormer || !_epoch.Plan.Gained.IsEmpty;
        if ((isOlder && isFilling) || certified.Position < _owed.Until)
            _owed.Add(blob);
        // A quorum certifies a blob while the other nodes are still receiving it. The healer checks later that it has arrived.
        bool isArriving = !isOlder && certified.Position >= _presentSince;
        if (lacksMetadata || isArriving)
            healer.AddByAge(blob);
        return isArriving ? [] : lacking;
    }

    private async Task FollowClosedAsync()
    {
        IReadOnlyList<BlobId>? blobs = await _closed.FollowAsync();
        if (blobs is null)
            await SweepAsync(restored: false);
        foreach (BlobId blob in blobs ?? [])
            await Task.WhenAll(node.Shards.Lacking(blob).Select(shard => Shard(shard).AsReference<ISliverGrain>().ForgetAsync(blob)));
    }

    private async Task SweepAsync(bool restored)
    {
        int unknown = await _sweeper.SweepAsync(restored);
        if (unknown > 0)
            Log.Unknown(logger, node.Name, unknown);
    }

    private static partial class Log
    {
        [LoggerMessage(
            2, LogLevel.Warning,
            "Node {Node} holds slivers that belong to no blob of the ledger (blobs: {Count}). "
            + "It keeps them for two epochs, in case a newer ledger comes back.")]
        public static partial void Unknown(ILogger logger, string node, int count);

        [LoggerMessage(
            1, LogLevel.Warning, "Node {Node} has a different store (was {Known}, now {Found}), and is rebuilding its data.")]
        public static partial void ForeignStore(ILogger logger, string node, Guid known, Guid found);
    }
}

/// <summary>Blobs that a node has to hold before it says that its shards are here, and that it found to lack something of.</summary>
internal sealed class OwedBlobs(LocalNode node, LedgerReplica replica, CommitteeDirectory committees)
{
    private readonly HashSet<BlobId> _blobs = [];

    /// <summary>
    /// Event position up to which all blobs are owed, whenever they were certified:
    /// a node that lost its store has also lost those of this epoch.
    /// </summary>
    public ulong Until { get; set; }

    /// <summary>One that was found lacking.</summary>
    public void Add(BlobId blob) => _blobs.Add(blob);

    /// <summary>Whether all of them are here, apart from those that have ended.</summary>
    public bool AreHere()
    {
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        _blobs.RemoveWhere(
            blob => !replica.Read(machine => machine.IsCertified(blob)) || shards.All(shard => node.Store.HoldsPair(blob, shard)));
        return _blobs.Count == 0;
    }
}

/// <summary>Attests on the ledger, once an epoch, that a node holds its shards (control plane 5.4).</summary>
internal sealed partial class NodeAttester(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters submitters, ILogger logger)
{
    // With the wrong keys, every attestation would abort, and its block would wake the node for the next one.
    private Epoch? _refusedIn;

    /// <summary>Submits the attestation. Nothing happens when it is not due, or the node is stopped.</summary>
    public async Task AttestAsync(Epoch epoch)
    {
        if (epoch == _refusedIn || committees.Find(node.Name) is not { } me || !IsDue(me, epoch))
            return;
        await node.Store.FlushAsync();
        // The node may have been stopped since it was woken, even before this epoch began.
        if (node.Stopped)
            return;
        try
        {
            await submitters.For(node.Account).SubmitAsync(new TransactionBuilder().Add(new EpochSyncDone(me.NodeId, epoch)));
        }
        catch (LedgerRefusedException refused)
        {
            // Another activation attested, or the epoch moved on: the next look decides.
            Log.NotAttested(logger, node.Name, epoch, refused.Reason);
            if (refused.Reason is Reason.ENotOwner or Reason.ENotInCommittee)
                _refusedIn = epoch;
        }
    }

    // Also when a quorum has attested already: a previous owner may release a shard only when its new one has it (control plane 5.3).
    private bool IsDue(CommitteeMember me, Epoch epoch) =>
        replica.Read(machine => machine.Epoch == epoch && machine.FindNode(me.NodeId)?.LastSyncDone < epoch);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} did not attest epoch {Epoch}: {Reason}.")]
        public static partial void NotAttested(ILogger logger, string node, Epoch epoch, string reason);
    }
}
