using System.Net;
using Amazon.S3;
using Walrus.Testing;
using Xunit;

/// <summary>Examples for docs/use/testing.md. Copy them into a project that references Walrus.Testing.S3 and xUnit.</summary>
public class MoreFaultTests
{
    [Fact]
    public async Task A_broken_download_is_noticed()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        using IAmazonS3 s3 = network.S3.CreateClient();
        await network.S3.CreateBucketAsync("notes");
        await s3.PutObjectAsync(new() { BucketName = "notes", Key = "a", ContentBody = "hello" });
        network.S3.Inject(S3Fault.BrokenBody, "GetObject", "notes", "a");

        using var download = await s3.GetObjectAsync("notes", "a");

        await Assert.ThrowsAnyAsync<IOException>(() => download.ResponseStream.CopyToAsync(Stream.Null));
    }

    [Fact]
    public async Task An_upload_whose_response_was_lost_is_not_stored_twice()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        using IAmazonS3 s3 = network.S3.CreateClient();
        await network.S3.CreateBucketAsync("notes", versioning: true);
        network.S3.Inject(S3Fault.LostResponse, "PutObject");

        // The SDK repeats the upload. Without the condition, that would store a second version.
        var repeated = await Assert.ThrowsAsync<AmazonS3Exception>(
            () => s3.PutObjectAsync(new() { BucketName = "notes", Key = "a", ContentBody = "hello", IfNoneMatch = "*" }));

        Assert.Equal(HttpStatusCode.PreconditionFailed, repeated.StatusCode);
        Assert.Single((await s3.ListVersionsAsync("notes")).Versions);
    }

    [Fact]
    public async Task A_link_has_expired_after_a_day()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true, LinksFollowClock = true });
        using IAmazonS3 s3 = network.S3.CreateClient();
        using HttpClient browser = new(network.S3.CreateHandler());
        await network.S3.CreateBucketAsync("notes");
        await s3.PutObjectAsync(new() { BucketName = "notes", Key = "a", ContentBody = "hello" });
        string link = s3.GetPreSignedURL(new() { BucketName = "notes", Key = "a", Expires = DateTime.UtcNow.AddDays(1) });

        Assert.Equal("hello", await browser.GetStringAsync(link));
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync(link)).StatusCode);
    }
}
