using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Collections;
using Walrus.Gateway.Http;
using Walrus.Gateway.LedgerApi;
using Walrus.Ledger.Evm;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Evm;

/// <summary><c>/v1/evm/proofs</c>: returns proofs that blobs are stored, encoded for a contract call (contracts 6).</summary>
internal sealed class EvmProofEndpoints(
    StorageProver prover, OpenCollections collections, ReadGuard guard, LedgerReplica replica, NetworkClock clock)
{
    private const string Route = "/v1/evm/proofs";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    // Requests are rate limited, because anyone can request a proof and every node must sign it.
    private readonly ClientBudget _eachClient = new(burst: 120, perSecond: 4, MaxWait, clock.Underlying);
    private readonly ClientBudget _allClients = new(burst: 300, perSecond: 10, MaxWait, clock.Underlying);

    public void Map(IEndpointRouteBuilder routes)
    {
        LedgerReads reads = new(replica, clock);
        reads.Map(routes, Route, GetAsync);
        routes.MapPost(Route, reads.Guard(PostAsync));
    }

    /// <summary>Parses a blob id. Hex is accepted too, because contracts use that form.</summary>
    private static BlobId ParseId(string text) => text.Trim() switch
    {
        var id when BlobId.TryParse(id, out BlobId blob) => blob,
        ['0', 'x', .. var digits] when Bytes32.TryParse(digits, out Bytes32 bytes) => new BlobId(bytes),
        var other => throw RefusalException.Malformed($"invalid blob id '{other[..Math.Min(other.Length, 80)]}'"),
    };

    private static RefusalException TooMany() =>
        Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many proof requests; try again later");

    private async Task GetAsync(HttpContext http, QueryReader query)
    {
        BlobId[]? blobs = (query.Text("blobs"), query.Text("collection")) switch
        {
            ({ } list, null) => [.. list.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(ParseId)],
            (null, { } collection) => await ListAsync(http, ParseId(collection)),
            _ => throw RefusalException.Malformed("give either the query parameter 'blobs' or 'collection'"),
        };
        if (blobs is not null)
            await ProveAsync(http, blobs, query.Text("for"));
    }

    private async Task PostAsync(HttpContext http)
    {
        using JsonDocument body = await JsonBody.ReadAsync(http.Request, http.RequestAborted);
        JsonBody.RequireMembers(body.RootElement, "blobs", "for");
        string? one = body.RootElement.TryGetProperty("for", out JsonElement id) && id.ValueKind != JsonValueKind.Null
            ? id.ValueKind == JsonValueKind.String ? id.GetString() : throw RefusalException.Malformed("'for' must be a blob id")
            : null;
        await ProveAsync(http, [.. JsonBody.Texts(body.RootElement, "blobs").Select(ParseId)], one);
    }

    /// <summary>
    /// Lists a collection's blobs under the usual read limits. Returns null if the read failed and an error response was sent.
    /// </summary>
    private async Task<BlobId[]?> ListAsync(HttpContext http, BlobId collection)
    {
        BlobId[]? blobs = null;
        await guard.Around(async (_, _) => blobs = [.. (await collections.OpenAsync(collection, http.RequestAborted)).Blobs])(http);
        return blobs;
    }

    private async Task ProveAsync(HttpContext http, BlobId[] blobs, string? one)
    {
        if (blobs.Length is 0 or > BlobTree.MaxBlobs)
            throw RefusalException.Malformed($"a proof covers 1 to {BlobTree.MaxBlobs} blobs, not {blobs.Length}");
        if (!await _eachClient.TryPayAsync(http.Connection.RemoteIpAddress, StatementEndpoint.CostOf(blobs.Length), http.RequestAborted))
            throw TooMany();

        BlobTree tree = new(blobs);
        BlobId? chosen = one is null ? null : ParseId(one);
        if (chosen is { } outsider && !tree.Contains(outsider))
            throw RefusalException.Malformed($"the blob {outsider} is not among those that the proof covers");
        Bytes32[] path = chosen is { } member ? [.. tree.PathOf(member)] : [];

        StorageProof proof = await SignAsync(tree, http.RequestAborted);
        (ulong height, ulong epochMs) = replica.Read(static machine => (machine.Head.Height, machine.Genesis.EpochDurationMs));
        LedgerReads.SetHeight(http, height);
        http.Response.Headers.CacheControl = "no-store";
        await http.RecordAsync(new EvmProofBody(
            EvmFormat.ToHex([.. proof.ToBytes(), .. EvmFormat.Words(path)]), $"0x{tree.Root}", proof.SafeDate(epochMs),
            proof.Statement.End.Value, tree.Blobs.Length, chosen is null ? null : [.. path.Select(static node => $"0x{node}")]));
    }

    private async Task<StorageProof> SignAsync(BlobTree tree, CancellationToken cancellationToken)
    {
        try
        {
            return await prover.ProveAsync(tree, AdmitAsync, cancellationToken);
        }
        catch (BlobNotPermanentException exception)
        {
            throw Refusals.Ledger(ErrorStatus.NotFound, "BLOB_NOT_PERMANENT", exception.Message);
        }
        catch (ProofUnavailableException exception)
        {
            throw Refusals.Ledger(ErrorStatus.Unavailable, "PROOF_UNAVAILABLE", exception.Message);
        }

        // Applies the overall rate limit. It ignores this request's cancellation, because other requests may share the proof.
        async Task AdmitAsync()
        {
            if (!await _allClients.TryPayAsync(client: null, StatementEndpoint.CostOf(tree.Blobs.Length), CancellationToken.None))
                throw TooMany();
        }
    }
}
