using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Node.Expiry;
using Walrus.Node.Pending;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <summary>What a node knows about the sender of a bundle.</summary>
/// <param name="IsOwn">Whether this process has encoded the slivers, so that only their shape is checked.</param>
/// <param name="IsRegistered">False if a gateway that has the node's key sends columns before it registers their blob.</param>
internal readonly record struct BundleSource(bool IsOwn, bool IsRegistered = true)
{
    /// <summary>The metadata that this process's encoder has computed, or null.</summary>
    public VerifiedBlobMetadata? Metadata { get; init; }
}

/// <summary>
/// Writes uploads to a node's store, individually, in bundles, or after waiting for their registration (HTTP API 7.1, 7.2). The node
/// confirms whatever its store holds, so metadata must match the blob id, and slivers from another process must match the metadata.
/// </summary>
internal sealed partial class SliverIntake
{
    private const int LongBundleBytes = 1 << 20;

    private readonly LocalNode _node;
    private readonly LedgerReplica _replica;
    private readonly CommitteeDirectory _committees;
    private readonly MetadataCache _metadata;
    private readonly BoundedWork _work;
    private readonly ILogger _logger;
    private readonly RedStuffParameters _parameters;

    public SliverIntake(
        LocalNode node, LedgerReplica replica, CommitteeDirectory committees, MetadataCache metadata, BoundedWork work,
        PendingUploadOptions pending, TimeProvider time, ILogger logger)
    {
        (_node, _replica, _committees, _metadata, _work, _logger) = (node, replica, committees, metadata, work, logger);
        _parameters = committees.Current.Parameters;
        Pending = new PendingUploads(pending, StorePendingAsync);
        Registrations = new BlobRegistrations(node, replica, Pending, time);
    }

    /// <summary>The uploads that arrived before their blob was registered.</summary>
    public PendingUploads Pending { get; }

    public BlobRegistrations Registrations { get; }

    public async ValueTask<StoreOutcome> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        await Registrations.RequireRegisteredAsync(blob, cancellationToken);
        if (_node.Store.ContainsMetadata(blob))
            return StoreOutcome.AlreadyStored;
        _metadata.Add(await _work.RunAsync(() => VerifyMetadata(blob, metadata), cancellationToken));
        return await CompleteAsync(blob, await _node.Store.PutMetadataAsync(blob, metadata, cancellationToken), cancellationToken);
    }

    public async ValueTask<StoreOutcome> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> sliver, CancellationToken cancellationToken)
    {
        RequireWritable(key.Shard, _committees.Current);
        await Registrations.RequireRegisteredAsync(key.Blob, cancellationToken);
        if (_node.Store.ContainsSliver(key))
            return StoreOutcome.AlreadyStored;
        VerifiedBlobMetadata metadata = await _metadata.FindAsync(key.Blob, cancellationToken) ?? throw MetadataMissing(key.Blob);
        // Verifying and writing in one step lets the store compute its checksum while the bytes are still in the CPU cache.
        ValueTask<bool> put = await _work.RunAsync(
            () =>
            {
                Verify([ParseSliver(key, sliver)], metadata);
                return _node.Store.PutSliverAsync(key, sliver, cancellationToken);
            },
            cancellationToken);
        return await CompleteAsync(key.Blob, await put, cancellationToken);
    }

    /// <summary>Stores a bundle directly from this process's encoder, with the metadata that the encoder computed.</summary>
    public async ValueTask PutOwnBundleAsync(VerifiedBlobMetadata metadata, ReadOnlyMemory<byte>[] pieces, bool isRegistered)
    {
        using NativeMemoryBlock body = NativePool.Rent(pieces.Sum(static piece => piece.Length));
        int length = 0;
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            piece.Span.CopyTo(body.Span(length, piece.Length));
            length += piece.Length;
        }

        BundleSource source = new(IsOwn: true, isRegistered) { Metadata = metadata };
        await PutBundleAsync(metadata.BlobId, body.Slice(0, length), source, CancellationToken.None);
    }

    public async ValueTask<StoreOutcome> PutBundleAsync(
        BlobId blob, ReadOnlyMemory<byte> body, BundleSource source, CancellationToken cancellationToken)
    {
        SliverBundle bundle = ParseBundle(body);
        bool isUnregistered = !source.IsRegistered && _replica.Read(machine => machine.FindBlob(blob) is null);
        if (!isUnregistered)
            await Registrations.RequireRegisteredAsync(blob, cancellationToken);

        bool isNew = await StoreLackingAsync(blob, bundle, source, cancellationToken);
        if (isUnregistered)
            await _node.KeepUnregisteredAsync(_replica, blob);
        else if (isNew)
            await CompleteAsync(blob, isNew, cancellationToken);
        return isNew ? StoreOutcome.Stored : StoreOutcome.AlreadyStored;
    }

    public async ValueTask<StoreOutcome> PutPendingMetadataAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        if (!await MayWaitAsync(blob, cancellationToken))
            return await PutMetadataAsync(blob, metadata, cancellationToken);
        if (Pending.Find(blob) is null
            && Pending.TryAdd(await _work.RunAsync(() => VerifyMetadata(blob, metadata), cancellationToken), metadata.Span))
            FollowAsync(blob).Ignore();
        return StoreOutcome.Buffered;
    }

    public async ValueTask<StoreOutcome> PutPendingSliverAsync(
        SliverKey key, ReadOnlyMemory<byte> sliver, CancellationToken cancellationToken)
    {
        RequireWritable(key.Shard, _committees.Current);
        PendingBlob? pending = Pending.Find(key.Blob);
        if (!await MayWaitAsync(key.Blob, cancellationToken))
            return await PutSliverAsync(key, sliver, cancellationToken);
        VerifiedBlobMetadata metadata = pending?.Metadata ?? throw MetadataMissing(key.Blob);
        Pending.RequireLength(sliver.Length);
        await _work.RunAsync(() => Verify([ParseSliver(key, sliver)], metadata), cancellationToken);
        // The blob may have been registered, or the wait may have timed out, in the meantime.
        return Pending.TryAdd(key, sliver.Span) ? StoreOutcome.Buffered : await PutSliverAsync(key, sliver, cancellationToken);
    }

    public static StorageNodeRefusalException NotAssigned(ShardIndex shard) =>
        Refuse(StorageNodeReason.ShardNotAssigned, $"shard {shard} is not assigned to this node");

    private void RequireWritable(ShardIndex shard, CommitteeSnapshot committee)
    {
        if (!_node.Shards.TakesWrites(shard, committee))
            throw NotAssigned(shard);
    }

    /// <summary>Verifies and stores the entries that the store lacks. Returns false if there are none.</summary>
    private async ValueTask<bool> StoreLackingAsync(BlobId blob, SliverBundle bundle, BundleSource source, CancellationToken stop)
    {
        List<(ShardIndex Shard, BundledSliver Entry)> lacking = Lacking(blob, bundle);
        VerifiedBlobMetadata? known = await _metadata.FindAsync(blob, stop);
        if (known is null && bundle.Metadata.IsEmpty)
            throw MetadataMissing(blob);
        if (known is not null && lacking.Count == 0)
            return false;

        // In-process slivers bypass the work pool. They would otherwise hold their memory while waiting behind the next blob's encoding.
        return await (source.IsOwn ? VerifyAndPut() : await _work.RunAsync(VerifyAndPut, stop)) > 0;

        ValueTask<int> VerifyAndPut()
        {
            VerifiedBlobMetadata metadata = known ?? source.Metadata ?? VerifyMetadata(blob, bundle.Metadata);
            if (!source.IsRegistered && !metadata.HasColumns)
                throw Refuse(StorageNodeReason.NotRegistered, $"blob {blob} is a full blob, which must be registered first");
            Verify(lacking.ConvertAll(static sliver => sliver.Entry.Sliver), metadata, source.IsOwn);
            int cached = CountCachedSlivers(metadata.EncodingType, bundle);
            List<SliverPayload> payloads = lacking.ConvertAll(sliver => ToPayload(sliver.Shard, sliver.Entry, cached));
            return _node.Store.PutSliversAsync(blob, known is null ? bundle.Metadata : default, payloads, stop);
        }
    }

    /// <summary>Returns the slivers of a bundle that the store lacks.</summary>
    private List<(ShardIndex Shard, BundledSliver Entry)> Lacking(BlobId blob, SliverBundle bundle)
    {
        CommitteeSnapshot committee = _committees.Current;
        HashSet<SliverKey> held = [.. _node.Store.ListSlivers(blob)];
        List<(ShardIndex, BundledSliver)> lacking = new(bundle.Slivers.Count);
        foreach (BundledSliver entry in bundle.Slivers)
        {
            ShardIndex shard = _parameters.ShardOf(_parameters.PairOf(entry.Sliver.Index, entry.Sliver.Axis), blob);
            RequireWritable(shard, committee);
            if (!held.Contains(new SliverKey(blob, shard, entry.Sliver.Axis)))
                lacking.Add((shard, entry));
        }

        return lacking;
    }

    private static SliverPayload ToPayload(ShardIndex shard, BundledSliver entry, int cachedSlivers) =>
        new(shard, entry.Sliver.Axis, entry.Bcs)
        {
            IsRarelyRead = entry.Sliver.Axis != Axis.Primary || entry.Sliver.Index.Value >= cachedSlivers,
        };

    /// <summary>
    /// Returns how many primary slivers to keep in the page cache, counting from sliver 0. Only the leading slivers are worth caching,
    /// because they contain the blob's unencoded bytes.
    /// </summary>
    private int CountCachedSlivers(EncodingType type, SliverBundle bundle)
    {
        // Skip large bundles of columns, because copying them into the cache costs more than it saves.
        bool isSkipped = type.HasColumns() && bundle.Slivers.Sum(static entry => entry.Bcs.Length) >= LongBundleBytes;
        return isSkipped ? 0 : _parameters.ShardsToRead(type);
    }

    /// <summary>Completes a write. If the blob ended during the write, its data is deleted and the request is rejected.</summary>
    private async ValueTask<StoreOutcome> CompleteAsync(BlobId blob, bool isNew, CancellationToken cancellationToken)
    {
        if (await _node.DropIfEndedAsync(_replica, blob))
            await Registrations.RequireRegisteredAsync(blob, cancellationToken);
        return isNew ? StoreOutcome.Stored : StoreOutcome.AlreadyStored;
    }

    /// <summary>
    /// Returns whether an upload may be buffered, which requires that buffering is enabled and the blob is unregistered but can still be
    /// registered.
    /// </summary>
    private async ValueTask<bool> MayWaitAsync(BlobId blob, CancellationToken cancellationToken) =>
        Pending.Retention > TimeSpan.Zero
        && !await Registrations.IsRegisteredAsync(blob, cancellationToken)
        && !_replica.Read(machine => machine.FindBlob(blob) is { IsClosed: true });

    /// <summary>Stores the blob once it is registered, unless a request has already done so. Discards it if the wait times out.</summary>
    private async Task FollowAsync(BlobId blob)
    {
        try
        {
            await Registrations.WaitForRegistrationAsync(blob, Pending.Retention, CancellationToken.None);
            if (_replica.Read(machine => machine.IsRegistered(blob)))
                await Pending.StoreAsync(blob);
        }
        catch (Exception exception)
        {
            Log.PendingLost(_logger, blob, exception);
        }
        finally
        {
            Pending.GiveUp(blob);
        }
    }

    private async Task StorePendingAsync(PendingBlob pending)
    {
        BlobId blob = pending.Metadata.BlobId;
        // A shard may have been reassigned to another node during the wait.
        SliverPayload[] slivers = [.. pending.Slivers
            .Where(sliver => _node.Shards.TakesWrites(sliver.Key.Shard, _committees.Current))
            .Select(static sliver => new SliverPayload(sliver.Key.Shard, sliver.Key.Axis, sliver.Value))];
        await _node.Store.PutSliversAsync(blob, pending.MetadataBytes, slivers);
        await _node.DropIfEndedAsync(_replica, blob);
    }

    private VerifiedBlobMetadata VerifyMetadata(BlobId blob, ReadOnlyMemory<byte> metadata)
    {
        try
        {
            return VerifiedBlobMetadata.Verify(blob, ParseMetadata(metadata.Span), _parameters);
        }
        catch (InvalidMetadataException exception)
        {
            throw Refuse(StorageNodeReason.InvalidMetadata, exception.Message);
        }
    }

    private void Verify(List<Sliver> slivers, VerifiedBlobMetadata metadata, bool isOwn = false)
    {
        SliverFault[] faults = isOwn
            ? [.. slivers.Select(sliver => SliverVerifier.CheckShape(sliver, metadata))]
            : SliverVerifier.Check(slivers, metadata, new EncodingOptions { MaxDegreeOfParallelism = _work.AvailableThreads });
        if (Array.FindIndex(faults, static fault => fault != SliverFault.None) is var wrong and >= 0)
            throw Refuse(
                StorageNodeReason.InvalidSliver,
                new InvalidSliverException(faults[wrong], slivers[wrong].Axis, slivers[wrong].Index, metadata.BlobId).Message);
    }

    private static BlobMetadata ParseMetadata(ReadOnlySpan<byte> metadata)
    {
        try
        {
            return BcsFormat.FromBytes<BlobMetadata>(metadata);
        }
        catch (BcsException exception)
        {
            throw IsOtherEncoding(metadata)
                ? Refuse(
                    StorageNodeReason.UnsupportedEncodingType,
                    $"encoding type {metadata[1]} is not supported: the network uses RS2 ({(byte)EncodingType.RS2}),"
                        + $" compact ({(byte)EncodingType.Compact}) and balanced ({(byte)EncodingType.Balanced})")
                : Refuse(StorageNodeReason.InvalidContentType, $"the body is not blob metadata in BCS: {exception.Message}");
        }
    }

    /// <summary>Returns whether the metadata specifies an unsupported encoding in the byte after the version.</summary>
    private static bool IsOtherEncoding(ReadOnlySpan<byte> metadata) =>
        metadata is [0, byte type, ..] && !Enum.IsDefined((EncodingType)type);

    private Sliver ParseSliver(SliverKey key, ReadOnlyMemory<byte> bytes)
    {
        try
        {
            Sliver sliver = Sliver.FromBytes(bytes, key.Axis);
            SliverPairIndex pair = _parameters.PairOf(key.Shard, key.Blob);
            SliverIndex expected = _parameters.SliverOf(pair, key.Axis);
            return sliver.Index == expected ? sliver : throw Refuse(
                StorageNodeReason.SliverIndexMismatch,
                $"the sliver has index {sliver.Index}; the {key.Axis.WireName()} sliver of pair {pair} has index {expected}");
        }
        catch (BcsException exception)
        {
            throw Refuse(StorageNodeReason.InvalidSliver, $"the body is not a sliver in BCS: {exception.Message}");
        }
    }

    private SliverBundle ParseBundle(ReadOnlyMemory<byte> body)
    {
        try
        {
            return body.IsEmpty ? throw new BcsException("It is empty.") : SliverBundle.Parse(body, _parameters);
        }
        catch (BcsException exception)
        {
            throw Refuse(StorageNodeReason.InvalidSliver, $"the body is not a bundle of slivers: {exception.Message}");
        }
    }

    private static StorageNodeRefusalException MetadataMissing(BlobId blob) =>
        Refuse(StorageNodeReason.MetadataNotFound, $"the metadata of blob {blob} must be stored before its slivers");

    private static StorageNodeRefusalException Refuse(StorageNodeReason reason, string message) => new(reason, message);

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "The buffered upload of blob {Blob} could not be stored. "
            + "It is recovered from other nodes once the blob is certified.")]
        public static partial void PendingLost(ILogger logger, BlobId blob, Exception failure);
    }
}
