using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Gateway.LedgerApi;
using Walrus.Gateway.Websites;
using Walrus.Ledger;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Collections;

/// <summary>Reports which collections and sites exist, where they are served, and who owns their blobs (collections 5).</summary>
internal sealed class HoldingEndpoints(
    LedgerReplica replica, NetworkClock clock, GatewaySettings settings, UnreadableBlobs probe, ProbeBudget budget)
{
    private const uint DefaultLimit = 100;
    private const int MaxOwned = 16;

    private readonly LedgerReads _reads = new(replica, clock);

    public void Map(IEndpointRouteBuilder routes)
    {
        _reads.Map(routes, "/v1/collections", ListCollectionsAsync);
        _reads.Map(routes, "/v1/sites", ListSitesAsync);
        _reads.Map(routes, "/v1/origins/{id}", (http, _) => FindOriginAsync(http));
        _reads.Map(routes, "/v1/holdings", FindHoldingsAsync);
    }

    private static HoldingBody ToBody(Holding holding, Keeping keeping) => new(
        holding.Blob, holding.End?.Value, holding.PermanentEnd?.Value,
        [
            .. holding.Owned.OrderByDescending(static copy => copy.End).Take(MaxOwned).Select(static copy =>
                new OwnedCopyBody(copy.Id, copy.End.Value, copy.Deletable, copy.Attributes?.Find(PublishedObjects.TypeAttribute))),
        ],
        holding.Kept is { } kept ? new(kept.Id, kept.Blob.Size, kept.Blob.End.Value, kept.Funds, keeping.FundedUntil(kept).Value) : null);

    private static BlobId[] ParseBlobs(string? list)
    {
        string[] ids = list?.Split(',') ?? [];
        return ids.Length is >= 1 and <= HoldingsBody.MaxBlobs && ids.All(static id => BlobId.TryParse(id, out _))
            ? Array.ConvertAll(ids, BlobId.Parse)
            : throw RefusalException.Malformed($"query parameter 'blobs' must list 1 to {HoldingsBody.MaxBlobs} blob ids");
    }

    private Task ListCollectionsAsync(HttpContext http, QueryReader query)
    {
        Address? owner = query.Address("owner");
        if (query.Address("keptBy") is not { } account)
            return ListAsync(http, query, (published, after) => published.Collections.List(owner, after));
        return owner is null
            ? ListAsync(http, query, (published, after) => published.CollectionsKeptBy(account, after))
            : throw RefusalException.Malformed("use either 'owner' or 'keptBy': a kept collection has no owner");
    }

    private Task ListSitesAsync(HttpContext http, QueryReader query)
    {
        Address? owner = query.Address("owner");
        return ListAsync(http, query, (published, after) => published.Sites.List(owner, after));
    }

    /// <summary>
    /// Lists objects after catching up with the ledger. A stale list is dangerous, because clients delete data that is not listed.
    /// </summary>
    private async Task ListAsync(HttpContext http, QueryReader query, Func<PublishedObjects, ObjectId?, IEnumerable<ObjectId>> list)
    {
        ObjectId? after = query.Text("after") is not { } text ? null
            : ObjectId.TryParse(text, out ObjectId id) ? id : throw RefusalException.Malformed("'after' must be an object id");
        int limit = query.Limit(DefaultLimit);
        await replica.RequireCaughtUpAsync(http.RequestAborted);
        await _reads.TryAnswerAsync(http, machine =>
        {
            ObjectId[] page = [.. list(machine.Published, after).Take(limit + 1)];
            IEnumerable<BlobObject> objects = page.Take(limit).Select(machine.FindBlobObject).OfType<BlobObject>();
            return new ObjectPageBody([.. objects.Select(LedgerJson.Of)], page.Length > limit ? page[limit - 1] : null);
        });
    }

    private Task<bool> FindOriginAsync(HttpContext http)
    {
        string text = (string)http.Request.RouteValues["id"]!;
        Bytes32 id = SiteHosts.ParseId(text) ?? throw RefusalException.Malformed("the path does not hold the id of a collection or a site");
        string below = BlobId.TryParse(text, out _) ? $"collections/{text}" : $"sites/{new ObjectId(id)}";
        Uri? gateway = settings.Sites.GatewayUrl;
        if (gateway is null && !Uri.TryCreate($"{http.Request.Scheme}://{http.Request.Host}", UriKind.Absolute, out gateway))
            throw RefusalException.Malformed("the request needs a Host header");
        OriginBody origin = new(settings.Sites.FindUrl(gateway, id) ?? $"{gateway.AbsoluteUri.TrimEnd('/')}/v1/{below}/");
        return _reads.TryAnswerAsync(http, _ => origin);
    }

    private async Task FindHoldingsAsync(HttpContext http, QueryReader query)
    {
        BlobId[] blobs = ParseBlobs(query.Text("blobs"));
        Address? owner = query.Address("owner");
        bool probes = query.Flag("probe") ?? false;
        await replica.RequireCaughtUpAsync(http.RequestAborted);
        bool mayProbe = probes && await budget.TryPayAsync(http.Connection.RemoteIpAddress, blobs.Length, http.RequestAborted);
        HashSet<BlobId> unreadable = mayProbe ? await probe.FindAsync(blobs, http.RequestAborted) : [];
        await _reads.TryAnswerAsync(http, machine =>
        {
            var keeping = Keeping.Of(machine);
            // Look up each blob only once, even if the query repeats it, because a blob can have many copies.
            Dictionary<BlobId, HoldingBody> found = blobs.Distinct().ToDictionary(static blob => blob, Describe);
            HoldingBody[] holdings = Array.ConvertAll(blobs, blob => found[blob]);
            return new HoldingsBody(machine.Epoch.Value, keeping.RenewalFee, holdings, machine.IsPriceSpike ? true : null)
            {
                MaxBodySize = (ulong?)settings.MaxBodySize,
                MaxBlobSize = (ulong?)settings.Reading.MaxBlobSize,
                CompactPacks = machine.IsActive(Feature.CompactBlobs) ? true : null,
                BalancedPacks = machine.IsActive(Feature.BalancedBlobs) ? true : null,
                Probed = probes && !mayProbe ? false : null,
            };

            HoldingBody Describe(BlobId blob) => ToBody(machine.FindHolding(blob, owner), keeping) with
            {
                SharedEndEpoch = machine.FindSharedCopy(blob)?.Blob.End.Value,
                EncodingType = machine.HasColumns(blob) ? machine.EncodingOf(blob).ToString() : null,
                Unreadable = unreadable.Contains(blob) ? true : null,
            };
        });
    }
}
