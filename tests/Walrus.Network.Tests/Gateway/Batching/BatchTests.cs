using System.Net;
using System.Text.Json;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Batching;

/// <summary>Tests storing small files with <c>batch=true</c>.</summary>
[Collection(GatewayCollection.Name)]
public sealed class BatchTests(GatewayFixture fixture)
{
    [Fact]
    public async Task Concurrent_files_share_quilts_and_can_be_read_by_patch_id()
    {
        byte[][] files = [.. Enumerable.Range(0, 24).Select(static seed => GatewayFixture.Bytes(9_000 + seed, 100 + seed))];
        BatchedFile[] stored = await Task.WhenAll(files.Select(file => StoreAsync(file)));
        foreach ((byte[] file, BatchedFile place) in files.Zip(stored))
            Assert.Equal(
                file,
                await fixture.Http.GetByteArrayAsync(
                    new Uri($"/v1/blobs/by-quilt-patch-id/{place.Patch}", UriKind.Relative), TestContext.Current.CancellationToken));
        // This network has room for six files in a quilt.
        Assert.InRange(stored.DistinctBy(static file => file.Quilt).Count(), 4, 12);
    }

    [Fact]
    public async Task A_retry_with_the_same_idempotency_key_returns_the_same_patch_id()
    {
        byte[] file = GatewayFixture.Bytes(9_100, 300);
        BatchedFile first = await StoreAsync(file, key: "batched"), second = await StoreAsync(file, key: "batched");
        Assert.Equal(first, second);
    }

    [Theory]
    [InlineData("batch=true&epochs=99", "INVALID_EPOCHS")]
    [InlineData("batch=perhaps", "'batch' must be true or false")]
    public async Task Malformed_queries_are_rejected(string query, string reason)
    {
        using ByteArrayContent body = new([1]);
        using HttpResponseMessage answer =
            await fixture.Http.PutAsync(new Uri($"/v1/blobs?{query}", UriKind.Relative), body, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(reason, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    private async Task<BatchedFile> StoreAsync(byte[] file, string? key = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs?epochs=5&batch=true") { Content = new ByteArrayContent(file) };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, body);
        using JsonDocument json = JsonDocument.Parse(body);
        string quilt = json.RootElement.GetProperty("blobStoreResult").GetProperty("newlyCreated")
            .GetProperty("blobObject").GetProperty("id").GetString()!;
        return new BatchedFile(
            quilt,
            Assert.Single(json.RootElement.GetProperty("storedQuiltBlobs").EnumerateArray()).GetProperty("quiltPatchId").GetString()!);
    }

    private sealed record BatchedFile(string Quilt, string Patch);
}
