using System.Globalization;
using System.Net;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// The HTTP API of one storage node. Bodies are bytes as the node sent them: bounded in length, not
/// verified. Every call has a time limit and throws a <see cref="StorageNodeException"/> when it does not succeed.
/// Safe for concurrent use.
/// </summary>
public sealed class StorageNodeClient
{
    private readonly NodeChannel _channel;
    private readonly RedStuffParameters _parameters;
    private readonly StorageNodeClientOptions _options;

    /// <summary>A client of the node at the base address of <paramref name="http"/>, which stays the caller's.</summary>
    /// <param name="http">Its <see cref="HttpClient.BaseAddress"/> ends with a slash; its own timeout is infinite.</param>
    /// <param name="parameters">Encoding parameters of the network; they bound what is read.</param>
    /// <param name="time">The clock of the time limits.</param>
    /// <param name="options">The time limits.</param>
    public StorageNodeClient(HttpClient http, RedStuffParameters parameters, TimeProvider time, StorageNodeClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(http);
        Url = http.BaseAddress ?? throw new ArgumentException("The HttpClient needs the storage node's base address.", nameof(http));
        _channel = new NodeChannel(http, Url, time);
        _parameters = parameters;
        _options = options ?? new StorageNodeClientOptions();
        Bundles = new BundleClient(_channel, _options, time);
    }

    /// <summary>Base URL of the node.</summary>
    public Uri Url { get; }

    /// <summary>For routes that only servers use.</summary>
    internal NodeChannel Channel => _channel;

    /// <summary>Finds the node in this process. It is asked for each read, since nodes start and stop.</summary>
    internal Func<IInProcessNode?> FindInProcess { get; init; } = static () => null;

    /// <summary>The routes that carry several slivers at once.</summary>
    internal BundleClient Bundles { get; }

    /// <summary>Blob id and metadata: BCS of BlobMetadataWithId, not verified.</summary>
    /// <exception cref="StorageNodeRefusedException">MetadataNotFound, ForbiddenBlob.</exception>
    public Task<PooledBytes> GetMetadataAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.DownloadAsync($"v1/blobs/{blob}/metadata", StorageNodeLimits.OtherBody, _options.RequestTimeout, cancellation);

    /// <summary>Stores metadata: BCS of BlobMetadata, without the id. The memory is free again when the task has completed.</summary>
    /// <exception cref="StorageNodeRefusedException">NotRegistered, InvalidMetadata, InvalidBlob, ….</exception>
    public Task<StoreOutcome> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation) =>
        _channel.PutBytesAsync($"v1/blobs/{blob}/metadata", metadata, _options.RequestTimeout, cancellation);

    /// <summary>Whether the node has the metadata.</summary>
    public Task<StoredStatus> GetMetadataStatusAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.GetJsonAsync($"v1/blobs/{blob}/metadata/status", _options.RequestTimeout, StoredStatusJson.Read, cancellation);

    /// <summary>A sliver of a blob of unknown size: BCS of SliverData, not verified.</summary>
    /// <exception cref="StorageNodeRefusedException">SliverNotFound, ForbiddenBlob, IndexOutOfRange, ShardNotAssigned.</exception>
    public Task<PooledBytes> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation) =>
        _channel.DownloadAsync(
            SliverPath(blob, pair, axis), StorageNodeLimits.SliverBody(_parameters), _options.TransferTimeout, cancellation);

    /// <summary>A sliver of a blob of <paramref name="blobSize"/> unencoded bytes: BCS of SliverData, not verified.</summary>
    /// <exception cref="StorageNodeRefusedException">SliverNotFound, ForbiddenBlob, IndexOutOfRange, ShardNotAssigned.</exception>
    public Task<PooledBytes> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, long blobSize, CancellationToken cancellation) =>
        _channel.DownloadAsync(
            SliverPath(blob, pair, axis), StorageNodeLimits.SliverBody(_parameters, axis, blobSize),
            _options.TransferTimeout, cancellation);

    /// <summary>Stores a sliver: BCS of SliverData. The memory is free again when the task has completed.</summary>
    /// <exception cref="StorageNodeRefusedException">NotRegistered, MetadataNotFound, InvalidSliver, ShardNotAssigned, ….</exception>
    public Task<StoreOutcome> PutSliverAsync(
        BlobId blob, SliverPairIndex pair, Axis axis, ReadOnlyMemory<byte> sliver, CancellationToken cancellation) =>
        _channel.PutBytesAsync(SliverPath(blob, pair, axis), sliver, _options.TransferTimeout, cancellation);

    /// <summary>Whether the node has the sliver.</summary>
    /// <exception cref="StorageNodeRefusedException">IndexOutOfRange, ShardNotAssigned.</exception>
    public Task<StoredStatus> GetSliverStatusAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation) =>
        _channel.GetJsonAsync($"{SliverPath(blob, pair, axis)}/status", _options.RequestTimeout, StoredStatusJson.Read, cancellation);

    private static string SliverPath(BlobId blob, SliverPairIndex pair, Axis axis) =>
        $"v1/blobs/{blob}/slivers/{pair}/{axis.WireName()}";

    /// <summary>The node's signed word that it holds all its slivers of the blob; its signature is not checked here.</summary>
    /// <param name="blob">The blob.</param>
    /// <param name="persistence">Permanent, or the deletable blob object.</param>
    /// <param name="wait">How long the node may wait for the registration; zero: not at all.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="StorageNodeRefusedException">NotRegistered, MissingSlivers.</exception>
    public Task<SignedMessage> GetConfirmationAsync(
        BlobId blob, BlobPersistence persistence, TimeSpan wait, CancellationToken cancellation)
    {
        string path = persistence.DeletableObject is { } deletable
            ? $"v1/blobs/{blob}/confirmation/deletable/{deletable}"
            : $"v1/blobs/{blob}/confirmation/permanent";
        if (wait > TimeSpan.Zero)
            path += string.Create(CultureInfo.InvariantCulture, $"?wait_for_registration=true&wait_millis={(long)wait.TotalMilliseconds}");
        return _channel.GetJsonAsync(path, _options.RequestTimeout + wait, ReadConfirmation, cancellation);
    }

    /// <summary>The node's signature under the block at a height of the ledger, which it executed; not checked here.</summary>
    /// <exception cref="StorageNodeRefusedException">Unavailable: the node has not come so far.</exception>
    public Task<SignedMessage> GetCheckpointSignatureAsync(ulong height, CancellationToken cancellation) =>
        _channel.GetJsonAsync(
            string.Create(CultureInfo.InvariantCulture, $"v1/checkpoints/{height}/signature"),
            _options.RequestTimeout, ReadConfirmation, cancellation);

    internal static SignedMessage ReadConfirmation(JsonElement data) =>
        SignedMessage.FromJson(data.Member("signed"));

    /// <summary>The status of the blob in the node's view of the ledger.</summary>
    public Task<BlobStatus> GetBlobStatusAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.GetJsonAsync($"v1/blobs/{blob}/status", _options.RequestTimeout, BlobStatusJson.Read, cancellation);

    /// <summary>The node's report on its own health.</summary>
    /// <param name="detailed">Whether to list its shards one by one.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<NodeHealth> GetHealthAsync(bool detailed, CancellationToken cancellation) =>
        _channel.GetJsonAsync(
            detailed ? "v1/health?detailed=true" : "v1/health", _options.RequestTimeout, NodeHealthJson.Read, cancellation);

    /// <summary>The time on the node's machine, to the second; null if the node does not tell.</summary>
    public Task<DateTimeOffset?> GetTimeAsync(CancellationToken cancellation) => _channel.SendAsync(
        HttpMethod.Get, "v1/health", content: null, _options.RequestTimeout,
        static (response, _) => Task.FromResult(response.Headers.Date), cancellation);

    /// <summary>Recovery symbols with their proofs: BCS vector of GeneralRecoverySymbol, not verified.</summary>
    /// <param name="blob">The blob.</param>
    /// <param name="filter">Which symbols.</param>
    /// <param name="symbolSize">Bytes of a symbol of this blob; bounds the answer.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="StorageNodeRefusedException">
    /// MetadataNotFound, SliverNotFound, SymbolNotPresentAtShards, Unavailable, ….
    /// </exception>
    public Task<PooledBytes> GetRecoverySymbolsAsync(BlobId blob, SymbolFilter filter, int symbolSize, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(filter);
        int symbols = filter is SymbolFilter.Cells cells ? cells.Symbols.Count : _parameters.Shards;
        int limit = StorageNodeLimits.SymbolsBody(symbols, symbolSize);
        return _channel.DownloadAsync($"v1/blobs/{blob}/recoverySymbols?{filter.ToQuery()}", limit, _options.RequestTimeout, cancellation);
    }

    /// <summary>The node's symbols for some systematic slivers, without proofs, as BCS for <see cref="DecodingSymbolListing"/>.</summary>
    /// <param name="blob">The blob.</param>
    /// <param name="axis">Axis of the slivers to recover.</param>
    /// <param name="targets">The slivers to recover.</param>
    /// <param name="symbolSize">Bytes of a symbol of this blob; bounds the answer.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="StorageNodeRefusedException">
    /// MetadataNotFound, SliverNotFound, RecoverySymbolOutOfRange, Unavailable, ….
    /// </exception>
    public Task<PooledBytes> GetDecodingSymbolsAsync(
        BlobId blob, Axis axis, IReadOnlyCollection<SliverIndex> targets, int symbolSize, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(targets);
        string query = string.Concat(targets.Select(static target => $"targetSlivers={target}&"));
        int limit = StorageNodeLimits.SymbolsBody(targets.Count * _parameters.Shards, symbolSize);
        return _channel.DownloadAsync(
            $"v1/blobs/{blob}/decodingSymbols?{query}targetType={axis.WireName()}", limit, _options.RequestTimeout, cancellation);
    }

    /// <summary>Shows the node a proof that the blob is inconsistent. Its signed word on that is not checked here.</summary>
    /// <exception cref="StorageNodeRefusedException">MetadataNotFound, InvalidProof.</exception>
    public Task<SignedMessage> PostInconsistencyProofAsync(BlobId blob, InconsistencyProof proof, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(proof);
        string path = $"v1/blobs/{blob}/inconsistencyProof/{proof.Axis.WireName()}";
        return _channel.SendAsync(
            HttpMethod.Post, path, new UploadContent(proof.ToBytes()), _options.TransferTimeout,
            (response, token) => _channel.ReadJsonAsync(response, SignedMessage.FromJson, token), cancellation);
    }

    /// <summary>Fetches slivers of a shard from a node that has or had it.</summary>
    /// <param name="request">The signed <see cref="SyncShardRequest"/>.</param>
    /// <param name="sender">Key of the node that signed it.</param>
    /// <param name="take">Is given each sliver, unverified and in ascending order of the blobs; it owns and disposes it.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <returns>How many slivers came. Continue after the last blob; only 0 is the end.</returns>
    /// <exception cref="StorageNodeRefusedException">RequestUnauthorized, InvalidEpoch, ShardNotAssigned, Unavailable, ….</exception>
    public Task<int> SyncShardAsync(
        SignedMessage request, BlsPublicKey sender, Func<SyncedSliver, CancellationToken, ValueTask> take, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(sender);
        string key = Convert.ToBase64String(sender.Bytes.Span);
        return _channel.SendAsync(
            HttpMethod.Post, "v1/migrate/sync_shard", new UploadContent(BcsFormat.ToBytes(request)), _options.SyncTimeout,
            (response, token) => TakeAllAsync(response, take, token), cancellation,
            // The bare key is not a scheme, and base64 has characters that a scheme may not have.
            headers => headers.TryAddWithoutValidation("Authorization", key));
    }

    private async Task<int> TakeAllAsync(
        HttpResponseMessage response, Func<SyncedSliver, CancellationToken, ValueTask> take, CancellationToken cancellationToken)
    {
        if (response.StatusCode != HttpStatusCode.OK)
            throw new InvalidNodeAnswerException(Url, $"HTTP {(int)response.StatusCode} is not a valid response to a POST.");
        Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        ShardSyncReader reader = new(stream, StorageNodeLimits.SliverBody(_parameters));
        await using (reader.ConfigureAwait(false))
        {
            int taken = 0;
            IAsyncEnumerator<SyncedSliver> slivers = reader.ReadAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using (slivers.ConfigureAwait(false))
            {
                for (; await NextAsync(slivers).ConfigureAwait(false); taken++)
                    await take(slivers.Current, cancellationToken).ConfigureAwait(false);
            }

            return taken;
        }
    }

    private async Task<bool> NextAsync(IAsyncEnumerator<SyncedSliver> slivers)
    {
        try
        {
            return await slivers.MoveNextAsync().ConfigureAwait(false);
        }
        catch (ProtocolException malformed)
        {
            throw new InvalidNodeAnswerException(Url, $"The slivers of the shard do not decode: {malformed.Message}", malformed);
        }
    }

    /// <summary>The answers of a shard of the node in the current epoch's storage challenge; not verified.</summary>
    /// <exception cref="StorageNodeRefusedException">
    /// Unavailable while a round runs; SliverNotFound when the shard did not answer.
    /// </exception>
    public async Task<ShardAnswers> GetChallengeAnswersAsync(Epoch epoch, ShardIndex shard, CancellationToken cancellation)
    {
        int length = _parameters.Shards * Bytes32.Length;
        using PooledBytes answers =
            await GetExactlyAsync($"v1/challenges/{epoch}/answers/{shard}", length, cancellation).ConfigureAwait(false);
        return new ShardAnswers(
            shard,
            [.. Enumerable.Range(0, _parameters.Shards)
                .Select(i => new Bytes32(answers.Memory.Span.Slice(i * Bytes32.Length, Bytes32.Length)))]);
    }

    /// <summary>The values that the answer of one shard of the node with another was computed from; not verified.</summary>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="shard">The node's shard.</param>
    /// <param name="other">The other.</param>
    /// <param name="length">Bytes of the values of two shards.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="StorageNodeRefusedException">
    /// Unavailable while a round runs; SliverNotFound when the shard did not answer.
    /// </exception>
    public async Task<byte[]> GetChallengeValuesAsync(
        Epoch epoch, ShardIndex shard, ShardIndex other, int length, CancellationToken cancellation)
    {
        using PooledBytes values =
            await GetExactlyAsync($"v1/challenges/{epoch}/answers/{shard}/{other}", length, cancellation).ConfigureAwait(false);
        return values.Memory.ToArray();
    }

    private async Task<PooledBytes> GetExactlyAsync(string path, int length, CancellationToken cancellationToken)
    {
        PooledBytes bytes = await _channel.GetBytesAsync(path, length, _options.TransferTimeout, cancellationToken).ConfigureAwait(false);
        if (bytes.Memory.Length == length)
            return bytes;
        int actual = bytes.Memory.Length;
        bytes.Dispose();
        throw new InvalidNodeAnswerException(Url, $"The response has {actual} bytes, not {length}.");
    }
}
