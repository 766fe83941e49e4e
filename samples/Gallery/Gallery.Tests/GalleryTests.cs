using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Testing;
using Xunit;

namespace Gallery.Tests;

/// <summary>Each test runs its own gallery and storage network in one process, so it needs no container.</summary>
public sealed class GalleryTests : IAsyncLifetime
{
    private static readonly string Examples = Path.Combine(AppContext.BaseDirectory, "examples");
    private static readonly byte[] Film = File.ReadAllBytes(Directory.GetFiles(Examples, "*.webm")[0]);
    private static readonly byte[] Picture = File.ReadAllBytes(Directory.GetFiles(Examples, "*.jpg")[0]);

    private WalrusNetwork _network = null!;
    private AmazonS3Client _s3 = null!;
    private Album _album = null!;
    private WebApplication _app = null!;
    private HttpClient _browser = null!;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync();
        WalrusTestBuckets buckets = _network.S3;
        await buckets.CreateBucketAsync("photos");
        (string accessKey, string secretKey) = await buckets.CreateKeyAsync(["photos"]);
        _s3 = new AmazonS3Client(
            accessKey, secretKey,
            new AmazonS3Config { ServiceURL = buckets.Url, ForcePathStyle = true, HttpClientFactory = new InMemory(buckets) });
        _album = new Album(_s3, "photos", new HttpClient(buckets.CreateHandler()));

        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        _app = builder.Build();
        _app.MapGallery(
            _album, new Inspector(_network.Gateway, new HttpClient(_network.CreateVerifyingOptions().NodeHandler!), dashboard: null));
        _app.MapBucketEvents(_album, token: "secret");
        await _app.StartAsync();
        _browser = new HttpClient { BaseAddress = new Uri(_app.Urls.Single()) };
        await buckets.AddWebhookAsync("photos", new Uri(_browser.BaseAddress, "/events"), token: "secret");
        _browser.DefaultRequestHeaders.Add("X-Requested-With", "test");
    }

    public async ValueTask DisposeAsync()
    {
        _browser.Dispose();
        await _app.DisposeAsync();
        _s3.Dispose();
        await _network.DisposeAsync();
    }

    [Fact]
    public async Task A_video_is_readable_after_three_nodes_stop_and_sixty_epochs_pass()
    {
        Uri film = await UploadAsync("A day", Film);
        // A write returns once a quorum has confirmed it, so wait for the remaining nodes.
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while ((await BadgeAsync()).Nodes.Contains(false))
            limit.Token.ThrowIfCancellationRequested();

        foreach (WalrusTestNode node in _network.Nodes.Take(3))
            await node.StopAsync();
        Assert.Equal(Film, await _browser.GetByteArrayAsync(film));
        Badge first = await BadgeAsync();
        Assert.Equal((7, 10), (first.Nodes.Count(holds => holds), first.Nodes.Length));
        Assert.Equal(_network.Genesis.MaxEpochsAhead, (first.SafeUntil - _network.Clock.Read().Now).TotalHours, tolerance: 0.5);

        await _network.Clock.AdvanceEpochsAsync(60);
        Assert.InRange(_network.Clock.Read().Now, first.SafeUntil, (await BadgeAsync()).SafeUntil);
        Assert.Equal(Film, await _browser.GetByteArrayAsync(film));
        Assert.Equal(Picture, await _browser.GetByteArrayAsync($"{film}/thumbnail"));
    }

    [Fact]
    public async Task Examples_are_added_once_and_their_video_supports_seeking_and_deletion()
    {
        await _album.AddExamplesAsync(Examples);
        await _album.AddExamplesAsync(Examples);
        Card[] cards = await ListAsync();
        Assert.Equal(["video/webm", .. Enumerable.Repeat("image/webp", 20)], cards.Select(card => card.Photo.Type));

        string film = $"/photos/{cards[0].Photo.Id}";
        using HttpResponseMessage part = await _browser.SendAsync(new(HttpMethod.Get, film) { Headers = { Range = new(70_000, null) } });
        Assert.Equal((HttpStatusCode.PartialContent, 70_000L), (part.StatusCode, part.Content.Headers.ContentRange?.From));
        Assert.Equal(Film[70_000..], await part.Content.ReadAsByteArrayAsync());

        await using WalrusBucketWatcher thumbnails = await _network.S3.WatchAsync("photos", prefix: Album.Thumbnails);
        await _browser.DeleteAsync(film);
        Assert.Equal("s3:ObjectRemoved:Delete", (await thumbnails.NextAsync()).Name);
        Assert.Equal(20, (await ListAsync()).Length);
        Assert.Equal(HttpStatusCode.NotFound, (await _browser.GetAsync($"{film}/thumbnail")).StatusCode);
    }

    [Fact]
    public async Task Names_are_stored_verbatim_and_invalid_uploads_are_rejected()
    {
        const string Name = "../<b>Tromsø</b> 100%\r\n.html";
        using HttpResponseMessage served = await _browser.GetAsync(await UploadAsync(Name, Picture));
        Assert.Equal("image/jpeg", served.Content.Headers.ContentType?.MediaType);
        Assert.Equal(["nosniff"], served.Headers.GetValues("X-Content-Type-Options"));

        byte[] drawing = "<svg onload='alert(1)'/>"u8.ToArray();
        await UploadAsync("drawing.jpg", drawing, HttpStatusCode.UnsupportedMediaType);
        await UploadAsync("drawing.jpg", Picture, HttpStatusCode.BadRequest, thumbnail: drawing);
        await UploadAsync(new string('n', 201), Picture, HttpStatusCode.BadRequest);
        _browser.DefaultRequestHeaders.Clear();
        await UploadAsync("from another site", Picture, HttpStatusCode.Forbidden);
        Assert.Equal(HttpStatusCode.Unauthorized, (await _browser.PostAsync("/events", new StringContent("{}"))).StatusCode);
        Assert.Equal(Name, Assert.Single(await ListAsync()).Photo.Name);
    }

    [Fact]
    public async Task The_key_of_the_gallery_reaches_no_other_bucket()
    {
        await _network.S3.CreateBucketAsync("invoices");

        Assert.Equal("photos", Assert.Single((await _s3.ListBucketsAsync()).Buckets).BucketName);
        AmazonS3Exception refusal = await Assert.ThrowsAsync<AmazonS3Exception>(() => _s3.ListObjectsAsync("invoices"));
        Assert.Equal("AccessDenied", refusal.ErrorCode);
    }

    private async Task<Uri> UploadAsync(
        string name, byte[] original, HttpStatusCode expected = HttpStatusCode.Created, byte[]? thumbnail = null)
    {
        using MultipartFormDataContent form = new()
        {
            { new ByteArrayContent(original), "original", "original" },
            { new ByteArrayContent(thumbnail ?? Picture), "thumbnail", "thumbnail" },
        };
        using HttpResponseMessage response = await _browser.PostAsync($"/photos?name={Uri.EscapeDataString(name)}", form);
        Assert.True(response.StatusCode == expected, $"{response.StatusCode}: {await response.Content.ReadAsStringAsync()}");
        return response.Headers.Location!;
    }

    private async Task<Card[]> ListAsync() => (await _browser.GetFromJsonAsync<GalleryPage>("/photos"))!.Cards;

    private async Task<Badge> BadgeAsync() => Assert.IsType<Badge>(Assert.Single(await ListAsync()).Badge);

    private sealed class InMemory(WalrusTestBuckets buckets) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(buckets.CreateHandler());
    }
}
