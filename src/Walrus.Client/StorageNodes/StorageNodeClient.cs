using System.Globalization;
using System.Net;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// A client for one storage node's HTTP API. Response bodies are limited in size, but are not verified. Every call has a timeout, and
/// throws a <see cref="StorageNodeException"/> if it fails. This class is thread-safe.
/// </summary>
internal sealed class StorageNodeClient
{
    private readonly NodeChannel _channel;
    private readonly RedStuffParameters _parameters;
    private readonly StorageNodeClientOptions _options;

    /// <summary>Creates a client for the node at the base address of <paramref name="http"/>, which the caller disposes.</summary>
    /// <param name="http">A client with an infinite timeout, whose <see cref="HttpClient.BaseAddress"/> ends with a slash.</param>
    /// <param name="parameters">The network's encoding parameters, which limit the size of responses.</param>
    /// <param name="time">The clock for timeouts.</param>
    /// <param name="options">The timeouts.</param>
    public StorageNodeClient(HttpClient http, RedStuffParameters parameters, TimeProvider time, StorageNodeClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(http);
        Url = http.BaseAddress ?? throw new ArgumentException("The HttpClient needs the storage node's base address.", nameof(http));
        _channel = new NodeChannel(http, Url, time);
        _parameters = parameters;
        _options = options ?? new StorageNodeClientOptions();
        Bundles = new BundleClient(_channel, _options, time);
        Uploads = new NodeUploadHistory(this, time);
    }

    /// <summary>The base URL of the node.</summary>
    public Uri Url { get; }

    /// <summary>The underlying channel, for routes that only servers use.</summary>
    internal NodeChannel Channel => _channel;

    /// <summary>Finds the node in this process. It is called for each read, because nodes start and stop.</summary>
    internal Func<IInProcessNode?> FindInProcess { get; init; } = static () => null;

    /// <summary>Whether the node must prove its network key on every connection.</summary>
    internal bool IsPinned { get; init; }

    /// <summary>The client for the routes that transfer several slivers in one request.</summary>
    internal BundleClient Bundles { get; }

    internal NodeUploadHistory Uploads { get; }

    /// <summary>Gets the blob id and metadata as an unverified BCS-encoded BlobMetadataWithId.</summary>
    /// <exception cref="StorageNodeRefusedException">MetadataNotFound, ForbiddenBlob.</exception>
    public Task<PooledBytes> GetMetadataAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.DownloadAsync($"v1/blobs/{blob}/metadata", StorageNodeLimits.OtherBody, _options.RequestTimeout, cancellation);

    /// <summary>Stores a BCS-encoded BlobMetadata, without the id. The memory can be reused once the task completes.</summary>
    /// <exception cref="StorageNodeRefusedException">NotRegistered, InvalidMetadata, InvalidBlob, ….</exception>
    public Task<StoreOutcome> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> metadata, CancellationToken cancellation) =>
        _channel.PutBytesAsync($"v1/blobs/{blob}/metadata", metadata, _options.RequestTimeout, cancellation);

    /// <summary>Whether the node has the metadata.</summary>
    public Task<StoredStatus> GetMetadataStatusAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.GetJsonAsync($"v1/blobs/{blob}/metadata/status", _options.RequestTimeout, StoredStatusJson.Read, cancellation);

    /// <summary>Gets a sliver of a blob of unknown size, as an unverified BCS-encoded SliverData.</summary>
    /// <exception cref="StorageNodeRefusedException">SliverNotFound, ForbiddenBlob, IndexOutOfRange, ShardNotAssigned.</exception>
    public Task<PooledBytes> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation) =>
        _channel.DownloadAsync(
            SliverPath(blob, pair, axis), StorageNodeLimits.SliverBody(_parameters), _options.TransferTimeout, cancellation);

    /// <summary>Gets a sliver of a blob of <paramref name="blobSize"/> unencoded bytes, as an unverified BCS-encoded SliverData.</summary>
    /// <exception cref="StorageNodeRefusedException">SliverNotFound, ForbiddenBlob, IndexOutOfRange, ShardNotAssigned.</exception>
    public Task<PooledBytes> GetSliverAsync(BlobId blob, SliverPairIndex pair, Axis axis, long blobSize, CancellationToken cancellation) =>
        _channel.DownloadAsync(
            SliverPath(blob, pair, axis), StorageNodeLimits.SliverBody(_parameters, axis, blobSize),
            _options.TransferTimeout, cancellation);

    /// <summary>Gets a sliver of a blob in any encoding, as an unverified BCS-encoded SliverData.</summary>
    internal Task<PooledBytes> GetSliverAsync(VerifiedBlobMetadata blob, SliverPairIndex pair, Axis axis, CancellationToken cancellation) =>
        _channel.DownloadAsync(
            SliverPath(blob.BlobId, pair, axis), blob.SliverLength(axis) + StorageNodeLimits.SliverOverhead,
            _options.TransferTimeout, cancellation);

    /// <summary>Stores a BCS-encoded SliverData. The memory can be reused once the task completes.</summary>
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

    /// <summary>Gets the node's signed confirmation that it holds all its slivers of the blob. The signature is not verified.</summary>
    /// <param name="persistence">Whether the blob is permanent, or which deletable blob object to confirm.</param>
    /// <param name="wait">How long the node may wait for the registration. Zero disables waiting.</param>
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

    /// <summary>Gets the node's signature for a ledger block that it has executed. The signature is not verified.</summary>
    /// <exception cref="StorageNodeRefusedException">Unavailable, if the node has not reached that height.</exception>
    public Task<SignedMessage> GetCheckpointSignatureAsync(ulong height, CancellationToken cancellation) =>
        _channel.GetJsonAsync(
            string.Create(CultureInfo.InvariantCulture, $"v1/checkpoints/{height}/signature"),
            _options.RequestTimeout, ReadConfirmation, cancellation);

    internal static SignedMessage ReadConfirmation(JsonElement data) =>
        SignedMessage.FromJson(data.Member("signed"));

    /// <summary>Gets the status of the blob in the node's view of the ledger.</summary>
    public Task<BlobStatus> GetBlobStatusAsync(BlobId blob, CancellationToken cancellation) =>
        _channel.GetJsonAsync($"v1/blobs/{blob}/status", _options.RequestTimeout, BlobStatusJson.Read, cancellation);

    /// <summary>Gets the node's health report.</summary>
    /// <param name="detailed">Whether to include the status of each shard.</param>
    public Task<NodeHealth> GetHealthAsync(bool detailed, CancellationToken cancellation) =>
        _channel.GetJsonAsync(
            detailed ? "v1/health?detailed=true" : "v1/health", _options.RequestTimeout, NodeHealthJson.Read, cancellation);

    /// <summary>Gets the time on the node's machine, to the second, or null if the response has no Date header.</summary>
    public Task<DateTimeOffset?> GetTimeAsync(CancellationToken cancellation) => _channel.SendAsync(
        HttpMethod.Get, "v1/health", content: null, _options.RequestTimeout,
        static (response, _) => Task.FromResult(response.Headers.Date), cancellation);

    /// <summary>Gets recovery symbols with their proofs, as an unverified BCS vector of GeneralRecoverySymbol.</summary>
    /// <param name="filter">Selects the symbols.</param>
    /// <param name="symbolSize">The blob's symbol size in bytes, which limits the size of the response.</param>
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

    /// <summary>
    /// Gets the node's symbols for systematic slivers, without proofs, as a BCS-encoded <see cref="DecodingSymbolListing"/>.
    /// </summary>
    /// <param name="axis">The axis of the slivers to recover.</param>
    /// <param name="targets">The slivers to recover.</param>
    /// <param name="symbolSize">The blob's symbol size in bytes, which limits the size of the response.</param>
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

    /// <summary>Sends a proof that the blob is inconsistent, and returns the node's signed attestation without verifying it.</summary>
    /// <exception cref="StorageNodeRefusedException">MetadataNotFound, InvalidProof.</exception>
    public Task<SignedMessage> PostInconsistencyProofAsync(BlobId blob, InconsistencyProof proof, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(proof);
        return PostInconsistencyEvidenceAsync(blob, proof.Axis, proof.ToBytes(), cancellation);
    }

    /// <summary>Sends an inconsistency proof for a full blob, or a member's claim about a column blob.</summary>
    internal Task<SignedMessage> PostInconsistencyEvidenceAsync(BlobId blob, Axis axis, byte[] evidence, CancellationToken cancellation)
    {
        string path = $"v1/blobs/{blob}/inconsistencyProof/{axis.WireName()}";
        return _channel.SendAsync(
            HttpMethod.Post, path, new UploadContent(evidence), _options.TransferTimeout,
            (response, token) => _channel.ReadJsonAsync(response, SignedMessage.FromJson, token), cancellation);
    }

    /// <summary>Fetches a shard's slivers from its current or previous owner.</summary>
    /// <param name="request">The signed <see cref="SyncShardRequest"/>.</param>
    /// <param name="sender">The key of the node that signed the request.</param>
    /// <param name="take">Receives each unverified sliver in blob id order, and must dispose it.</param>
    /// <returns>The number of slivers received. Continue after the last blob until the result is 0.</returns>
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
            // Skip validation, because the bare key has no scheme, and Base64 has characters that are invalid in a scheme.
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
        catch (ProtocolException exception)
        {
            throw new InvalidNodeAnswerException(Url, $"The slivers of the shard do not decode: {exception.Message}", exception);
        }
    }

    /// <summary>Gets the unverified answers of one of the node's shards in the current epoch's storage challenge.</summary>
    /// <exception cref="StorageNodeRefusedException">
    /// Unavailable while a round runs; SliverNotFound when the shard did not answer.
    /// </exception>
    public async Task<ShardAnswers> GetChallengeAnswersAsync(Epoch epoch, ShardIndex shard, CancellationToken cancellation)
    {
        string path = $"v1/challenges/{epoch}/answers/{shard}";
        int limit = _parameters.Shards * Bytes32.Length + CompactAnswer.MaxLength;
        using PooledBytes answers = await _channel.GetBytesAsync(path, limit, _options.TransferTimeout, cancellation).ConfigureAwait(false);
        try
        {
            return ShardAnswers.FromBytes(shard, _parameters.Shards, answers.Memory.Span);
        }
        catch (BcsException exception)
        {
            throw new InvalidNodeAnswerException(Url, $"The challenge answers are malformed: {exception.Message}");
        }
    }

    /// <summary>Gets the unverified values from which one of the node's shards computed its answer for another shard.</summary>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="shard">The node's shard.</param>
    /// <param name="length">The expected size of the values, in bytes.</param>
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
