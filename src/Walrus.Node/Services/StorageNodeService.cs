using System.Buffers;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Node.Healing;
using Walrus.Node.Http;
using Walrus.Node.Pending;
using Walrus.Node.Recovery;
using Walrus.Node.Shards;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <summary>
/// Implements a storage node. It validates uploads against the ledger's replica and the blob's metadata, appends them to the store, and
/// asks the node's grain to sign. Verification runs on a bounded pool, never in a grain's turn.
/// </summary>
internal sealed class StorageNodeService : IStorageNode, IBundleNode, IShareNode, IInProcessNode, IListingNode
{
    private static readonly long ExpansionBytes = Math.Min(MemoryPlan.Current.NodeBufferBytes, 64L << 20);
    private static readonly TimeSpan MaxRegistrationWait = TimeSpan.FromSeconds(5);

    private readonly LocalNode _node;
    private readonly LedgerReplica _replica;
    private readonly CommitteeDirectory _committees;
    private readonly IGrainFactory _grains;
    private readonly HeldSlivers _held;
    private readonly MetadataCache _metadata;
    private readonly SymbolLibrary _symbols;
    private readonly ProofJudge _judge;
    private readonly ShardSource _shards;
    private readonly NodeHealthReporter _health;
    private readonly ReadPause _pause;
    private readonly SliverIntake _intake;
    private readonly BlobRegistrations _registrations;

    /// <summary>Creates the service for a node that this process hosts.</summary>
    public StorageNodeService(
        LocalNode node, LedgerReplica replica, CommitteeDirectory committees, IGrainFactory grains,
        NodeHealer healer, BoundedWork work, TimeProvider time,
        ReadPause? pause = null, PendingUploadOptions? pending = null, ILogger<StorageNodeService>? logger = null)
    {
        _pause = pause ?? new ReadPause(replica, new NetworkClock(time));
        (_node, _replica, _committees, _grains) = (node, replica, committees, grains);
        Parameters = committees.Current.Parameters;
        _held = new HeldSlivers(node, healer, grains, time);
        _metadata = new MetadataCache(_held, Parameters);
        _symbols = new SymbolLibrary(
            _held, new SliverExpansions(_held, work, ExpansionBytes), shard => committees.Current.HolderOf(shard).Name == node.Name);
        _judge = new ProofJudge(node, replica, committees, healer, work);
        _shards = new ShardSource(node, _held, replica, committees, work);
        _health = new NodeHealthReporter(node, replica, grains, time);
        _intake = new SliverIntake(
            node, replica, committees, _metadata, work, pending ?? new PendingUploadOptions(),
            time, logger ?? NullLogger<StorageNodeService>.Instance);
        _registrations = _intake.Registrations;
    }

    /// <inheritdoc/>
    public RedStuffParameters Parameters { get; }

    private INodeGrain Grain => field ??= _grains.GetGrain<INodeGrain>(_node.Name);

    /// <inheritdoc/>
    public async ValueTask<IMemoryOwner<byte>> GetMetadataAsync(BlobId blob, CancellationToken cancellation)
    {
        if (await _registrations.IsServedAsync(blob, cancellation) && await _held.ReadMetadataAsync(blob, cancellation) is { } bytes)
        {
            using (bytes)
                return PooledBytesOf(blob, bytes.Memory);
        }

        throw Refuse(StorageNodeReason.MetadataNotFound, $"this node has no metadata of blob {blob}");
    }

    /// <inheritdoc/>
    public ValueTask<StoreOutcome> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation) =>
        _intake.PutMetadataAsync(blob, metadata, cancellation);

    /// <inheritdoc/>
    public ValueTask<StoreOutcome> PutPendingMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation) =>
        _intake.PutPendingMetadataAsync(blob, metadata, cancellation);

    /// <inheritdoc/>
    public ValueTask<StoredStatus> MetadataStatusAsync(BlobId blob, CancellationToken cancellation) =>
        ValueTask.FromResult(StatusOf(_node.Store.ContainsMetadata(blob), _intake.Pending.Find(blob) is not null));

    /// <inheritdoc/>
    public async ValueTask<IMemoryOwner<byte>> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation)
    {
        SliverKey key = HeldOrAssigned(KeyOf(blob, pair, axis));
        await HoldAsync(blob, cancellation);
        if (await _registrations.IsServedAsync(blob, cancellation) && await _held.ReadForAnswerAsync(key, cancellation) is { } bytes)
            return bytes;
        throw Refuse(StorageNodeReason.SliverNotFound, $"this node has no {axis.WireName()} sliver of pair {pair} of blob {blob}");
    }

    /// <inheritdoc/>
    public async ValueTask<StoreOutcome> PutSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation) =>
        await _intake.PutSliverAsync(KeyOf(blob, pair, axis), sliver, cancellation);

    /// <inheritdoc/>
    public async ValueTask<StoreOutcome> PutPendingSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation) =>
        await _intake.PutPendingSliverAsync(KeyOf(blob, pair, axis), sliver, cancellation);

    ValueTask<StoreOutcome> IBundleNode.PutBundleAsync(
        BlobId blob, ReadOnlyMemory<byte> body, bool isOwn, CancellationToken cancellationToken) =>
        _intake.PutBundleAsync(blob, body, new BundleSource(isOwn), cancellationToken);

    BlsSecretKey IShareNode.Key => _node.KeyIn(_replica);

    ValueTask<StoreOutcome> IShareNode.PutBundleAsync(
        BlobId blob, ReadOnlyMemory<byte> body, BundleSource source, CancellationToken cancellationToken) =>
        _intake.PutBundleAsync(blob, body, source, cancellationToken);

    async Task<byte[]> IShareNode.ConfirmUnsignedAsync(BlobId blob, BlobPersistence persistence, bool isRegistered) =>
        RequireConfirmed(await RequestUnsignedAsync(blob, persistence, isRegistered), blob, persistence.DeletableObject).Message!;

    async ValueTask<LentSlivers> IBundleNode.GetBundleAsync(
        BlobId blob, Axis axis, IReadOnlyList<SliverPairIndex> pairs, CancellationToken cancellationToken)
    {
        SliverKey[] keys = [.. pairs.Select(pair => KeyOf(blob, pair, axis))];
        await HoldAsync(blob, cancellationToken);
        if (await _registrations.IsServedAsync(blob, cancellationToken)
            && await _held.ReadBundleAsync(blob, keys, cancellationToken) is { } slivers)
            return slivers;
        throw Refuse(StorageNodeReason.SliverNotFound, $"this node has none of these {axis.WireName()} slivers of blob {blob}");
    }

    async ValueTask<IMemoryOwner<byte>?> IBundleNode.GetSymbolsAsync(SymbolBundle request, CancellationToken cancellationToken)
    {
        SliverKey[] keys = [.. request.Pairs.Select(pair => KeyOf(request.Blob, pair, request.Axis))];
        await HoldAsync(request.Blob, cancellationToken);
        if (_node.Store is not IPartialReads store)
            return null;
        if (await _registrations.IsServedAsync(request.Blob, cancellationToken)
            && keys.Select(_node.Store.FindSliverLength).FirstOrDefault(static length => length is not null) is { } length)
            return await new SymbolBundleRead(request, Parameters, length).RunAsync(store, keys, _held, cancellationToken);
        throw Refuse(
            StorageNodeReason.SliverNotFound, $"this node has none of these {request.Axis.WireName()} slivers of blob {request.Blob}");
    }

    ValueTask<IMemoryOwner<byte>?> IInProcessNode.TryLendAsync(SymbolBundle request, CancellationToken cancellationToken) =>
        TryLendAsync(() => ((IBundleNode)this).GetSymbolsAsync(request, cancellationToken), cancellationToken);

    ValueTask<IMemoryOwner<byte>?> IInProcessNode.TryLendMetadataAsync(BlobId blob, CancellationToken cancellationToken) =>
        TryLendAsync<IMemoryOwner<byte>>(async () => await GetMetadataAsync(blob, cancellationToken), cancellationToken);

    async Task<NodeConfirmation?> IInProcessNode.TryStoreAsync(
        VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] bundle, BlobPersistence persistence, bool isRegistered)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("store at node");
        try
        {
            await _intake.PutOwnBundleAsync(metadata, bundle, isRegistered);
            return await ConfirmUnsignedAsync(metadata.BlobId, persistence, isRegistered);
        }
        catch (Exception exception)
        {
            // Do not log the failure here. The uploader retries over HTTP, and that request logs the failure and returns its cause.
            trace?.Fail(exception);
            return null;
        }
    }

    async Task<NodeConfirmation?> IInProcessNode.TryConfirmAsync(BlobId blob, BlobPersistence persistence)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("confirm at node");
        try
        {
            return await ConfirmUnsignedAsync(blob, persistence, isRegistered: true);
        }
        catch (Exception exception)
        {
            // The uploader retries over HTTP, where the failure is logged and its cause is returned.
            trace?.Fail(exception);
            return null;
        }
    }

    BlsSecretKey IInProcessNode.FindKey(CertifyingCommittee committee) => _node.KeyIn(committee);

    ValueTask<LentSlivers?> IInProcessNode.TryLendAsync(
        BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, CancellationToken cancellationToken) => TryLendAsync(
        async () =>
        {
            SliverKey[] keys = [.. pairs.Select(pair => KeyOf(blob, pair, axis))];
            await HoldAsync(blob, cancellationToken);
            return await _registrations.IsServedAsync(blob, cancellationToken) ? await _held.LendAsync(keys, cancellationToken) : null;
        },
        cancellationToken);

    /// <summary>
    /// Reads on another thread, because a call to a hung disk cannot be canceled. The reader can then continue with other nodes.
    /// </summary>
    private static async Task<T?> ReadInBackgroundAsync<T>(Func<ValueTask<T?>> read, CancellationToken cancellationToken)
        where T : class, IDisposable
    {
        Task<T?> reading = Task.Run(() => read().AsTask(), cancellationToken);
        try
        {
            return await reading.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            DisposeLateResultAsync().Ignore();
            throw;
        }

        async Task DisposeLateResultAsync() => (await reading)?.Dispose();
    }

    private async ValueTask<T?> TryLendAsync<T>(Func<ValueTask<T?>> read, CancellationToken cancellationToken) where T : class, IDisposable
    {
        try
        {
            // Without --disks, the nodes of a process share one disk, so none of them could replace a hung one.
            return _node.Store is ISplitStore ? await ReadInBackgroundAsync(read, cancellationToken) : await read();
        }
        catch (Exception)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The reader retries over HTTP, where the failure is logged and its cause is returned.
            return null;
        }
    }

    /// <inheritdoc/>
    public ValueTask<StoredStatus> SliverStatusAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation)
    {
        SliverKey key = HeldOrAssigned(KeyOf(blob, pair, axis));
        return ValueTask.FromResult(StatusOf(_node.Store.ContainsSliver(key), _intake.Pending.Contains(key)));
    }

    SliverInventory IListingNode.ListSlivers(BlobId blob)
    {
        SliverInventory inventory = new(Parameters.Shards);
        foreach (SliverKey key in _held.Of(blob))
            inventory.Add(Parameters.PairOf(key.Shard, blob), key.Axis);
        return inventory;
    }

    /// <inheritdoc/>
    public async ValueTask<SignedMessage> ConfirmAsync(
        BlobId blob, BlobPersistence persistence, TimeSpan wait, CancellationToken cancellation)
    {
        ObjectId? deletable = persistence.DeletableObject;
        ConfirmationReply reply = await RequestConfirmationAsync(blob, deletable);
        if (reply.Refusal == ConfirmationRefusal.NotRegistered && wait > TimeSpan.Zero)
        {
            await _registrations.WaitForRegistrationAsync(blob, wait < MaxRegistrationWait ? wait : MaxRegistrationWait, cancellation);
            reply = await RequestConfirmationAsync(blob, deletable);
        }

        return new SignedMessage(RequireConfirmed(reply, blob, deletable).Message, reply.Signature);
    }

    /// <inheritdoc/>
    public async ValueTask<BlobStatus> BlobStatusAsync(BlobId blob, CancellationToken cancellation)
    {
        // If the orderer or the committee is unreachable, the node still reports its last known state.
        if (!_replica.Read(machine => machine.IsRegistered(blob)))
            await BlobRegistrations.CatchUpAsync(_replica, cancellation);
        else if (_replica.Copying.Trouble is null)
            await _registrations.RefreshAsync(cancellation);
        return _replica.Read(machine => BlobStatusView.Of(machine, blob));
    }

    /// <inheritdoc/>
    public ValueTask<NodeHealth> HealthAsync(bool detailed, CancellationToken cancellation) => _health.ReportAsync(detailed);

    /// <inheritdoc/>
    public async ValueTask<IMemoryOwner<byte>> GetRecoverySymbolsAsync(BlobId blob, SymbolFilter filter, CancellationToken cancellation)
    {
        await HoldAsync(blob, cancellation);
        return await _symbols.ProveAsync(await RequireMetadataAsync(blob, cancellation), filter, cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask<IMemoryOwner<byte>> GetDecodingSymbolsAsync(
        BlobId blob, Axis axis, IReadOnlyList<SliverIndex> targets, CancellationToken cancellation)
    {
        await HoldAsync(blob, cancellation);
        return await _symbols.ListAsync(await RequireMetadataAsync(blob, cancellation), axis, targets, cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask<SignedMessage> JudgeProofAsync(
        BlobId blob, Axis axis, ReadOnlyMemory<byte> proof, CancellationToken cancellation) =>
        await _judge.JudgeAsync(await RequireMetadataAsync(blob, cancellation), axis, proof, cancellation);

    /// <inheritdoc/>
    public async ValueTask<ShardAnswer> SyncShardAsync(SignedMessage request, BlsPublicKey sender, CancellationToken cancellation)
    {
        await HoldAsync(null, cancellation);
        return await _shards.OpenAsync(request, sender, cancellation);
    }

    /// <summary>Waits while a storage challenge covers the blob or, if the blob is null, any blob (proof of storage 4).</summary>
    /// <exception cref="StorageNodeRefusalException">Unavailable: the wait timed out.</exception>
    private async ValueTask HoldAsync(BlobId? blob, CancellationToken cancellationToken)
    {
        try
        {
            await (blob is { } one ? _pause.WaitAsync(one, cancellationToken) : _pause.WaitForAllAsync(cancellationToken));
        }
        catch (ReadsPausedException exception)
        {
            throw Refuse(StorageNodeReason.Unavailable, exception.Message);
        }
    }

    private async ValueTask<VerifiedBlobMetadata> RequireMetadataAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (await _registrations.IsServedAsync(blob, cancellationToken)
            && await _metadata.FindAsync(blob, cancellationToken) is { } metadata)
            return metadata;
        throw Refuse(StorageNodeReason.MetadataNotFound, $"this node has no metadata of blob {blob}");
    }

    /// <summary>
    /// Returns the node's unsigned confirmation, or null if the node refuses. After a refusal, the uploader falls back to the HTTP
    /// endpoint, which stores any buffered slivers and reports the reason.
    /// </summary>
    private async Task<NodeConfirmation?> ConfirmUnsignedAsync(BlobId blob, BlobPersistence persistence, bool isRegistered)
    {
        ConfirmationReply reply = await RequestUnsignedAsync(blob, persistence, isRegistered);
        return reply is { Refusal: ConfirmationRefusal.None, Message: { } message }
            ? new NodeConfirmation(message, _node.KeyIn(_replica, ProtocolMessage.ParsePrefix(message).Epoch))
            : null;
    }

    private Task<ConfirmationReply> RequestUnsignedAsync(BlobId blob, BlobPersistence persistence, bool isRegistered) => isRegistered
        ? Grain.ConfirmUnsignedAsync(blob, persistence.DeletableObject)
        : Grain.ConfirmUnregisteredAsync(blob, persistence.DeletableObject);

    private static ConfirmationReply RequireConfirmed(ConfirmationReply reply, BlobId blob, ObjectId? deletable) => reply.Refusal switch
    {
        ConfirmationRefusal.None => reply,
        ConfirmationRefusal.NotRegistered => throw Refuse(
            StorageNodeReason.NotRegistered,
            deletable is null
                ? $"blob {blob} is not registered as permanent"
                : $"blob {blob} is not registered as the deletable object {deletable}"),
        ConfirmationRefusal.Invalid => throw Refuse(StorageNodeReason.InvalidBlob, $"blob {blob} was found to be inconsistent"),
        _ => throw Refuse(StorageNodeReason.MissingSlivers, $"this node does not have all of its slivers of blob {blob} yet"),
    };

    private async ValueTask<ConfirmationReply> RequestConfirmationAsync(BlobId blob, ObjectId? deletable)
    {
        if (_replica.Read(machine => machine.IsRegistered(blob)))
            await _intake.Pending.StoreAsync(blob);
        bool wasPending = _intake.Pending.Find(blob) is not null;
        ConfirmationReply reply = await Grain.ConfirmAsync(blob, deletable);
        if (!wasPending || reply.Refusal != ConfirmationRefusal.MissingSlivers)
            return reply;

        // The registration has arrived during the call.
        await _intake.Pending.StoreAsync(blob);
        return await Grain.ConfirmAsync(blob, deletable);
    }

    private static StoredStatus StatusOf(bool isStored, bool isPending) =>
        isStored ? StoredStatus.Stored : isPending ? StoredStatus.Buffered : StoredStatus.Nonexistent;

    private SliverKey KeyOf(BlobId blob, SliverPairIndex pair, Axis axis)
    {
        if (pair.Value >= Parameters.Shards)
            throw Refuse(
                StorageNodeReason.IndexOutOfRange, $"sliver pair {pair} is out of range: the network has {Parameters.Shards} shards");
        return new SliverKey(blob, Parameters.ShardOf(pair, blob), axis);
    }

    /// <summary>
    /// Requires that the sliver is held or its shard is assigned to this node. A held sliver is served even after its shard has moved,
    /// because the new owner may not have it yet (control plane 5.1).
    /// </summary>
    private SliverKey HeldOrAssigned(SliverKey key)
    {
        if (!_node.Store.ContainsSliver(key) && _committees.Current.HolderOf(key.Shard).Name != _node.Name)
            throw SliverIntake.NotAssigned(key.Shard);
        return key;
    }

    private static PooledBytes PooledBytesOf(BlobId blob, ReadOnlyMemory<byte> metadata)
    {
        PooledBytes joined = PooledBytes.Rent(Bytes32.Length + metadata.Length);
        blob.Bytes.CopyTo(joined.Memory.Span);
        metadata.CopyTo(joined.Memory[Bytes32.Length..]);
        return joined;
    }

    private static StorageNodeRefusalException Refuse(StorageNodeReason reason, string message) => new(reason, message);
}

/// <summary>Converts a blob's status on the ledger to the response format (HTTP API 7.4).</summary>
internal static class BlobStatusView
{
    public static BlobStatus Of(LedgerMachine machine, BlobId blob)
    {
        BlobInfo? info = machine.FindBlob(blob);
        if (info?.Invalid is { } invalid)
            return new BlobStatus.Invalid(Id(invalid.Event));
        if (info is null || !info.IsRegistered(machine.Epoch))
            return new BlobStatus.Nonexistent();
        // Blobs in storage pools are always counted as deletable (control plane 5.6).
        DeletableCounts deletable = new(
            (uint)(info.DeletableTotal + info.PooledTotal), (uint)(info.DeletableCertified + info.PooledCertified));
        // A certified permanent object takes precedence over one that is only registered, even if the latter ends later.
        if ((info.PermanentCertified ?? info.PermanentTotal) is { } permanent && permanent.End > machine.Epoch)
            return new BlobStatus.Permanent(
                permanent.End, info.PermanentCertified is not null, Id(permanent.Event), deletable, info.InitialCertifiedEpoch);
        return new BlobStatus.Deletable(info.InitialCertifiedEpoch, deletable);
    }

    private static Client.StorageNodes.EventId Id(Walrus.Ledger.Events.EventId id) => new(id.TransactionDigest.ToString(), id.EventIndex);
}
