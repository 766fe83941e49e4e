using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Tests reading files from quilts (HTTP API 4.6).</summary>
[Collection(GatewayCollection.Name)]
public sealed class QuiltReadTests(GatewayFixture fixture)
{
    private static readonly byte[] Contents = GatewayFixture.Bytes(50, 2_000);

    [Theory]
    [InlineData("a.txt")]
    [InlineData("docs/über/漢字 %2F.txt")]
    [InlineData("a+b&c?d#e")]
    [InlineData("100%")]
    [InlineData("say \"hi\".txt")]
    public async Task A_file_with_any_name_can_be_read_by_name_and_by_patch_id(string name)
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [(name, Contents), ("other", [1])]);
        foreach (string path in
            (string[])[$"by-quilt-id/{quilt.Id}/{Uri.EscapeDataString(name)}", $"by-quilt-patch-id/{quilt.Patches[name]}"])
        {
            using HttpResponseMessage answer =
                await fixture.Socket.Http.GetAsync(new Uri($"/v1/blobs/{path}", UriKind.Relative), TestContext.Current.CancellationToken);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            Assert.Equal(quilt.Id, answer.Headers.NonValidated["ETag"].ToString());
            Assert.Equal(name, answer.Headers.NonValidated["X-Quilt-Patch-Identifier"].ToString());
            Assert.Equal("public, max-age=86400, stale-while-revalidate=3600", answer.Headers.NonValidated["Cache-Control"].ToString());
            Assert.Equal(Contents.Length, answer.Content.Headers.ContentLength);
            Assert.Equal(Contents, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public async Task Tags_that_are_allowed_become_headers()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(
            fixture.Http, [("a", Contents)], """[{"identifier":"a","tags":{"content-type":"text/css","colour":"blue","link":"a\nb"}}]""");
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/by-quilt-id/{quilt.Id}/a");
        Assert.Equal("text/css", answer.Content.Headers.NonValidated["Content-Type"].ToString());
        Assert.False(answer.Headers.NonValidated.Contains("colour"));
        Assert.False(answer.Headers.NonValidated.Contains("link"));
    }

    [Theory]
    [InlineData("bytes=0-1", 0, 1)]
    [InlineData("bytes=700-1299", 700, 1299)]
    [InlineData("bytes=-10", 1990, 1999)]
    public async Task A_range_of_a_file_returns_partial_content(string header, int first, int last)
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [("film.mp4", Contents), ("other", [1])]);
        foreach (string path in (string[])[$"by-quilt-id/{quilt.Id}/film.mp4", $"by-quilt-patch-id/{quilt.Patches["film.mp4"]}"])
        {
            using HttpResponseMessage answer = await GetAsync($"/v1/blobs/{path}", ("Range", header));
            Assert.Equal(
                (HttpStatusCode.PartialContent, "bytes"), (answer.StatusCode, answer.Headers.NonValidated["Accept-Ranges"].ToString()));
            Assert.Equal($"bytes {first}-{last}/2000", answer.Content.Headers.NonValidated["Content-Range"].ToString());
            Assert.Equal(Contents[first..(last + 1)], await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public async Task A_range_past_the_end_returns_416_and_multiple_ranges_return_the_whole_file()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [("a", Contents)]);
        using HttpResponseMessage behind = await GetAsync($"/v1/blobs/by-quilt-id/{quilt.Id}/a", ("Range", "bytes=2000-"));
        Assert.Equal("bytes */2000", behind.Content.Headers.NonValidated["Content-Range"].ToString());
        await GatewayCalls.AssertErrorAsync(behind, HttpStatusCode.RequestedRangeNotSatisfiable, "INVALID_BYTE_RANGE");
        using HttpResponseMessage several = await GetAsync($"/v1/blobs/by-quilt-id/{quilt.Id}/a", ("Range", "bytes=0-9,20-29"));
        Assert.Equal(HttpStatusCode.OK, several.StatusCode);
        Assert.Equal(Contents, await several.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_name_that_is_not_a_valid_header_value_is_omitted()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [(" a", Contents)]);
        using HttpResponseMessage answer = await GetAsync($"/v1/blobs/by-quilt-id/{quilt.Id}/%20a");
        Assert.False(answer.Headers.NonValidated.Contains("X-Quilt-Patch-Identifier"));
        Assert.Equal(Contents, await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("css/site.css", "css/site.css")]
    [InlineData("css/site.css", "css%2Fsite.css")]
    [InlineData("css/site.css", "css/site.css?v=2&fbclid=x")]
    [InlineData("a//b %2F", "a//b%20%252F")]
    [InlineData("index.html", "index.html/")]
    [InlineData(".", "%2E")]
    [InlineData("..", "%2E%2E")]
    [InlineData("a/../b", "a/%2E%2E/b")]
    public async Task The_remaining_path_segments_are_used_as_the_file_name(string name, string path)
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [(name, Contents), ("other", [1])]);
        Uri uri = new(
            $"{fixture.Http.BaseAddress}v1/blobs/by-quilt-id/{quilt.Id}/{path}",
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        Assert.Equal(Contents, await fixture.Http.GetByteArrayAsync(uri, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task The_list_has_every_file_in_order_with_its_tags()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(
            fixture.Http, [("b", [2]), ("ä", [3]), ("a", [1])], """[{"identifier":"b","tags":{"k":"v","n":1}}]""");
        using HttpResponseMessage answer = await GetAsync($"/v1/quilts/{quilt.Id}/patches");
        Assert.Equal("application/json", answer.Content.Headers.ContentType?.MediaType);
        using JsonDocument list = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        JsonElement[] patches = [.. list.RootElement.EnumerateArray()];
        Assert.Equal(["a", "b", "ä"], patches.Select(static patch => patch.GetProperty("identifier").GetString()));
        Assert.All(patches, patch =>
            Assert.Equal(quilt.Patches[patch.GetProperty("identifier").GetString()!], patch.GetProperty("patch_id").GetString()));
        Assert.Equal("""{"k":"v","n":"1"}""", patches[1].GetProperty("tags").GetRawText());
    }

    [Fact]
    public async Task A_missing_file_or_quilt_returns_404_with_a_reason()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [("a", Contents)]);
        string unknown = new('A', 43);
        (string Path, string Reason)[] missing =
        [
            ($"/v1/blobs/by-quilt-id/{quilt.Id}/b", "QUILT_PATCH_NOT_FOUND"),
            ($"/v1/blobs/by-quilt-patch-id/{new Core.Quilts.QuiltPatchId(Core.Identifiers.BlobId.Parse(quilt.Id), new(new(0), new(1)))}",
                "QUILT_PATCH_NOT_FOUND"),
            ($"/v1/blobs/by-quilt-id/{unknown}/a", "BLOB_NOT_FOUND"),
            ($"/v1/quilts/{unknown}/patches", "BLOB_NOT_FOUND"),
        ];
        foreach ((string path, string reason) in missing)
        {
            using HttpResponseMessage answer = await GetAsync(path);
            await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.NotFound, reason);
        }
    }

    [Fact]
    public async Task Listing_a_blob_that_is_not_a_quilt_returns_400()
    {
        StoredBlob blob = await fixture.Network.Client.StoreAsync(Encoding.UTF8.GetBytes("no quilt"));
        using HttpResponseMessage answer = await GetAsync($"/v1/quilts/{blob.BlobId}/patches");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "NOT_A_QUILT");
    }

    [Theory]
    [InlineData("/v1/blobs/by-quilt-patch-id/AAAA")]
    [InlineData("/v1/blobs/by-quilt-id/quilt/a")]
    [InlineData("/v1/quilts/quilt/patches")]
    public async Task A_malformed_id_returns_400_in_plain_text(string path)
    {
        using HttpResponseMessage answer = await GetAsync(path);
        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    [Fact]
    public async Task An_unchanged_file_returns_304_and_a_missing_file_returns_404()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, [("a", Contents)]);
        foreach ((string name, HttpStatusCode code) in
            ((string, HttpStatusCode)[])[("a", HttpStatusCode.NotModified), ("b", HttpStatusCode.NotFound)])
        {
            using HttpRequestMessage request = new(HttpMethod.Get, $"/v1/blobs/by-quilt-id/{quilt.Id}/{name}");
            request.Headers.TryAddWithoutValidation("If-None-Match", quilt.Id);
            using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
            Assert.Equal(code, answer.StatusCode);
        }
    }

    private async Task<HttpResponseMessage> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        foreach ((string name, string value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        return await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
    }
}
