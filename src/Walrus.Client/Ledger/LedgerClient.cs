using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Ledger;

/// <summary>
/// A client for a gateway's ledger API. Blocks, proofs and effects are transferred in the binary ledger format. Results are not verified;
/// use <see cref="LightClient.LightClient"/> for that.
/// </summary>
/// <param name="http">An HTTP client with the gateway as its base address. The caller disposes it.</param>
internal sealed class LedgerClient(HttpClient http)
{
    private const string InfoPath = "/v1/ledger/info";
    private const int MaxJsonBytes = 64 << 20;
    private const int MaxBcsBytes = 64 << 20;

    /// <summary>Gets the network's current state.</summary>
    /// <exception cref="LedgerApiException">The gateway is unreachable or rejected the request. Every method can throw this.</exception>
    public Task<LedgerInfo> GetInfoAsync(CancellationToken cancellation = default) =>
        GetJsonAsync(InfoPath, static json => ApiJson.Read<LedgerInfoBody>(json).ToInfo(), cancellation);

    /// <summary>Gets an account and one page of the objects that it owns.</summary>
    public Task<LedgerAccount> GetAccountAsync(
        Address address, ObjectId? after = null, int limit = 100, CancellationToken cancellation = default) =>
        GetJsonAsync(Path($"/v1/ledger/accounts/{address}?limit={limit}{(after is { } id ? $"&after={id}" : "")}"),
            static json => ApiJson.Read<AccountBody>(json).ToAccount(), cancellation);

    /// <summary>Gets an object by its id.</summary>
    public Task<LedgerObjectAnswer> GetObjectAsync(ObjectId id, CancellationToken cancellation = default) =>
        GetJsonAsync(
            $"/v1/ledger/objects/{id}",
            static json => new LedgerObjectAnswer(ObjectId.Parse(json.Text("id")), json.Text("type"), json.Clone()), cancellation);

    /// <summary>Gets a page of events, starting at a position and optionally filtered by kind.</summary>
    public Task<LedgerEventPage> GetEventsAsync(
        ulong from, int limit = 100, IReadOnlyCollection<string>? kinds = null, CancellationToken cancellation = default) =>
        GetJsonAsync(Path($"/v1/ledger/events?from={from}&limit={limit}{Kinds(kinds)}"), EventPageBody.Read, cancellation);

    /// <summary>Gets the block at a height.</summary>
    public Task<Block> GetBlockAsync(ulong height, CancellationToken cancellation = default) =>
        GetBcsAsync<Block>(Path($"/v1/ledger/blocks/{height}"), cancellation);

    /// <summary>Gets the network's genesis, as reported by the gateway.</summary>
    public Task<Genesis> GetGenesisAsync(CancellationToken cancellation = default) =>
        GetBcsAsync<Genesis>("/v1/ledger/genesis", cancellation);

    /// <summary>Gets the newest checkpoint. It is for the latest block if the committee signs that block in time.</summary>
    public Task<Checkpoint> GetCheckpointAsync(CancellationToken cancellation = default) =>
        GetBcsAsync<Checkpoint>("/v1/ledger/checkpoint", cancellation);

    /// <summary>Gets the hand-over of an epoch's committee.</summary>
    public Task<CommitteeHandover> GetHandoverAsync(Epoch epoch, CancellationToken cancellation = default) =>
        GetBcsAsync<CommitteeHandover>($"/v1/ledger/handovers/{epoch}", cancellation);

    /// <summary>
    /// Gets an availability proof for a height of at least <paramref name="minHeight"/>. It includes all hand-overs since
    /// <paramref name="fromEpoch"/>.
    /// </summary>
    public Task<AvailabilityProof> GetProofAsync(
        BlobId blob, Epoch fromEpoch, ulong minHeight = 0, CancellationToken cancellation = default) =>
        GetBcsAsync<AvailabilityProof>(Path($"/v1/ledger/proofs/blobs/{blob}?fromEpoch={fromEpoch}&minHeight={minHeight}"), cancellation);

    /// <summary>Submits a transaction. If the outcome is unknown, resend the same transaction; it is applied only once.</summary>
    public Task<TransactionEffects> SubmitAsync(SignedTransaction transaction, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return PostAsync<TransactionEffects>("/v1/ledger/transactions", transaction.ToBytes(), cancellation);
    }

    /// <summary>Simulates a transaction; nothing is applied.</summary>
    public Task<TransactionEffects> SimulateAsync(Transaction transaction, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return PostAsync<TransactionEffects>("/v1/ledger/simulate", transaction.Bytes.ToArray(), cancellation);
    }

    internal static string Kinds(IReadOnlyCollection<string>? kinds) =>
        kinds is { Count: > 0 } ? $"&kind={string.Join(',', kinds.Select(Uri.EscapeDataString))}" : "";

    internal static string Path(FormattableString path) => path.ToString(CultureInfo.InvariantCulture);

    /// <summary>Sends a request and returns a successful response, which the caller must dispose.</summary>
    internal async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            HttpResponseMessage answer =
                await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
            answer.RequestMessage ??= request;
            string? sign = FindSignOfOtherServer(answer);
            if (sign is null && answer.IsSuccessStatusCode)
                return answer;
            using (answer)
            {
                throw sign is null
                    ? await RefusalAsync(answer, cancellationToken).ConfigureAwait(false)
                    : new LedgerApiException(http.BaseAddress, sign);
            }
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellationToken))
        {
            throw new LedgerApiException(
                $"The ledger API at {http.BaseAddress} cannot be reached: {ConnectionFailure.Describe(ex)}", ex);
        }
    }

    /// <summary>
    /// Explains why a response cannot come from a gateway, or returns null if it can. A gateway's 404 has a JSON or plain-text body, and
    /// its ledger API never sends XML or HTML.
    /// </summary>
    internal static string? FindSignOfOtherServer(HttpResponseMessage answer)
    {
        bool asksForInfo = answer.RequestMessage?.RequestUri?.OriginalString.EndsWith(InfoPath, StringComparison.Ordinal) == true;
        return ((int)answer.StatusCode, answer.Content.Headers.ContentType?.MediaType) switch
        {
            ( < 500, "application/xml") => "it responds like an S3 server",
            (200 or 404, "text/html") => "it returns a web page",
            (404, var type) when type is null || asksForInfo => "it has no ledger API",
            _ => null,
        };
    }

    private async Task<LedgerApiException> RefusalAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        using PooledBytes? body =
            await BoundedBody.ReadAsync(answer.Content, StorageNodeLimits.OtherBody, http.Timeout, cancellationToken).ConfigureAwait(false);
        return new LedgerApiException(
            answer.StatusCode,
            body is not null && ErrorEnvelope.TryParse(body.Memory, (int)answer.StatusCode, out ErrorEnvelope? envelope) ? envelope : null);
    }

    internal async Task<T> GetJsonAsync<T>(string path, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(path, UriKind.Relative));
        return await AnswerAsync(request, MaxJsonBytes, body =>
        {
            using JsonDocument document = JsonDocument.Parse(body);
            return read(document.RootElement);
        }, cancellationToken).ConfigureAwait(false);
    }

    internal async Task<T> GetBcsAsync<T>(string path, CancellationToken cancellationToken) where T : IBcs<T>
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(path, UriKind.Relative));
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(WalrusJson.BcsMediaType));
        return await AnswerAsync(
            request, MaxBcsBytes, static body => BcsFormat.FromBytes<T>(body.Span), cancellationToken).ConfigureAwait(false);
    }

    internal async Task<T> PostAsync<T>(string path, byte[] bcs, CancellationToken cancellationToken) where T : IBcs<T>
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(path, UriKind.Relative)) { Content = new ByteArrayContent(bcs) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(WalrusJson.BcsMediaType);
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(WalrusJson.BcsMediaType));
        return await AnswerAsync(request, MaxBcsBytes, static body => BcsFormat.FromBytes<T>(body.Span), cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<T> AnswerAsync<T>(
        HttpRequestMessage request, int limit, Func<ReadOnlyMemory<byte>, T> read, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage answer = await SendAsync(request, cancellationToken).ConfigureAwait(false);
            using PooledBytes body = await BoundedBody.ReadAsync(
                answer.Content, limit, http.Timeout, cancellationToken).ConfigureAwait(false)
                ?? throw new LedgerApiException($"The ledger API's response exceeds {limit} bytes.");
            return read(body.Memory);
        }
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException or ProtocolException)
        {
            throw new LedgerApiException($"The ledger API's response is malformed: {ex.Message}", ex);
        }
        catch (IOException exception)
        {
            throw new LedgerApiException($"The ledger API's response was cut off: {exception.Message}", exception);
        }
    }
}
