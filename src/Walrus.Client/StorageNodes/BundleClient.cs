using Walrus.Client.Buffers;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Calls a node's routes for <see cref="SliverBundle"/> and <see cref="SymbolBundle"/>. They are not part of the official API. If a node
/// lacks them, this is remembered for a while, and callers use the official routes instead. This class is thread-safe.
/// </summary>
internal sealed class BundleClient(NodeChannel channel, StorageNodeClientOptions options, TimeProvider time)
{
    /// <summary>The time after which a node without the routes is tried again, because it may have been upgraded.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    // The routes are tracked separately, because a node whose store reads only whole slivers serves no symbol bundles.
    private readonly OptionalRoute _slivers = new(time), _symbols = new(time), _inventory = new(time), _shares = new(time);

    /// <summary>False while the node is known to lack the routes for slivers.</summary>
    public bool IsOffered => _slivers.IsOffered;

    /// <summary>False while the node is known to lack the route for symbols.</summary>
    public bool OffersSymbols => _symbols.IsOffered;

    /// <summary>False while the node is known to refuse a <see cref="NodeShare"/>.</summary>
    public bool TakesShares => _shares.IsOffered;

    /// <summary>Stores a bundle that consists of several buffers. Returns false if the node does not support the route.</summary>
    public Task<bool> TryPutAsync(BlobId blob, ReadOnlyMemory<byte>[] body, CancellationToken cancellationToken) => _slivers.TryAsync(
        () => channel.SendAsync(
            HttpMethod.Put, PathOf(blob), new UploadContent(body), options.TransferTimeout,
            static (_, _) => Task.FromResult(true), cancellationToken),
        hasBody: true);

    /// <summary>
    /// Stores the last bundle that the node needs. Returns the unverified confirmation, or null if the node does not support the route.
    /// </summary>
    public Task<SignedMessage?> TryPutAndConfirmAsync(
        BlobId blob, ReadOnlyMemory<byte>[] body, BlobPersistence persistence, CancellationToken cancellationToken)
    {
        string path = $"{PathOf(blob)}?{ConfirmQuery(persistence)}";
        return _slivers.TryAsync(
            () => channel.SendAsync(
                HttpMethod.Put, path, new UploadContent(body), ConfirmTimeout(body),
                (response, token) => channel.ReadJsonBodyAsync(response, StorageNodeClient.ReadConfirmation, token), cancellationToken),
            hasBody: true);
    }

    /// <summary>Stores a <see cref="NodeShare"/>. Returns the node's confirmation, or null if the node does not take shares.</summary>
    /// <param name="progress">The node's progress in all uploads, which restarts the timeout.</param>
    public Task<NodeConfirmation?> TryPutShareAsync(
        BlobId blob, ReadOnlyMemory<byte>[] body, BlobPersistence persistence, bool isRegistered, BlsSecretKey key, Progress progress,
        CancellationToken cancellationToken)
    {
        string path = $"v1/blobs/{blob}/slivers/share?{ConfirmQuery(persistence)}{(isRegistered ? "" : "&unregistered=true")}";
        return _shares.TryAsync(
            () => channel.SendAsync(
                HttpMethod.Put, path, new UploadContent(body) { Progress = progress }, ConfirmTimeout(body), ReadReceiptAsync,
                cancellationToken, headers => headers.Add(NodeShare.TokenHeader, NodeShare.Token(key, blob)), progress),
            hasBody: true);

        async Task<NodeConfirmation> ReadReceiptAsync(HttpResponseMessage response, CancellationToken token)
        {
            using PooledBytes? receipt =
                await BoundedBody.ReadAsync(response.Content, NodeShare.MaxReceiptLength, token).ConfigureAwait(false);
            return receipt is not null && NodeShare.OpenReceipt(key, receipt.Memory.Span) is { } message
                ? new NodeConfirmation(message, key)
                : throw new InvalidNodeAnswerException(channel.Url, "The receipt is not authenticated by the node's key.");
        }
    }

    /// <summary>
    /// Returns the timeout for an upload's first request. It grows with the body's size up to that of a bundle, so that a small upload
    /// detects a hung node about as quickly as a request without slivers.
    /// </summary>
    public TimeSpan ConfirmTimeout(ReadOnlyMemory<byte>[] body) =>
        options.RequestTimeout
        + options.TransferTimeout * Math.Min(body.Sum(static piece => (double)piece.Length) / SliverBundle.MaxBytes, 1);

    /// <summary>
    /// Gets a bundle of the requested slivers that the node holds, up to <paramref name="limit"/> bytes. Returns null if the node lacks the
    /// route.
    /// </summary>
    public Task<PooledBytes?> TryGetAsync(
        BlobId blob, Axis axis, IEnumerable<SliverPairIndex> pairs, int limit, CancellationToken cancellationToken) => _slivers.TryAsync(
            () => channel.DownloadAsync(
                $"{PathOf(blob)}?type={axis.WireName()}&pairs={string.Join(',', pairs)}",
                limit, options.TransferTimeout, cancellationToken),
            hasBody: false);

    /// <summary>Gets the symbols of a <see cref="SymbolBundle"/>, or null if the node lacks the route.</summary>
    public Task<PooledBytes?> TryGetAsync(SymbolBundle request, int symbolSize, CancellationToken cancellationToken) => _symbols.TryAsync(
        () => channel.DownloadAsync(
            request.Path, request.Pairs.Count * request.EntryLength(symbolSize), options.TransferTimeout, cancellationToken),
        hasBody: false);

    /// <summary>Asks the node which of a blob's slivers it stores. Returns null if the node lacks the route.</summary>
    public async Task<SliverInventory?> TryListAsync(BlobId blob, int shards, CancellationToken cancellationToken)
    {
        using PooledBytes? answer = await _inventory.TryAsync(
            () => channel.GetBytesAsync($"v1/blobs/{blob}/slivers/status", shards, options.RequestTimeout, cancellationToken),
            hasBody: false).ConfigureAwait(false);
        return answer is null ? null : new SliverInventory(answer.Memory.ToArray());
    }

    private static string ConfirmQuery(BlobPersistence persistence) => $"confirm={persistence.DeletableObject?.ToString() ?? "permanent"}";

    private static string PathOf(BlobId blob) => $"v1/blobs/{blob}/slivers/bundle";

    private sealed class OptionalRoute(TimeProvider time)
    {
        private const long Never = long.MinValue;

        private long _declinedAt = Never;
        private volatile bool _hasServed;

        public bool IsOffered => Volatile.Read(ref _declinedAt) is var at && (at == Never || time.GetElapsedTime(at) >= RetryAfter);

        public async Task<T?> TryAsync<T>(Func<Task<T>> request, bool hasBody)
        {
            if (!IsOffered)
                return default;
            try
            {
                T answer = await request().ConfigureAwait(false);
                _hasServed = true;
                return answer;
            }
            catch (StorageNodeException ex) when (MeansNoRoute(ex, hasBody))
            {
                Volatile.Write(ref _declinedAt, time.GetTimestamp());
                return default;
            }
        }

        private bool MeansNoRoute(StorageNodeException failure, bool hasBody) => failure switch
        {
            // An error without a reason code comes from routing, or from a proxy that limits paths or bodies.
            StorageNodeRefusedException { Reason: StorageNodeReason.Other, HttpStatus: 400 or 403 or 404 or 405 or 413 or 414 or 501 } =>
                true,
            // A server that rejects a request without reading its body may reset the connection before the response is read.
            NodeUnreachableException { Kind: UnreachableKind.Broken } => hasBody && !_hasServed,
            _ => false,
        };
    }
}
