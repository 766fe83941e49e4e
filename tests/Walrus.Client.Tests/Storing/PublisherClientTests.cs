using System.Net;
using System.Net.Sockets;
using System.Text;
using Walrus.Client.Payments;
using Walrus.Client.Storing;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Tests.Storing;

public sealed class PublisherClientTests
{
    private static readonly string Blob = new('A', 43);
    private static readonly MemoryBlobSource Bytes = new("hello"u8.ToArray());

    [Fact]
    public async Task Store_sends_the_options_as_the_query_and_the_blob_as_the_body()
    {
        string? query = null, body = null;
        using StubHandler gateway = new(async (request, cancellation) =>
        {
            query = request.RequestUri!.Query;
            body = await request.Content!.ReadAsStringAsync(cancellation);
            return Json($$$"""{"newlyCreated":{"blobObject":{"id":"0x1","blobId":"{{{Blob}}}","storage":{"endEpoch":9}},"cost":7,"sharedBlobObject":"0x2"}}""");
        });
        Address owner = Address.Parse("0x5");
        StoreReceipt receipt = await Client(gateway).StoreAsync(Bytes, new StoreOrder(3) { Permanent = true, Force = true, Owner = owner });
        Assert.Equal($"?epochs=3&permanent=true&force=true&send_object_to={owner}", query);
        Assert.Equal("hello", body);
        Assert.Equal(
            (new Epoch(9), 7UL, ObjectId.Parse("0x1"), ObjectId.Parse("0x2")),
            (receipt.EndEpoch, receipt.Cost, receipt.Object!.Value, receipt.SharedObject!.Value));
    }

    [Fact]
    public async Task An_upload_defaults_to_one_week_and_only_the_upload_request_carries_the_token()
    {
        const string Info = """
            {"networkId":"0x1","epoch":3,"epochState":"ChangeDone","epochDurationMs":86400000,"nShards":7,"maxEpochsAhead":53,
            "prices":{"storagePricePerUnit":"1","writePricePerUnit":"1"},"head":{"height":1,"time":"2026-01-01T00:00:00Z"},"committee":{"members":[]}}
            """;
        List<string> requests = [];
        using StubHandler gateway = new((request, _) =>
        {
            requests.Add($"{request.Method} {request.RequestUri!.PathAndQuery} {request.Headers.Authorization}".TrimEnd());
            return Task.FromResult(
                Json(request.Method == HttpMethod.Get ? Info : $$$"""{"alreadyCertified":{"blobId":"{{{Blob}}}","endEpoch":11}}"""));
        });
        using HttpClient http = new(gateway, disposeHandler: false) { BaseAddress = new Uri("http://gateway.test") };
        Assert.Equal(new Epoch(11), (await new PublisherClient(http) { Token = "a.b.c" }.StoreAsync(Bytes)).EndEpoch);
        Assert.Equal(["GET /v1/ledger/info", "PUT /v1/blobs?epochs=8 Bearer a.b.c"], requests);
    }

    [Fact]
    public async Task Already_certified_blob_has_no_cost_and_no_new_object()
    {
        using StubHandler gateway =
            Answers(HttpStatusCode.OK, $$$"""{"alreadyCertified":{"blobId":"{{{Blob}}}","endEpoch":40,"object":"0x3"}}""");
        StoreReceipt receipt = await Client(gateway).StoreAsync(Bytes, new StoreOrder(1));
        Assert.Equal((null, 0UL, new Epoch(40)), (receipt.Object, receipt.Cost, receipt.EndEpoch));
    }

    [Theory]
    [InlineData(
        HttpStatusCode.OK, """{"error":{"blobId":null,"failurePhase":"encode","errorMsg":"cannot be encoded"}}""", "cannot be encoded")]
    [InlineData(
        HttpStatusCode.InternalServerError,
        """{"markedInvalid":{"blobId":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","event":{}}}""", "incorrectly encoded")]
    [InlineData(HttpStatusCode.RequestEntityTooLarge, "the body exceeds the limit", "the body exceeds the limit")]
    [InlineData(HttpStatusCode.BadGateway, "", "The gateway returned 502.")]
    [InlineData(HttpStatusCode.OK, "{}", "{}")]
    public async Task Every_form_of_error_response_throws_StoreRefusedException(HttpStatusCode code, string body, string message)
    {
        using StubHandler gateway = Answers(code, body);
        StoreRefusedException refused =
            await Assert.ThrowsAsync<StoreRefusedException>(() => Client(gateway).StoreAsync(Bytes, new StoreOrder(1)));
        Assert.Equal(code, refused.Code);
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Broken_upload_is_distinguished_from_an_unreachable_gateway()
    {
        using StubHandler unreachable =
            new((_, _) => throw new HttpRequestException("refused", new SocketException((int)SocketError.ConnectionRefused)));
        await Assert.ThrowsAsync<GatewayUnreachableException>(() => Client(unreachable).StoreAsync(Bytes, new StoreOrder(1)));
        using StubHandler breaking = new(async (request, cancellation) =>
        {
            await request.Content!.CopyToAsync(Stream.Null, cancellation);
            throw new HttpRequestException("reset");
        });
        await Assert.ThrowsAsync<StoreInterruptedException>(() => Client(breaking).StoreAsync(Bytes, new StoreOrder(1)));
    }

    [Fact]
    public async Task Unreadable_file_throws_IOException_rather_than_a_gateway_error()
    {
        using StubHandler gateway = new(async (request, cancellation) =>
        {
            await request.Content!.CopyToAsync(Stream.Null, cancellation);
            return Json("{}");
        });
        IOException failed = await Assert.ThrowsAsync<IOException>(() => Client(gateway).StoreAsync(new BrokenDisk(), new StoreOrder(1)));
        Assert.Equal("bad sector", failed.Message);
    }

    private static PublisherClient Client(StubHandler gateway) =>
        new(new HttpClient(gateway, disposeHandler: false) { BaseAddress = new Uri("http://gateway.test") });

    private static StubHandler Answers(HttpStatusCode code, string body) =>
        new((_, _) => Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(body, Encoding.UTF8) }));

    private static HttpResponseMessage Json(string body) => new() { Content = new StringContent(body, Encoding.UTF8) };

    private sealed class BrokenDisk : IBlobSource
    {
        public long Length => 10;

        public void Read(long offset, Span<byte> destination) => throw new IOException("bad sector");
    }
}
