using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Proofs;

namespace Walrus.Sdk;

/// <summary>
/// Sends requests to a gateway with the client's timeout and retry policy, and translates failures to one exception type.
/// </summary>
internal sealed class GatewayConnection(HttpClient http, WalrusClientOptions options)
{
    private const int MaxErrorBytes = 64 << 10;
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    public HttpClient Http => http;

    public WalrusClientOptions Options => options;

    public LedgerClient Ledger { get; } = new(http);

    public void Warn(string message) => (options.OnWarning ?? Console.Error.WriteLine)(message);

    public async Task<NetworkDetails> GetNetworkAsync(CancellationToken cancellationToken) =>
        await RequestAsync(Ledger.GetDetailsAsync, cancellationToken).ConfigureAwait(false) is { EpochDuration.Ticks: > 0 } network
            ? network
            : throw new WalrusException(WalrusError.VerificationFailed, "The gateway reports epochs of zero length.");

    public async Task<LedgerBlob> GetBlobAsync(ObjectId id, CancellationToken cancellationToken) =>
        await RequestAsync(limit => Ledger.GetBlobAsync(id, limit), cancellationToken).ConfigureAwait(false)
        ?? throw new WalrusException(WalrusError.NotFound, $"Object {id} is not a blob.");

    /// <summary>Gets a JSON record.</summary>
    public Task<T> GetAsync<T>(string path, CancellationToken cancellationToken) where T : class =>
        RequestAsync(limit => Ledger.GetJsonAsync(path, ApiJson.Read<T>, limit), cancellationToken);

    /// <summary>Gets the URL of a collection or a site.</summary>
    public async Task<Uri> GetOriginAsync(string id, CancellationToken cancellationToken)
    {
        OriginBody origin = await GetAsync<OriginBody>($"/v1/origins/{id}", cancellationToken).ConfigureAwait(false);
        if (!Uri.TryCreate(origin.Url, UriKind.Absolute, out Uri? url))
            throw new WalrusException(WalrusError.VerificationFailed, $"The gateway reports an invalid address for {id}.");

        // Behind a proxy that drops the Host header, a gateway treats every client as local.
        if (IsLocal(url) && http.BaseAddress is { Scheme: "http" or "https" } gateway && IsRemote(gateway))
            return new Uri(gateway, BlobId.TryParse(id, out _) ? $"/v1/collections/{id}/" : $"/v1/sites/{id}/");
        return url;

        static bool IsLocal(Uri address) => address.IsLoopback || address.Host.EndsWith(".localhost", StringComparison.Ordinal);

        // Service discovery may resolve a name without a dot to this machine.
        static bool IsRemote(Uri address) => !IsLocal(address) && address.Host.AsSpan().ContainsAny('.', ':');
    }

    /// <summary>Lists an account's objects of one kind: <c>collections</c> or <c>sites</c>.</summary>
    public IAsyncEnumerable<LedgerBlob> ListOwnedAsync(string kind, Address owner, CancellationToken cancellationToken) =>
        ListObjectsAsync($"/v1/{kind}?owner={owner}", cancellationToken);

    /// <summary>Reads every page of a list of blob objects.</summary>
    public async IAsyncEnumerable<LedgerBlob> ListObjectsAsync(
        string pathAndQuery, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (string? after = ""; after is not null;)
        {
            string path = $"{pathAndQuery}&limit=1000{after}";
            ObjectPageBody page = await GetAsync<ObjectPageBody>(path, cancellationToken).ConfigureAwait(false);
            foreach (BlobObjectBody item in page.Objects)
                yield return item.ToBlob();
            after = page.After is { } last ? $"&after={last}" : null;
        }
    }

    /// <summary>Runs an idempotent request with retries. The timeout applies to each attempt.</summary>
    public Task<T> RequestAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) => RetryAsync(
        async () =>
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(options.Timeout);
            return await request(limit.Token).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>Runs idempotent work with retries and no timeout. Waiting for a storage challenge does not count as an attempt.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        Backoff backoff = new(options.RetryDelay, MaxDelay, TimeProvider.System);
        HeldRead held = new(TimeProvider.System);
        for (int failures = 0; ;)
        {
            try
            {
                return await work().ConfigureAwait(false);
            }
            catch (Exception ex) when (Translate(ex) is { } known)
            {
                cancellationToken.ThrowIfCancellationRequested();
                bool mayWait = known.IsHeld && options.MaxAttempts > 1;
                if (mayWait && await held.TryWaitAsync(known.RetryAfter, cancellationToken).ConfigureAwait(false))
                    continue;
                if (!known.IsTransient || ++failures >= options.MaxAttempts)
                    throw known;
            }

            await backoff.PauseAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a request and returns the response without reading its body. Throws if the status is not a success.</summary>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer =
            await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        if (answer.IsSuccessStatusCode)
            return answer;
        using (answer)
        {
            await answer.Content.LoadIntoBufferAsync(MaxErrorBytes, cancellationToken).ConfigureAwait(false);
            byte[] body = await answer.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            string reason = ErrorEnvelope.TryParse(body, (int)answer.StatusCode, out ErrorEnvelope? envelope)
                ? $": {envelope.Message} ({envelope.Reason})"
                : "";
            if (envelope is null && answer.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
                await RequireGatewayAsync(cancellationToken).ConfigureAwait(false);
            throw new WalrusException(ErrorOf(answer.StatusCode), $"The gateway returned {(int)answer.StatusCode}{reason}.")
            {
                IsHeld = envelope?.Reason == HeldRead.Reason,
                IsBlocked = answer.StatusCode == HttpStatusCode.UnavailableForLegalReasons,
                LacksSlivers = envelope?.Reason == "BLOB_UNAVAILABLE",
                RetryAfter = answer.Headers.RetryAfter?.Delta,
            };
        }
    }

    /// <summary>Throws if the server is not a gateway, so that its 404 is not mistaken for a missing blob.</summary>
    private async Task RequireGatewayAsync(CancellationToken cancellationToken)
    {
        Task<LedgerInfo> probe = Ledger.GetInfoAsync(cancellationToken);
        await ((Task)probe).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (probe.Exception?.InnerException is LedgerApiException { Reason: LedgerApiException.NotAGateway } other)
            throw Translate(other)!;
    }

    /// <summary>Enumerates a listing from the ledger API and translates its exceptions.</summary>
    public static async IAsyncEnumerable<T> TranslateAsync<T>(IAsyncEnumerable<T> items)
    {
        await using var each = items.ConfigureAwait(false).GetAsyncEnumerator();
        while (true)
        {
            try
            {
                if (!await each.MoveNextAsync())
                    break;
            }
            catch (Exception ex) when (ex is LedgerApiException or InvalidManifestException)
            {
                throw Translate(ex)!;
            }

            yield return each.Current;
        }
    }

    /// <summary>Awaits an operation on a collection and translates its exceptions.</summary>
    public static async Task<T> TranslateAsync<T>(Task<T> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (Exception ex) when (ex is InvalidManifestException or CollectionTooLargeException)
        {
            throw Translate(ex)!;
        }
    }

    /// <summary>
    /// Converts a network failure to the public exception type. Returns null for other failures, such as an unreadable file.
    /// </summary>
    public static WalrusException? Translate(Exception failure) => failure switch
    {
        WalrusException known => known,
        OperationCanceledException => new(WalrusError.Unavailable, "The network did not respond in time.", failure),
        HttpRequestException => new(WalrusError.Unavailable, ConnectionFailure.Describe(failure), failure),
        BlobUnavailableException blob => new(WalrusError.Unavailable, blob.Message, blob)
        {
            IsHeld = HeldRead.Explains(blob),
            LacksSlivers = !HeldRead.Explains(blob),
            IsBlocked = !blob.Failures.IsEmpty
                && blob.Failures.All(static node => node is StorageNodeRefusedException { Reason: StorageNodeReason.ForbiddenBlob }),
        },
        _ => ErrorOf(failure) is { } error ? new(error, failure.Message, failure) : null,
    };

    private static WalrusError? ErrorOf(Exception failure) => failure switch
    {
        StoreRefusedException refused => ErrorOf(refused.Code),
        LedgerApiException { Code: { } code } => ErrorOf(code),
        LedgerApiException { InnerException: ProtocolException } => WalrusError.VerificationFailed,
        TransactionAbortedException or BlobRefusedException or VoucherRefusedException => WalrusError.Refused,
        CollectionTooLargeException or LockOutException => WalrusError.Refused,
        ReadTooDearException => WalrusError.PaymentRequired,
        Core.Quilts.InvalidQuiltException => WalrusError.NotFound,
        StaleProofException => WalrusError.StaleState,
        ProtocolException or JsonException => WalrusError.VerificationFailed,
        LedgerApiException or ReadPaymentException or StoreInterruptedException or HttpRequestException or SocketException =>
            WalrusError.Unavailable,
        InsufficientConfirmationsException or MemoryBudgetException => WalrusError.Unavailable,
        _ => null,
    };

    private static WalrusError ErrorOf(HttpStatusCode code) => (int)code switch
    {
        402 => WalrusError.PaymentRequired,
        404 => WalrusError.NotFound,
        408 or 429 or >= 500 => WalrusError.Unavailable,
        _ => WalrusError.Refused,
    };
}
