using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway;

/// <summary>Tests JSON whose names or strings have half of a surrogate pair, or bytes that are not UTF-8.</summary>
[Collection(GatewayCollection.Name)]
public sealed class InvalidUnicodeTests(GatewayFixture fixture)
{
    [Theory]
    [InlineData("/v1/ledger/transactions", "transaction")]
    [InlineData("/v1/ledger/simulate", "transaction")]
    [InlineData("/v1alpha/blobs/concat", "ids")]
    [InlineData("/dev/v1/nodes/0/faults", "kind")]
    [InlineData("/dev/v1/clock/advance", "epochs")]
    [InlineData("/dev/v1/faucet", "address")]
    public async Task Invalid_Unicode_is_refused_with_400(string route, string member)
    {
        foreach (string text in new[] { @"\ud800", @"\udc00 and more text", "\u00ff" })
        {
            await AssertRefusedAsync($$"""{"{{member}}":"{{text}}"}""");
            await AssertRefusedAsync($$"""{"{{text}}":1}""");
        }

        async Task AssertRefusedAsync(string json)
        {
            using ByteArrayContent body = new(Encoding.Latin1.GetBytes(json));
            body.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            using HttpResponseMessage answer = await fixture.Network.Gateway.PostAsync(route, body);
            Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        }
    }
}
