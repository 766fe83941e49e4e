using System.Net;
using System.Security.Cryptography;
using Walrus.Client.Http;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Authentication;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Authentication;

/// <summary>
/// Tests a publisher that requires tokens (HTTP API 6). Times in the claims are seconds relative to the start of the test.
/// </summary>
[Collection(GatewayCollection.Name)]
public sealed class AuthenticatedPublisherTests(GatewayFixture fixture) : IAsyncLifetime
{
    private const string Claims = "\"iat\":{0},\"exp\":{100}";
    private const string Aim = $"?epochs=2&send_object_to={Recipients.One}";

    private static readonly TokenKey Key = TokenKey.Parse(TokenAlgorithm.HS256, "key");

    private readonly long _now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
    private SocketGateway _strict = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _strict = await StartAsync(new TokenOptions { Key = Key, ExpiringSeconds = 100 });

    public ValueTask DisposeAsync() => _strict.DisposeAsync();

    [Theory]
    [InlineData(Claims)]
    [InlineData($"{Claims},\"epochs\":2,\"size\":3,\"send_object_to\":\"{Recipients.One}\"")]
    [InlineData($"{Claims},\"max_epochs\":2,\"max_size\":3")]
    [InlineData("\"iat\":{-130},\"exp\":{-30}")]
    public async Task An_upload_with_a_matching_token_succeeds(string claims) =>
        await AssertAsync(HttpStatusCode.OK, null, _strict, Token(claims), Aim);

    [Theory]
    [InlineData("\"iat\":{-200},\"exp\":{-100}", 504, "EXPIRED_SIGNATURE")]
    [InlineData("\"iat\":{0},\"exp\":{101}", 400, "INVALID_EXPIRATION")]
    [InlineData("\"exp\":{100}", 400, "INVALID_EXPIRATION")]
    [InlineData("\"iat\":{101},\"exp\":{100}", 400, "INVALID_TIMESTAMP")]
    [InlineData("\"iat\":{0}", 400, "INVALID_TOKEN")]
    [InlineData($"{Claims},\"aud\":\"you\"", 400, "INVALID_TOKEN")]
    [InlineData($"{Claims},\"epochs\":1", 400, "INVALID_EPOCHS")]
    [InlineData($"{Claims},\"max_epochs\":1", 400, "INVALID_EPOCHS")]
    [InlineData($"{Claims},\"send_object_to\":\"{Recipients.Other}\"", 400, "INVALID_SEND_OBJECT_TO")]
    [InlineData($"{Claims},\"size\":4", 400, "INVALID_SIZE")]
    [InlineData($"{Claims},\"max_size\":2", 400, "INVALID_SIZE")]
    [InlineData($"{Claims},\"epochs\":2,\"max_epochs\":2", 400, "INCONSISTENT_TOKEN")]
    [InlineData($"{Claims},\"size\":3,\"max_size\":3", 400, "INCONSISTENT_TOKEN")]
    public async Task A_token_with_invalid_or_mismatched_claims_is_rejected(string claims, int code, string reason) =>
        await AssertAsync((HttpStatusCode)code, reason, _strict, Token(claims), Aim);

    [Theory]
    [InlineData("epochs", false)]
    [InlineData("max_epochs", false)]
    [InlineData("max_epochs", true)]
    public async Task A_store_without_epochs_lasts_as_long_as_its_token_allows(string claim, bool isResumable)
    {
        string token = Token($"{Claims},\"{claim}\":3");
        using HttpResponseMessage answer = isResumable ? await UploadInPartsAsync() : await PutAsync(_strict, token, "/v1/blobs");
        Assert.Contains("\"epochsAhead\":3}", await answer.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);

        async Task<HttpResponseMessage> UploadInPartsAsync()
        {
            using HttpRequestMessage first = new(HttpMethod.Put, "/v1/blobs")
            {
                Content = new ByteArrayContent([]),
                Headers = { { "Authorization", token }, { "Upload-Complete", "?0" }, { "Upload-Length", "1" } },
            };
            using HttpResponseMessage begun = await _strict.Http.SendAsync(first, Test);
            using HttpRequestMessage last = new(HttpMethod.Patch, new Uri(first.RequestUri!, begun.Headers.Location!))
            {
                Content = new ByteArrayContent([9]) { Headers = { { "Content-Type", "application/partial-upload" } } },
                Headers = { { "Upload-Complete", "?1" }, { "Upload-Offset", "0" } },
            };
            return await _strict.Http.SendAsync(last, Test);
        }
    }

    [Fact]
    public async Task A_token_signed_with_another_key_is_rejected()
    {
        await AssertAsync(HttpStatusCode.Unauthorized, "INVALID_SIGNATURE", _strict, Token(Claims, "another key"), Aim);
        await AssertAsync(HttpStatusCode.BadRequest, "INVALID_TOKEN", _strict, "Bearer nonsense", Aim);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Basic YTpi")]
    [InlineData("Bearer")]
    public async Task A_request_without_a_token_is_rejected_in_plain_text(string? authorization)
    {
        foreach (string path in new[] { "/v1/blobs", "/v1/quilts" })
        {
            using HttpResponseMessage answer = await PutAsync(_strict, authorization, path);
            Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
            Assert.Contains("Authorization: Bearer", await answer.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_token_allows_one_upload_and_is_not_consumed_by_a_rejected_request()
    {
        string token = Token($"{Claims},\"max_epochs\":1");
        await AssertAsync(HttpStatusCode.BadRequest, "INVALID_EPOCHS", _strict, token, "?epochs=2");
        using (HttpResponseMessage malformed = await PutAsync(_strict, token, "/v1/blobs?epochs=many"))
            Assert.Equal(HttpStatusCode.BadRequest, malformed.StatusCode);
        await AssertAsync(HttpStatusCode.OK, null, _strict, token, "");
        await AssertAsync(HttpStatusCode.TooManyRequests, "TOKEN_ALREADY_USED", _strict, token, "");
    }

    [Fact]
    public async Task Without_a_key_the_claims_are_still_enforced()
    {
        await using SocketGateway trusting = await StartAsync(new TokenOptions { ExpiringSeconds = 100 });
        await AssertAsync(HttpStatusCode.OK, null, trusting, Token(Claims, "another key"), "");
        await AssertAsync(HttpStatusCode.BadRequest, "INVALID_EPOCHS", trusting, Token($"{Claims},\"max_epochs\":1"), Aim);
        string forOther = Token($"{Claims},\"send_object_to\":\"{Recipients.Other}\"");
        await AssertAsync(HttpStatusCode.BadRequest, "INVALID_SEND_OBJECT_TO", trusting, forOther, "");
    }

    [Theory]
    [InlineData(10, HttpStatusCode.BadRequest)]
    [InlineData(100_000, HttpStatusCode.OK)]
    public async Task The_size_claim_applies_to_the_packed_quilt(int most, HttpStatusCode code)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/quilts") { Content = StoredQuilt.Form([("a", new byte[100])]) };
        request.Headers.TryAddWithoutValidation("Authorization", Token($"{Claims},\"max_size\":{most}"));
        using HttpResponseMessage answer = await _strict.Http.SendAsync(request, Test);
        Assert.Equal(code, answer.StatusCode);
    }

    private Task<SocketGateway> StartAsync(TokenOptions tokens) =>
        SocketGateway.StartAsync(fixture.Network, options => options with { Tokens = tokens });

    private string Token(string claims, string key = "key")
    {
        string dated = System.Text.RegularExpressions.Regex.Replace(claims, @"\{(-?\d+)\}", match =>
            $"{_now + long.Parse(match.Groups[1].Value, System.Globalization.CultureInfo.InvariantCulture)}");
        string payload = $$"""{"jti":"{{Guid.NewGuid()}}",{{dated}}}""";
        string token = TestToken.Create(payload, bytes => HMACSHA256.HashData(System.Text.Encoding.UTF8.GetBytes(key), bytes));
        return $"Bearer {token}";
    }

    private static async Task AssertAsync(HttpStatusCode code, string? reason, SocketGateway gateway, string token, string query)
    {
        using HttpResponseMessage answer = await PutAsync(gateway, token, $"/v1/blobs{query}");
        byte[] body = await answer.Content.ReadAsByteArrayAsync(Test);
        Assert.Equal(code, answer.StatusCode);
        _ = ErrorEnvelope.TryParse(body, (int)code, out ErrorEnvelope? error);
        Assert.Equal((reason, reason is null ? null : ErrorDomains.PublisherAuthentication), (error?.Reason, error?.Domain));
    }

    private static async Task<HttpResponseMessage> PutAsync(SocketGateway gateway, string? authorization, string path)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, path) { Content = new ByteArrayContent([1, 2, 3]) };
        if (authorization is not null)
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
        return await gateway.Http.SendAsync(request, Test);
    }
}
