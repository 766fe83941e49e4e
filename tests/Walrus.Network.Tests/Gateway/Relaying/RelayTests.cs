using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Walrus.Core.Messages;
using Walrus.Gateway;
using Walrus.Gateway.Development;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Relaying;

/// <summary>Tests the relay, which uploads blobs that clients register and certify themselves (HTTP API 8).</summary>
[Collection(GatewayCollection.Name)]
public sealed class RelayTests(GatewayFixture fixture)
{
    private const string Nobody = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private HttpClient Http => fixture.Socket.Http;

    [Fact]
    public async Task The_relay_requires_no_tip()
    {
        using HttpResponseMessage answer = await Http.GetAsync(new Uri("/v1/tip-config", UriKind.Relative), Test);
        Assert.Equal((HttpStatusCode.OK, "application/json"), (answer.StatusCode, answer.Content.Headers.ContentType?.ToString()));
        Assert.Equal("\"no_tip\"", await answer.Content.ReadAsStringAsync(Test));
        using HttpResponseMessage head = await Http.SendAsync(new(HttpMethod.Head, new Uri("/v1/tip-config", UriKind.Relative)), Test);
        Assert.Equal((HttpStatusCode.OK, 8), (head.StatusCode, head.Content.Headers.ContentLength));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, null)]
    [InlineData(true, "application/octet-stream")]
    [InlineData(false, "application/x-www-form-urlencoded")]
    public async Task The_returned_certificate_can_certify_the_registered_blob(bool isDeletable, string? type)
    {
        TestPublisher owner = new(fixture.Network);
        RegisteredBlob blob = await RegisteredBlob.RegisterAsync(
            owner, GatewayFixture.Bytes(60 + (isDeletable ? 1 : 0) + (type is null ? 2 : 0), 9_000), isDeletable);
        using HttpResponseMessage answer = await RelayAsync(blob.Contents, $"{blob.Query}&encoding_type=RS2", type);
        string body = await answer.Content.ReadAsStringAsync(Test);
        Assert.True(answer.IsSuccessStatusCode, body);
        using JsonDocument json = JsonDocument.Parse(body);
        Assert.Equal(
            blob.Id.Bytes.ToArray(), json.RootElement.GetProperty("blob_id").EnumerateArray().Select(static item => item.GetByte()));
        JsonElement confirmed = json.RootElement.GetProperty("confirmation_certificate");
        Assert.Equal(["signers", "serialized_message", "signature"], confirmed.EnumerateObject().Select(static field => field.Name));
        Assert.All(confirmed.GetProperty("serialized_message").EnumerateArray(), static item => item.GetByte());
        Assert.Equal(96, confirmed.GetProperty("signature").GetBytesFromBase64().Length);
        await owner.SubmitAsync(new CertifyBlob(blob.Registered, confirmed.Deserialize<ConfirmationCertificate>()!.ForLedger(members: 10)));
        Assert.Equal(blob.Contents, await fixture.Network.Client.ReadAsync(blob.Id));
    }

    [Theory]
    [InlineData("", "query parameter 'blob_id' is missing")]
    [InlineData("blob_id=me", "query parameter 'blob_id' must be a blob id, not 'me'")]
    [InlineData($"blob_id={Nobody}&tip=1", "unknown query parameter 'tip'")]
    [InlineData($"blob_id={Nobody}&blob_id={Nobody}", "query parameter 'blob_id' is given more than once")]
    [InlineData($"blob_id={Nobody}&deletable_blob_object=me", "query parameter 'deletable_blob_object' must be an object id, not 'me'")]
    [InlineData($"blob_id={Nobody}&encoding_type=RedStuff", "encoding_type 'RedStuff' is not supported; it must be RS2")]
    [InlineData($"blob_id={Nobody}&tx_id=0", "query parameter 'tx_id' must be a transaction digest, not '0'")]
    [InlineData($"blob_id={Nobody}&nonce=AAAA", "query parameter 'nonce' must be 32 bytes in URL-safe base64, not 'AAAA'")]
    public async Task A_malformed_query_returns_400_in_plain_text(string query, string reason) =>
        Assert.Equal(reason, await AssertTextAsync([1], query, HttpStatusCode.BadRequest));

    [Fact]
    public async Task An_optional_tip_proof_is_accepted()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(66, 500), isDeletable: true);
        using HttpResponseMessage answer = await RelayAsync(blob.Contents, $"{blob.Query}&tx_id={new string('1', 32)}&nonce={Nobody}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    [Fact]
    public async Task A_body_that_does_not_match_the_blob_id_returns_400()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(67, 500), isDeletable: true);
        string said = await AssertTextAsync(GatewayFixture.Bytes(68, 500), blob.Query, HttpStatusCode.BadRequest);
        Assert.Matches($"^the body is blob .{{43}}, not {blob.Id}$", said);
    }

    [Fact]
    public async Task A_body_over_the_limit_returns_413()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(69, 500), isDeletable: true);
        await using SocketGateway small =
            await SocketGateway.StartAsync(fixture.Network, static options => options with { MaxBodySize = 499 });
        string said = await AssertTextAsync(blob.Contents, blob.Query, HttpStatusCode.RequestEntityTooLarge, small.Http);
        Assert.StartsWith("the body exceeds the limit of 499 bytes", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_blob_that_is_not_registered_as_claimed_returns_500_with_the_documented_message()
    {
        RegisteredBlob deletable =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(70, 500), isDeletable: true);
        RegisteredBlob permanent =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(71, 500), isDeletable: false);
        string asPermanent = "is not registered as permanent; name the object of a deletable one in deletable_blob_object";
        (string Query, string Reason)[] refused =
        [
            ($"blob_id={Nobody}", $"blob {Nobody} {asPermanent}"),
            ($"blob_id={deletable.Id}", $"blob {deletable.Id} {asPermanent}"),
            ($"blob_id={permanent.Id}&deletable_blob_object={permanent.Registered}",
                $"blob {permanent.Id} is not registered as the deletable object {permanent.Registered}"),
            ($"blob_id={permanent.Id}&deletable_blob_object={deletable.Registered}",
                $"blob {permanent.Id} is not registered as the deletable object {deletable.Registered}"),
        ];
        foreach ((string query, string reason) in refused)
            Assert.Equal(
                $"internal client error: {reason}", await AssertTextAsync(deletable.Contents, query, HttpStatusCode.InternalServerError));
    }

    [Fact]
    public async Task An_unregistered_blob_is_rejected_before_its_body_is_sent()
    {
        using TcpClient client = new();
        await client.ConnectAsync(Http.BaseAddress!.Host, Http.BaseAddress.Port, Test);
        string head = $"POST /v1/blob-upload-relay?blob_id={Nobody} HTTP/1.1\r\nHost: relay\r\nContent-Length: 1000000\r\n\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head), Test);
        using StreamReader answer = new(client.GetStream(), Encoding.ASCII);
        Assert.Equal("HTTP/1.1 500 Internal Server Error", await answer.ReadLineAsync(Test));
    }

    [Fact]
    public async Task Too_few_confirmations_return_500_and_list_the_failed_nodes()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(73, 500), isDeletable: true);
        WalrusTestNode[] full = [.. fixture.Network.Nodes.Take(4)];
        foreach (WalrusTestNode node in full)
            await node.InjectAsync(new NodeFault(NodeFaultKind.RefuseWrites));
        try
        {
            string said = await AssertTextAsync(blob.Contents, blob.Query, HttpStatusCode.InternalServerError);
            Assert.Matches(
                $"^internal client error: Nodes with [0-6] of 10 shards confirmed blob {blob.Id}, which is not a quorum. Missing: ", said);
            Assert.All(full, node => Assert.Contains($"{node.Name} (", said, StringComparison.Ordinal));
        }
        finally
        {
            foreach (WalrusTestNode node in full)
                await node.InjectAsync(new NodeFault(NodeFaultKind.None));
        }
    }

    [Fact]
    [Suite(Suite.Epochs)]
    public async Task The_relay_does_not_wait_for_nodes_that_refuse_connections()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(74, 500), isDeletable: true);
        WalrusTestNode[] stopped = [.. fixture.Network.Nodes.Take(3)];
        await Task.WhenAll(stopped.Select(static node => node.StopAsync()));
        try
        {
            // This timeout is shorter than any wait for a node.
            using HttpResponseMessage answer = await RelayAsync(blob.Contents, blob.Query).WaitAsync(TimeSpan.FromSeconds(9), Test);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        }
        finally
        {
            await Task.WhenAll(stopped.Select(static node => node.StartAsync()));
        }
    }

    [Fact]
    public async Task Uploads_over_the_concurrency_limit_return_429()
    {
        RegisteredBlob blob =
            await RegisteredBlob.RegisterAsync(new TestPublisher(fixture.Network), GatewayFixture.Bytes(72, 500), isDeletable: true);
        await using SocketGateway full =
            await SocketGateway.StartAsync(fixture.Network, static options => options with { Limits = new GatewayLimits { Uploads = 0 } });
        await AssertTextAsync(blob.Contents, blob.Query, HttpStatusCode.TooManyRequests, full.Http);
    }

    private async Task<string> AssertTextAsync(byte[] bytes, string query, HttpStatusCode code, HttpClient? http = null)
    {
        using HttpResponseMessage answer = await RelayAsync(bytes, query, http: http);
        Assert.Equal((code, "text/plain; charset=utf-8"), (answer.StatusCode, answer.Content.Headers.ContentType?.ToString()));
        return await answer.Content.ReadAsStringAsync(Test);
    }

    private Task<HttpResponseMessage> RelayAsync(byte[] bytes, string query, string? type = null, HttpClient? http = null)
    {
        ByteArrayContent body = new(bytes);
        body.Headers.ContentType = type is null ? null : new MediaTypeHeaderValue(type);
        return (http ?? Http).PostAsync(new Uri($"/v1/blob-upload-relay?{query}", UriKind.Relative), body, Test);
    }
}
