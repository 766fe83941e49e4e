using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Grains.Nodes;
using Walrus.Node.Pending;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <content>Uploads that come before the registration of their blob (HTTP API 7.2).</content>
public sealed partial class StorageNodeService
{
    /// <inheritdoc/>
    public async ValueTask<StoreOutcome> PutPendingMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation)
    {
        if (!await MayWaitAsync(blob, cancellation))
            return await PutMetadataAsync(blob, metadata, cancellation);
        if (_pending.Find(blob) is null && _pending.TryAdd(await VerifyAsync(blob, metadata, cancellation), metadata.Span))
            FollowAsync(blob).Ignore();
        return StoreOutcome.Buffered;
    }

    /// <inheritdoc/>
    public async ValueTask<StoreOutcome> PutPendingSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation)
    {
        SliverKey key = KeyOf(blob, pair, axis);
        RequireAssigned(key.Shard);
        PendingBlob? pending = _pending.Find(blob);
        if (!await MayWaitAsync(blob, cancellation))
            return await PutSliverAsync(blob, pair, axis, sliver, cancellation);
        VerifiedBlobMetadata metadata = pending?.Metadata ?? throw MetadataMissing(blob);
        _pending.RequireLength(sliver.Length);
        await _work.RunAsync(() => Verify(sliver, axis, pair, metadata), cancellation);
        // The registration, or the end of the waiting, may have come in between.
        return _pending.TryAdd(key, sliver.Span) ? StoreOutcome.Buffered : await PutSliverAsync(blob, pair, axis, sliver, cancellation);
    }

    /// <summary>Whether the blob can still be registered, and the node waits for that.</summary>
    private async ValueTask<bool> MayWaitAsync(BlobId blob, CancellationToken cancellation) =>
        _pending.Retention > TimeSpan.Zero
        && !await IsRegisteredAsync(blob, cancellation)
        && !_replica.Read(machine => machine.FindBlob(blob) is { IsClosed: true });

    /// <summary>Stores the blob when it is registered, if nobody has asked for it by then, or gives it up.</summary>
    private async Task FollowAsync(BlobId blob)
    {
        try
        {
            await WaitForRegistrationAsync(blob, _pending.Retention, CancellationToken.None);
            if (_replica.Read(machine => machine.IsRegistered(blob)))
                await _pending.StoreAsync(blob);
        }
        catch (Exception failure)
        {
            Log.PendingLost(_logger, blob, failure);
        }
        finally
        {
            _pending.GiveUp(blob);
        }
    }

    private async Task StorePendingAsync(PendingBlob pending)
    {
        BlobId blob = pending.Metadata.BlobId;
        await _node.Store.PutMetadataAsync(blob, pending.MetadataBytes);
        await Task.WhenAll(pending.Slivers.Select(sliver => StorePendingAsync(sliver.Key, sliver.Value)));
        await _node.DropIfEndedAsync(_replica, blob);
    }

    private async Task StorePendingAsync(SliverKey key, byte[] sliver)
    {
        // The shard may have gone to another node meanwhile.
        if (_node.Shards.TakesWrites(key.Shard, _committees.Current))
            await _node.Store.PutSliverAsync(key, sliver);
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "What came of blob {Blob} before its registration could not be stored. It is recovered from other nodes once the blob is certified.")]
        public static partial void PendingLost(ILogger logger, BlobId blob, Exception failure);
    }
}
