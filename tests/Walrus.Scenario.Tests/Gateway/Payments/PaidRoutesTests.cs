using System.Net;
using Walrus.Client.Http;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Scenario.Tests.Gateway.Payments;

/// <summary>Tests that bytes cost the same on every route, and that <c>HEAD</c> requests are free.</summary>
[Collection(PaidCollection.Name)]
public sealed class PaidRoutesTests(PaidFixture fixture)
{
    private HttpClient Http => fixture.Network.Gateway;

    [Theory]
    [InlineData("/v1/blobs/{blob}", 3_000)]
    [InlineData("/v1/blobs/by-object-id/{object}", 3_000)]
    [InlineData("/v1/blobs/{blob}/byte-range?start=10&length=700", 700)]
    [InlineData("/v1alpha/blobs/{blob}/stream", 3_000)]
    [InlineData("/v1alpha/blobs/concat?ids={blob},{blob}", 6_000)]
    [InlineData("/v1/blobs/{compact}", 30_000)]
    [InlineData("/v1/blobs/{compact}/byte-range?start=10&length=700", 700)]
    [InlineData("/v1/blobs/by-quilt-patch-id/{patch}", 500)]
    [InlineData("/v1/blobs/by-quilt-id/{quilt}/a", 500)]
    public async Task Every_read_route_requires_payment(string route, int bytes)
    {
        string path = await PathAsync(route);
        using HttpRequestMessage head = new(HttpMethod.Head, path);
        using HttpResponseMessage headers = await Http.SendAsync(head, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, headers.StatusCode);
        using HttpResponseMessage unpaid = await Http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.PaymentRequired, unpaid.StatusCode);
        Assert.True(ErrorEnvelope.TryParse(
            await unpaid.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken), 402, out ErrorEnvelope? refusal));
        Assert.Equal((PaymentReason.VoucherRequired, (ulong)bytes), (refusal.Reason, PaymentTerms.Read(refusal.Metadata).ReadBytes));

        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 100_000);
        using HttpRequestMessage request = new(HttpMethod.Get, path) { Headers = { { VoucherHeader.Name, reader.Sign((ulong)bytes) } } };
        using HttpResponseMessage paid = await Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(bytes, (await paid.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken)).Length);
        Assert.Equal((ulong)bytes, (await reader.TermsAsync()).DeliveredBytes);
        Assert.All([headers, paid], static response => Assert.True(response.Headers.CacheControl is { Private: true, Public: false }));
    }

    [Fact]
    public async Task A_site_cannot_make_paid_files_cacheable_by_shared_caches()
    {
        CollectionFile rules = CollectionFile.FromBytes("_headers", [.. "/*\n Cache-Control: Public, s-maxage=9, max-age=5"u8]);
        Uri url = (await fixture.Network.Walrus.Collections.PublishAsync([rules, CollectionFile.FromBytes("a", [1])])).Url;
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 100_000);
        using HttpRequestMessage request = new(HttpMethod.Get, "/a") { Headers = { { VoucherHeader.Name, reader.Sign(1) } } };
        request.Headers.Host = url.Host;
        using HttpResponseMessage paid = await Http.SendAsync(request);
        Assert.Equal("max-age=5, private", $"{paid.Headers.CacheControl}");
    }

    [Fact]
    public async Task Reading_a_collection_pays_for_each_blob_once()
    {
        CollectionFile[] files =
            [.. Enumerable.Range(0, 3).Select(static i => CollectionFile.FromBytes($"{i}", GatewayFixture.Bytes(i, 9000)))];
        BlobId id = (await fixture.Network.Walrus.Collections.PublishAsync(files)).Id;
        using HttpResponseMessage unpaid = await Http.GetAsync(new Uri($"/v1/collections/{id}/0", UriKind.Relative));
        Assert.Equal(HttpStatusCode.PaymentRequired, unpaid.StatusCode);

        using WalrusAccount account = await fixture.Network.CreateAccountAsync();
        using WalrusClient walrus = fixture.Network.CreateClient(new() { Account = account, MaxReadCost = 1_000_000 });
        WalrusCollection collection = await walrus.Collections.OpenAsync(id);
        Assert.Equal(GatewayFixture.Bytes(0, 9000), await collection.ReadAllBytesAsync("0"));
        ulong balance = await walrus.Account.GetBalanceAsync();
        Assert.Equal(GatewayFixture.Bytes(2, 9000), await collection.ReadAllBytesAsync("2"));
        Assert.Equal(balance, await walrus.Account.GetBalanceAsync());
    }

    private async Task<string> PathAsync(string route)
    {
        if (route.Contains("quilt", StringComparison.Ordinal))
        {
            StoredQuilt quilt = await StoredQuilt.StoreAsync(Http, [("a", new byte[500]), ("b", new byte[9])], query: "?epochs=20");
            return route.Replace("{quilt}", quilt.Id, StringComparison.Ordinal)
                .Replace("{patch}", quilt.Patches["a"], StringComparison.Ordinal);
        }

        if (route.Contains("{compact}", StringComparison.Ordinal))
        {
            (BlobId compact, _) = await GatewayCalls.StoreCompactAsync(fixture.Network, GatewayFixture.Bytes(route.Length, 30_000));
            return route.Replace("{compact}", $"{compact}", StringComparison.Ordinal);
        }

        StoredBlob blob = await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(route.Length, 3_000), epochs: 20);
        return route.Replace("{blob}", blob.BlobId.ToString(), StringComparison.Ordinal)
            .Replace("{object}", blob.Object?.ToString(), StringComparison.Ordinal);
    }
}
