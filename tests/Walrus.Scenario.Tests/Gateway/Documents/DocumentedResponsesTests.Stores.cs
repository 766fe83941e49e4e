using System.Security.Cryptography;
using System.Text;
using Walrus.Gateway;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Authentication;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Scenario.Tests.Gateway.Documents;

public sealed partial class DocumentedResponsesTests
{
    private const string RelayPath = "/v1/blob-upload-relay";

    private async Task StoreAsync(ContractClient small)
    {
        // A repeated upload finds the existing copy, which is identified by its event or, with reuse_resources, by its object.
        foreach (string query in
            (string[])["", "?share=true", "?batch=true", "?permanent=true", "?permanent=true", "?permanent=true&reuse_resources=true"])
            await _client.SendAsync(200, HttpMethod.Put, $"/v1/blobs{query}", ContractClient.Body([1, 2, 3]));
        await _client.SendAsync(200, HttpMethod.Put, "/v1/quilts", Form(1));
        await small.SendAsync(413, HttpMethod.Put, "/v1/blobs", ContractClient.Body(new byte[SmallBody + 1]));
        await small.SendAsync(413, HttpMethod.Put, "/v1/quilts", Form(SmallBody));
        foreach (string query in (string[])["?nonsense=1", "?permanent=true&deletable=true"])
        {
            await _client.SendAsync(400, HttpMethod.Put, $"/v1/blobs{query}", ContractClient.Body([1]));
            await _client.SendAsync(400, HttpMethod.Put, $"/v1/quilts{query}", Form(1));
        }
    }

    private async Task StoreWithTokensAsync()
    {
        await using SocketGateway guarded = await SocketGateway.StartAsync(
            fixture.Network,
            static options => options with { Tokens = new TokenOptions { Key = TokenKey.Parse(TokenAlgorithm.HS256, "key") } });
        foreach ((int status, string key, long expiry) in ((int, string, long)[])[(401, "other", 9_000_000_000), (504, "key", 1)])
        {
            string token =
                TestToken.Create($$"""{"jti":"1","exp":{{expiry}}}""", bytes => HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), bytes));
            await _client.Of(guarded.Http)
                .SendAsync(status, HttpMethod.Put, "/v1/blobs", ContractClient.Body([1]), ("Authorization", $"Bearer {token}"));
            await _client.Of(guarded.Http).SendAsync(status, HttpMethod.Put, "/v1/quilts", Form(1), ("Authorization", $"Bearer {token}"));
        }
    }

    private async Task ResumeAsync(ContractClient small)
    {
        string upload = await BeginAsync(_client, 5);
        await AppendAsync(_client, 204, upload, 3, offset: 0, isLast: false);
        await AppendAsync(_client, 409, upload, 1, offset: 1, isLast: false);
        await AppendAsync(_client, 400, upload, 1, offset: 3, isLast: true);
        await _client.SendAsync(400, HttpMethod.Patch, upload, ContractClient.Body([1], "application/partial-upload"));
        await _client.SendAsync(415, HttpMethod.Patch, upload, ContractClient.Body([1]));
        await _client.ReadAsync(204, upload);
        await _client.SendAsync(200, HttpMethod.Options, "/v1/blobs", null);
        await AppendAsync(_client, 200, upload, 2, offset: 3, isLast: true);
        await AppendAsync(small, 413, await BeginAsync(small, null), SmallBody + 1, offset: 0, isLast: false);

        string cancelled = await BeginAsync(_client, null);
        await _client.SendAsync(204, HttpMethod.Delete, cancelled, null);
        await _client.SendAsync(404, HttpMethod.Delete, cancelled, null);
        await _client.ReadAsync(404, cancelled);
        await AppendAsync(_client, 404, cancelled, 1, offset: 0, isLast: false);
    }

    private static async Task<string> BeginAsync(ContractClient client, int? length)
    {
        (string, string)[] headers = length is null
            ? [("Upload-Complete", "?0")]
            : [("Upload-Complete", "?0"), ("Upload-Length", $"{length}")];
        return (await client.SendAsync(201, HttpMethod.Put, "/v1/blobs", ContractClient.Body([]), headers)) ?? "/v1/uploads/none";
    }

    private static async Task AppendAsync(ContractClient client, int status, string upload, int length, int offset, bool isLast) =>
        await client.SendAsync(
            status, HttpMethod.Patch, upload, ContractClient.Body(new byte[length], "application/partial-upload"),
            ("Upload-Offset", $"{offset}"), ("Upload-Complete", isLast ? "?1" : "?0"));

    private async Task RelayAsync(StoredBlob blob, ContractClient small)
    {
        await _client.SendAsync(200, HttpMethod.Post, Relay(blob), ContractClient.Body(GatewayFixture.Bytes(1, 1000)));
        await _client.SendAsync(400, HttpMethod.Post, RelayPath, ContractClient.Body([1]));
        await small.SendAsync(413, HttpMethod.Post, Relay(blob), ContractClient.Body(new byte[SmallBody + 1]));
        await _client.SendAsync(500, HttpMethod.Post, $"{RelayPath}?blob_id={UnknownId}", ContractClient.Body([1]));
    }

    private static string Relay(StoredBlob blob) => $"{RelayPath}?blob_id={blob.BlobId}&deletable_blob_object={blob.Object}";

    private async Task StoreWithoutPlacesAsync(StoredBlob blob)
    {
        string upload = await BeginAsync(_client, null);
        await using SocketGateway full =
            await SocketGateway.StartAsync(fixture.Network, static options => options with { Limits = new GatewayLimits { Uploads = 0 } });
        ContractClient client = _client.Of(full.Http);
        await client.SendAsync(429, HttpMethod.Put, "/v1/blobs", ContractClient.Body([1]));
        await client.SendAsync(429, HttpMethod.Put, "/v1/quilts", Form(1));
        await client.SendAsync(429, HttpMethod.Post, Relay(blob), ContractClient.Body([1]));
        await AppendAsync(client, 429, upload, 1, offset: 0, isLast: false);
    }

    private static HttpContent Form(int length) => StoredQuilt.Form([("a.txt", new byte[length])]);
}
