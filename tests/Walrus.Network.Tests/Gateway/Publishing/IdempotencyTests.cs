using System.Net;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Publishing;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests that an upload that is repeated with the same idempotency key is not paid for again.</summary>
[Collection(GatewayCollection.Name)]
public sealed class IdempotencyTests(GatewayFixture fixture)
{
    [Theory]
    [InlineData("")]
    [InlineData("&share=true")]
    [InlineData($"&send_object_to={Recipients.One}")]
    public async Task A_retry_with_the_same_idempotency_key_returns_the_original_response(string query)
    {
        byte[] bytes = GatewayFixture.Bytes(70, 700);
        string first = await PutAsync(bytes, "one", query), second = await PutAsync(bytes, "one", query);
        Assert.Equal(first, second);
        Assert.NotEqual(first, await PutAsync(bytes, "two", query));
    }

    [Theory]
    [InlineData("")]
    [InlineData("&share=true")]
    public async Task A_restarted_gateway_finds_the_object_by_its_key(string query)
    {
        byte[] bytes = GatewayFixture.Bytes(71, 700);
        using JsonDocument stored = JsonDocument.Parse(await PutAsync(bytes, "restart" + query, query));
        JsonElement created = stored.RootElement.GetProperty("newlyCreated");
        string id = created.TryGetProperty("sharedBlobObject", out JsonElement shared)
            ? shared.GetString()!
            : created.GetProperty("blobObject").GetProperty("id").GetString()!;
        TestPublisher restarted = new(fixture.Network) { Activation = "restarted" };
        ulong balance = restarted.Balance;
        PublishOutcome outcome = await restarted.StoreAsync(bytes, key: "restart" + query);
        Assert.Equal(ObjectId.Parse(id), Assert.IsType<PublishOutcome.AlreadyCertified>(outcome).Object);
        Assert.Equal(balance, restarted.Balance);
    }

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public async Task An_empty_or_oversized_key_returns_400(string? key)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs") { Content = new ByteArrayContent([1]) };
        request.Headers.TryAddWithoutValidation("Idempotency-Key", key ?? new string('k', 256));
        using HttpResponseMessage answer = await fixture.Socket.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
    }

    private async Task<string> PutAsync(byte[] bytes, string key, string query)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, $"/v1/blobs?epochs=5{query}") { Content = new ByteArrayContent(bytes) };
        request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, body);
        return body;
    }
}
