using System.Net;
using Walrus.Client.StorageNodes;
using Walrus.Node;
using Walrus.Node.Http;

namespace Walrus.Client.Tests.Node;

public sealed class StorageNodeLimitsTests : ApiFixture
{
    private protected override StorageNodeApiOptions Options { get; } = new()
    {
        ConfirmationWait = TimeSpan.FromSeconds(4),
        ConfirmationWaiters = 1,
        BodyMemory = 4 * StorageNodeLimits.OtherBody,
    };

    private int SliverLimit => StorageNodeLimits.SliverBody(Node.Parameters);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sliver_body_is_limited_to_the_maximum_sliver_length_plus_128_bytes(bool chunked)
    {
        // A balanced column can be a little longer than the longest primary sliver, because its last row is padded.
        Assert.Equal(7 * 65534 + 140 + 128, SliverLimit);
        using HttpResponseMessage fits = await PutSliverAsync(SliverLimit, chunked);
        Assert.Equal(HttpStatusCode.Created, fits.StatusCode);
        Assert.Equal(Body(SliverLimit), Node.Received);
        using HttpResponseMessage tooLong = await PutSliverAsync(SliverLimit + 1, chunked);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, tooLong.StatusCode);
        Assert.Equal("text/plain; charset=utf-8", tooLong.Content.Headers.ContentType?.ToString());
    }

    [Theory]
    [InlineData(2 << 20, 201)]
    [InlineData((2 << 20) + 1, 413)]
    public async Task Metadata_body_is_limited_to_2_MiB(int length, int code)
    {
        using HttpResponseMessage response = await PutAsync($"/v1/blobs/{Blob}/metadata", new byte[length]);
        Assert.Equal(code, (int)response.StatusCode);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("?wait_for_registration=false&wait_millis=9000", 0)]
    [InlineData("?wait_for_registration=true&wait_millis=1500", 1500)]
    [InlineData("?wait_for_registration=true", 4000)]
    [InlineData("?wait_for_registration=true&wait_millis=18446744073709551615", 4000)]
    public async Task Confirmation_wait_time_is_capped(string query, int milliseconds)
    {
        using HttpResponseMessage response = await GetAsync($"/v1/blobs/{Blob}/confirmation/permanent{query}");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Node.Waited);
    }

    [Fact]
    public async Task Number_of_waiting_confirmation_requests_is_limited()
    {
        Node.Hold = new TaskCompletionSource();
        string path = $"/v1/blobs/{Blob}/confirmation/permanent?wait_for_registration=true";
        Task<HttpResponseMessage> first = GetAsync(path);
        await Until("the node waits", () => Node.Waited is not null);
        using HttpResponseMessage second = await GetAsync(path);
        Assert.Equal(TimeSpan.Zero, Node.Waited);
        Node.Hold.SetResult();
        (await first).Dispose();
        using HttpResponseMessage third = await GetAsync(path);
        Assert.Equal(Options.ConfirmationWait, Node.Waited);
    }

    [Theory]
    [InlineData(StorageNodeReason.Unavailable, "1")]
    [InlineData(StorageNodeReason.SliverNotFound, null)]
    internal async Task Only_transient_errors_have_a_Retry_After_header(StorageNodeReason reason, string? seconds)
    {
        Node.Failure = new StorageNodeRefusalException(reason, "why");
        using HttpResponseMessage response = await GetAsync($"/v1/blobs/{Blob}/slivers/1/primary");
        Assert.Equal(seconds, response.Headers.TryGetValues("Retry-After", out IEnumerable<string>? values) ? Assert.Single(values) : null);
    }

    private static byte[] Body(int length) => Enumerable.Range(0, length).Select(i => (byte)(i * 31)).ToArray();

    private Task<HttpResponseMessage> PutSliverAsync(int length, bool chunked)
    {
        HttpContent content = chunked ? new StreamContent(new UnknownLengthStream(Body(length))) : new ByteArrayContent(Body(length));
        return Host.Http.PutAsync(new Uri($"/v1/blobs/{Blob}/slivers/1/primary", UriKind.Relative), content, Test);
    }

    private sealed class UnknownLengthStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override bool CanSeek => false;
    }
}
