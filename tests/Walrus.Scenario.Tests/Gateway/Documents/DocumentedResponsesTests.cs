using System.Net;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Gateway;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Documents;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Documents;

/// <summary>Calls every documented operation on a running network, and triggers every response that a client can cause.</summary>
public sealed partial class DocumentedResponsesTests(GatewayFixture fixture) : IClassFixture<GatewayFixture>
{
    private const int SmallBody = 200;
    private static readonly string UnknownId = new('A', 43);
    private static readonly string UnknownObject = $"0x{new string('9', 64)}";

    // These responses depend on the state of the network or the ledger, not on the request.
    private static readonly string[] OfTheNetwork =
    [
        "getCheckpoint 404", "headCheckpoint 404", "getEvents 404", "headEvents 404",
        "storeBlob 403", "storeQuilt 403", "appendToUpload 403",
        "getBlocks 404", "headBlocks 404", "getConsensus 200", "headConsensus 200",
        "getSnapshot 200", "headSnapshot 200", "getSnapshotCertificate 200", "headSnapshotCertificate 200",
    ];

    private ContractClient _client = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_response_matches_the_OpenAPI_document()
    {
        await using GatewayHost gateway =
            new(fixture.Network.Services(0), new SocketGatewayListener(new IPEndPoint(IPAddress.Loopback, 0)));
        await gateway.StartAsync(Test);
        using SocketsHttpHandler sockets = new() { AllowAutoRedirect = false };
        using HttpClient http = new(sockets) { BaseAddress = new Uri(gateway.Application.Urls.Single()) };
        ApiContract contract = new(JsonNode.Parse(await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative), Test))!);
        _client = new ContractClient(http, contract);
        await using SocketGateway small = await SocketGateway.StartAsync(
            fixture.Network,
            static options => options with { MaxBodySize = SmallBody, Reading = options.Reading with { MaxBlobSize = 10 } });
        StoredBlob blob = await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(1, 1000), epochs: 20);
        StoredQuilt quilt = await StoredQuilt.StoreAsync(
            fixture.Http, [("a.txt", [1, 2, 3])], """[{"identifier":"a.txt","tags":{"k":"v"}}]""", "?epochs=20");
        string[] reads = Reads($"{blob.BlobId}", $"{blob.Object}", quilt.Id, quilt.Patches["a.txt"]);

        await ReadAsync(reads, _client.Of(small.Http));
        await ReadMetadataAsync($"/v1/blobs/{blob.BlobId}/metadata", _client.Of(small.Http));
        string[] files = await ReadCollectionsAsync(_client.Of(small.Http));
        await ConcatAsync($"{blob.BlobId}", _client.Of(small.Http));
        await ProveForContractsAsync();
        await StoreAsync(_client.Of(small.Http));
        await StoreWithTokensAsync();
        await ResumeAsync(_client.Of(small.Http));
        await RelayAsync(blob, _client.Of(small.Http));
        await StoreWithoutPlacesAsync(blob);
        await ReadWithoutNodesAsync(reads);
        await EndEpochAsync();
        await ReadLedgerAsync(blob);
        await SubmitAsync();
        await AskKeeperAsync();
        await PayAsync([.. reads, .. files], $"{blob.BlobId}");
        await _client.ReadAsync(200, "/v1/tip-config");
        await _client.ReadAsync(200, "/v1/api");
        await _client.ReadAsync(200, "/status");

        IEnumerable<string> unseen = contract.Unseen.Except(OfTheNetwork).Where(static answer => !IsOfTheService(answer))
            .Select(static answer => $"{answer}: no request here gets this answer");
        string[] faults = [.. contract.Found, .. unseen];
        Assert.True(faults.Length == 0, string.Join("\n\n", faults));
    }

    /// <summary>Matches the responses for timeouts, overload, blocked blobs, unavailable nodes and internal errors.</summary>
    private static bool IsOfTheService(string answer) => answer.Split(' ')[1] is "408" or "429" or "451" or "500" or "503" or "504";

    private static string[] Reads(string blob, string blobObject, string quilt, string patch) =>
    [
        $"/v1/blobs/{blob}",
        $"/v1/blobs/by-object-id/{blobObject}",
        $"/v1/blobs/{blob}/byte-range?start=0&length=3",
        $"/v1/blobs/by-quilt-patch-id/{patch}",
        $"/v1/blobs/by-quilt-id/{quilt}/a.txt",
        $"/v1/quilts/{quilt}/patches",
        $"/v1alpha/blobs/{blob}/stream",
        $"/v1alpha/blobs/concat?ids={blob}",
    ];

    private async Task ReadAsync(string[] reads, ContractClient small)
    {
        foreach (string path in reads)
        {
            await _client.ReadAsync(200, path);
            await _client.ReadAsync(304, path, ("If-None-Match", "*"));
            await small.ReadAsync(403, path);
            await _client.ReadAsync(412, path, ("If-Match", "another"));
        }

        foreach (string path in reads[..2])
            await _client.ReadAsync(400, $"{path}?strict_consistency_check=true&skip_consistency_check=true");
        foreach (string path in (string[])[.. reads[..2], .. reads[3..5]])
        {
            await _client.ReadAsync(206, path, ("Range", "bytes=0-1"));
            await _client.ReadAsync(416, path, ("Range", "bytes=1000-"));
        }

        foreach (string path in Reads(UnknownId, UnknownObject, UnknownId, $"{UnknownId}BAQACAA"))
            await _client.ReadAsync(404, path);
        foreach (string path in Reads("nonsense", "nonsense", "nonsense", "nonsense"))
            await _client.ReadAsync(400, path);
    }

    private async Task ReadMetadataAsync(string path, ContractClient small)
    {
        await small.ReadAsync(200, path);
        await _client.ReadAsync(304, path, ("If-None-Match", "*"));
        await _client.ReadAsync(412, path, ("If-Match", "another"));
        await _client.ReadAsync(404, $"/v1/blobs/{UnknownId}/metadata");
        await _client.ReadAsync(400, "/v1/blobs/nonsense/metadata");
    }

    /// <summary>Returns the paths of a file in a collection and in a site.</summary>
    private async Task<string[]> ReadCollectionsAsync(ContractClient small)
    {
        using WalrusAccount account = await fixture.Network.CreateAccountAsync();
        using WalrusClient walrus = fixture.Network.CreateClient(new() { Account = account });
        CollectionFile file = CollectionFile.FromBytes("d/a.txt", [1, 2, 3]);
        BlobId id = (await walrus.Collections.PublishAsync([file], new() { KeepFor = TimeSpan.FromDays(9) })).Id;
        string[] folders = [$"/v1/collections/{id}/d", $"/v1/sites/{(await walrus.Sites.CreateAsync(id)).Id}/d"];
        foreach (string folder in folders)
        {
            await _client.ReadAsync(200, $"{folder}/a.txt");
            await _client.ReadAsync(206, $"{folder}/a.txt", ("Range", "bytes=0-1"));
            await _client.ReadAsync(416, $"{folder}/a.txt", ("Range", "bytes=9-"));
            await _client.ReadAsync(304, $"{folder}/a.txt", ("If-None-Match", "*"));
            await _client.ReadAsync(412, $"{folder}/a.txt", ("If-Match", "another"));
            await _client.ReadAsync(302, folder);
            await _client.ReadAsync(404, $"{folder}/b.txt");
            await _client.ReadAsync(400, $"/v1/{folder.Split('/')[2]}/nonsense/a.txt");
            await small.ReadAsync(403, $"{folder}/a.txt");
        }

        foreach (string path in (string[])["/v1/collections", "/v1/sites", $"/v1/origins/{id}", $"/v1/holdings?blobs={id},{UnknownId}"])
        {
            await _client.ReadAsync(200, path);
            await _client.ReadAsync(400, WithNonsense(path));
        }

        await ListBlockedAsync(id, small);
        return [.. folders.Select(static folder => $"{folder}/a.txt")];
    }

    private async Task ListBlockedAsync(BlobId collection, ContractClient small)
    {
        using TemporaryFolder folder = new();
        string list = Path.Combine(folder.Path, "blocked"), path = $"/v1/blocked-collections/{collection}";
        await File.WriteAllTextAsync(list, $"{collection}", Test);
        await using SocketGateway blocking = await SocketGateway.StartAsync(
            fixture.Network, options => options with { Reading = options.Reading with { Blocklist = list } });
        await _client.Of(blocking.Http).ReadAsync(200, path);
        await _client.ReadAsync(404, path);
        await _client.ReadAsync(400, "/v1/blocked-collections/nonsense");
        await small.ReadAsync(403, path);
    }

    private async Task ProveForContractsAsync()
    {
        StoredBlob blob = await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(43, 1000), epochs: 20, permanent: true);
        foreach ((int status, string id) in ((int, string)[])[(200, $"{blob.BlobId}"), (404, UnknownId), (400, "nonsense")])
        {
            await _client.ReadAsync(status, $"/v1/evm/proofs?blobs={id}&for={id}");
            await _client.SendAsync(status, HttpMethod.Post, "/v1/evm/proofs", ContractClient.Json($$"""{"blobs":["{{id}}"]}"""));
            await _client.ReadAsync(status, $"/v1/evm/bytes/{id}?offset=1&length=2");
        }
    }

    private async Task ConcatAsync(string blob, ContractClient small)
    {
        const string Path = "/v1alpha/blobs/concat";
        (int Status, HttpContent Body)[] calls =
        [
            (200, ContractClient.Json($$"""{"ids":["{{blob}}"]}""")),
            (400, ContractClient.Json("""{"ids":[]}""")),
            (400, ContractClient.Json("""{"ids":["me"]}""")),
            (404, ContractClient.Json($$"""{"ids":["{{UnknownId}}"]}""")),
            (413, ContractClient.Json($$"""{"ids":["{{new string('A', 1 << 20)}}"]}""")),
            (415, ContractClient.Body([1])),
            (422, ContractClient.Json("""{"ids":7}""")),
        ];
        foreach ((int status, HttpContent body) in calls)
            await _client.SendAsync(status, HttpMethod.Post, Path, body);
        await small.SendAsync(403, HttpMethod.Post, Path, ContractClient.Json($$"""{"ids":["{{blob}}"]}"""));
    }

    private async Task ReadWithoutNodesAsync(string[] reads)
    {
        WalrusTestNode[] away = [.. fixture.Network.Nodes.Take(8)];
        foreach (WalrusTestNode node in away)
            await node.StopAsync();
        try
        {
            foreach (string path in reads)
                await _client.ReadAsync(path.EndsWith("/stream", StringComparison.Ordinal) ? 500 : 503, path);
        }
        finally
        {
            foreach (WalrusTestNode node in away)
                await node.StartAsync();
        }
    }

    private static string WithNonsense(string path) => $"{path}{(path.Contains('?') ? '&' : '?')}minHeight=nonsense";
}
