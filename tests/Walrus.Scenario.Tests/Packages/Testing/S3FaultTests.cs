using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>Tests the faults of a test network's S3 interface, with clients in memory and on a port.</summary>
public sealed class S3FaultTests : IAsyncLifetime
{
    private const string Bucket = "notes";

    private static readonly string Text = new('x', 300_000);

    private WalrusNetwork _network = null!;
    private IAmazonS3 _s3 = null!;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, LikeProduction = true, LinksFollowClock = true });
        _s3 = _network.S3.CreateClient();
        await _network.S3.CreateBucketAsync(Bucket, versioning: true);
    }

    public async ValueTask DisposeAsync()
    {
        _s3.Dispose();
        await _network.DisposeAsync();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Each_fault_has_its_effect_and_the_SDK_retries(bool usesPort)
    {
        if (usesPort)
            await ConnectToPortAsync();

        _network.S3.Inject(S3Fault.Error("SlowDown"), "PutObject");
        _network.S3.Inject(S3Fault.BrokenBody, "PutObject");
        await PutAsync("once");
        _network.S3.Inject(S3Fault.LostResponse, "PutObject");
        await PutAsync("twice");
        _network.S3.Inject(S3Fault.BrokenBody, "GetObject");
        using GetObjectResponse broken = await _s3.GetObjectAsync(Bucket, "once");
        using MemoryStream received = new();
        await Assert.ThrowsAnyAsync<IOException>(() => broken.ResponseStream.CopyToAsync(received));

        Assert.Equal((Text.Length, Text.Length / 2), (broken.ContentLength, received.Length));
        Assert.Equal(
            [
                "PutObject notes/once: SlowDown", "PutObject notes/once: BrokenBody", "PutObject notes/once",
                "PutObject notes/twice: LostResponse", "PutObject notes/twice", "GetObject notes/once: BrokenBody",
            ],
            _network.S3.Requests.Select(static request => $"{request}"));
        Assert.Equal(["once", "twice", "twice"], (await _s3.ListVersionsAsync(Bucket)).Versions.Select(static version => version.Key));
    }

    [Fact]
    public async Task A_fault_applies_only_to_its_operation_bucket_and_key_until_it_is_disposed()
    {
        await _network.S3.CreateBucketAsync("other");
        using (_network.S3.Inject(S3Fault.Error("Teapot", 418), "PutObject", Bucket, "a é", count: int.MaxValue))
        {
            await PutAsync("b");
            await _s3.PutObjectAsync(new() { BucketName = "other", Key = "a é" });
            await _s3.DeleteObjectAsync(Bucket, "a é");
            AmazonS3Exception refusal = await Assert.ThrowsAsync<AmazonS3Exception>(() => PutAsync("a é"));
            Assert.Equal((418, "Teapot"), ((int)refusal.StatusCode, refusal.ErrorCode));
        }

        await PutAsync("a é");
    }

    [Fact]
    public async Task A_delayed_request_runs_when_the_fault_ends_unless_its_client_has_given_up()
    {
        using CancellationTokenSource patience = new();
        IDisposable delay = _network.S3.Inject(S3Fault.Delay(Timeout.InfiniteTimeSpan), "PutObject", count: 2);
        Task waiting = PutAsync("waiting"), abandoned = _s3.PutObjectAsync(new() { BucketName = Bucket, Key = "gone" }, patience.Token);
        await Until("both requests have arrived", () => _network.S3.Requests.Count == 2);

        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        Assert.Equal(0, (await _s3.ListObjectsV2Async(new() { BucketName = Bucket })).KeyCount);
        delay.Dispose();
        await waiting;

        Assert.Equal("waiting", Assert.Single((await _s3.ListVersionsAsync(Bucket)).Versions).Key);
    }

    [Fact]
    public async Task Requests_have_the_names_of_the_S3_API_and_the_networks_own_are_not_listed()
    {
        await _s3.ListObjectsV2Async(new() { BucketName = Bucket });
        await _s3.GetBucketVersioningAsync(Bucket);
        await _s3.DeleteLifecycleConfigurationAsync(Bucket);
        await _network.S3.CreateKeyAsync();
        await _s3.ListBucketsAsync();

        Assert.Equal(
            ["ListObjectsV2 notes", "GetBucketVersioning notes", "DeleteBucketLifecycle notes", "ListBuckets"],
            _network.S3.Requests.Select(static request => $"{request}"));
        ArgumentException typo = Assert.Throws<ArgumentException>(() => _network.S3.Inject(S3Fault.LostResponse, "GetObjectMetadata"));
        Assert.Contains("HeadObject", typo.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>("code", static () => S3Fault.Error("Teapot"));
    }

    [Fact]
    public async Task A_link_ages_only_by_the_advances_after_it_was_made()
    {
        using HttpClient browser = new(_network.S3.CreateHandler());
        await PutAsync("a");
        string earlier = Presign();
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(59));
        string later = Presign();
        Assert.Equal(Text, await browser.GetStringAsync(earlier));

        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(1));

        using HttpResponseMessage expired = await browser.GetAsync(earlier);
        Assert.Equal(HttpStatusCode.Forbidden, expired.StatusCode);
        Assert.Contains("Request has expired", await expired.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(Text, await browser.GetStringAsync(later));

        string Presign() => _s3.GetPreSignedURL(new() { BucketName = Bucket, Key = "a", Expires = DateTime.UtcNow.AddHours(1) });
    }

    [Fact]
    public async Task A_signed_form_expires_by_the_clock_too()
    {
        using HttpClient browser = new(_network.S3.CreateHandler());
        CreatePresignedPostResponse signed =
            await _s3.CreatePresignedPostAsync(new() { BucketName = Bucket, Key = "a", Expires = DateTime.UtcNow.AddHours(1) });
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(59));
        Assert.Equal(HttpStatusCode.NoContent, await PostAsync());
        Assert.Equal(Text.Length, (await _s3.GetObjectMetadataAsync(Bucket, "a")).ContentLength);

        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync());

        async Task<HttpStatusCode> PostAsync()
        {
            using MultipartFormDataContent form = [];
            foreach ((string name, string value) in signed.Fields)
                form.Add(new StringContent(value), name);
            form.Add(new StringContent(Text), "file", "a.txt");
            await form.LoadIntoBufferAsync();
            using HttpResponseMessage response = await browser.PostAsync(signed.Url, form);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Many_faults_take_no_retries_from_a_later_client()
    {
        using (_network.S3.Inject(S3Fault.Error("InternalError"), count: int.MaxValue))
        {
            await Task.WhenAll(Enumerable.Range(0, 150).Select(
                _ => Assert.ThrowsAsync<AmazonS3Exception>(() => _s3.GetObjectAsync(Bucket, "a"))));
        }

        using IAmazonS3 later = _network.S3.CreateClient();
        _network.S3.Inject(S3Fault.Error("InternalError"), count: 2);
        Assert.Equal(HttpStatusCode.OK, (await later.ListObjectsV2Async(new() { BucketName = Bucket })).HttpStatusCode);
    }

    private Task<PutObjectResponse> PutAsync(string key) =>
        _s3.PutObjectAsync(new() { BucketName = Bucket, Key = key, ContentBody = Text });

    private async Task ConnectToPortAsync()
    {
        _s3.Dispose();
        AmazonS3Config config = new() { ServiceURL = $"{(await _network.ListenAsync()).S3}", ForcePathStyle = true };
        _s3 = new AmazonS3Client(_network.S3.AccessKey, _network.S3.SecretKey, config);
    }
}
