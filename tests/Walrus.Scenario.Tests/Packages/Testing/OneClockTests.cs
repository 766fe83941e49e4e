using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Ledger.Networks;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>Tests that one clock drives the ledger and S3 in a network with <c>LikeProduction</c>.</summary>
public sealed class OneClockTests : IAsyncDisposable
{
    private const string Bucket = "notes", Key = "a";

    private static readonly WalrusNetworkOptions Daily = new() { LikeProduction = true };

    private WalrusNetwork _network = null!;
    private IAmazonS3 _s3 = null!;

    private DateTime Now => _network.Clock.Read().Now.UtcDateTime;

    public ValueTask DisposeAsync()
    {
        _s3?.Dispose();
        return _network?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_lifecycle_rule_deletes_at_the_first_midnight_after_30_days()
    {
        await StartAsync(Daily);
        LifecycleRule rule = new() { Status = "Enabled", Filter = new(), Expiration = new() { Days = 30 } };
        await _s3.PutLifecycleConfigurationAsync(Bucket, new() { Rules = [rule] });
        await PutAsync();

        await _network.Clock.AdvanceAsync(Now.Date.AddDays(31).AddSeconds(-1) - Now);
        Assert.Equal(1, (await _s3.ListObjectsV2Async(new() { BucketName = Bucket })).KeyCount);
        await _network.Clock.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(0, (await _s3.ListObjectsV2Async(new() { BucketName = Bucket })).KeyCount);
    }

    [Fact]
    public async Task One_long_advance_applies_each_lifecycle_rule_on_its_day()
    {
        await StartAsync(Daily with { Nodes = 4, Epoch = TimeSpan.FromDays(90) });
        LifecycleRule rule = new() { Status = "Enabled", Filter = new(), Expiration = new() { Days = 3 } };
        rule.NoncurrentVersionExpiration = new() { NoncurrentDays = 2 };
        await _s3.PutLifecycleConfigurationAsync(Bucket, new() { Rules = [rule] });
        await PutAsync();

        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(8));

        Assert.DoesNotContain((await _s3.ListVersionsAsync(Bucket)).Versions ?? [], static version => version.IsDeleteMarker != true);
    }

    [Fact]
    public async Task The_clock_starts_when_the_network_does_however_old_its_options_are()
    {
        WalrusNetworkOptions options = Daily with { Nodes = 4 };
        DateTimeOffset made = options.StartTime;
        await Until("the next second has begun", () => TimeProvider.System.GetUtcNow() >= made.AddSeconds(1));

        await StartAsync(options);

        Assert.True(Now > made);
    }

    [Fact]
    public async Task A_lock_refuses_a_deletion_and_allows_it_a_year_later()
    {
        await StartAsync(Daily with { Epoch = TimeSpan.FromDays(14) });
        PutObjectResponse put = await _s3.PutObjectAsync(new()
        {
            BucketName = Bucket,
            Key = Key,
            ContentBody = "deed",
            ObjectLockMode = ObjectLockMode.Compliance,
            ObjectLockRetainUntilDate = Now.AddDays(365),
        });

        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(364));
        await AssertDeniedAsync(() => _s3.DeleteObjectAsync(Bucket, Key, put.VersionId));
        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(1));
        (await _s3.GetObjectAsync(Bucket, Key)).Dispose();
        await _s3.DeleteObjectAsync(Bucket, Key, put.VersionId);
    }

    [Fact]
    public async Task Objects_events_and_keys_follow_the_clock_while_signatures_follow_the_machine()
    {
        await StartAsync(Daily);
        WalrusTestKey key = await _network.S3.CreateKeyAsync([Bucket], expires: Now.AddDays(2));
        using IAmazonS3 limited = _network.S3.CreateClient(key);
        await limited.ListObjectsV2Async(new() { BucketName = Bucket });
        DateTime soon = DateTime.UtcNow.AddHours(1);
        string link = await _s3.GetPreSignedURLAsync(new() { BucketName = Bucket, Key = Key, Expires = soon, Protocol = Protocol.HTTP });
        CreatePresignedPostResponse form = await _s3.CreatePresignedPostAsync(new() { BucketName = Bucket, Key = "b", Expires = soon });
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await _network.S3.AddWebhookAsync(Bucket, target.Url);

        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(3));
        await PutAsync();

        Assert.Equal(Now, (await _s3.GetObjectMetadataAsync(Bucket, Key)).LastModified!.Value, TimeSpan.FromSeconds(1));
        Assert.Equal(Now, (DateTime)(await target.WaitForAsync(1))[0].Record["eventTime"]!, TimeSpan.FromSeconds(1));
        await AssertDeniedAsync(() => limited.ListObjectsV2Async(new() { BucketName = Bucket }));
        using HttpClient http = new(_network.S3.CreateHandler());
        Assert.Equal("hello", await http.GetStringAsync(link));
        using MultipartFormDataContent fields = [];
        foreach ((string name, string value) in form.Fields)
            fields.Add(new StringContent(value), name);
        fields.Add(new StringContent("posted"), "file", "b");
        Assert.Equal(HttpStatusCode.NoContent, (await http.PostAsync(form.Url, fields)).StatusCode);
    }

    [Fact]
    public async Task Versions_of_the_same_instant_keep_their_order()
    {
        await StartAsync(Daily);
        List<string> written = [];
        for (int version = 0; version < 5; version++)
            written.Insert(0, (await PutAsync()).VersionId);

        Assert.Equal(written, (await _s3.ListVersionsAsync(Bucket)).Versions.Select(static version => version.VersionId));
    }

    [Fact]
    public async Task A_blob_lasts_until_a_date_of_the_machines_clock()
    {
        await StartAsync(Daily);
        WalrusBlob blob = await _network.Walrus.StoreAsync("hello"u8.ToArray(), new() { ExpiresOn = DateTimeOffset.Now.AddDays(4) });

        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(4));
        await _network.AssertAvailableAsync(blob.BlobId);
        await _network.Clock.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.Null(await _network.Walrus.FindAsync(blob.BlobId));
        Assert.Equal(6u, _network.Clock.Read().Epoch.Value);
        Assert.True(_network.Ledger.Read(static machine => machine.State.IsActive(Feature.KeptShards)));
    }

    [Fact]
    public async Task Without_the_option_epochs_last_an_hour_and_S3_has_the_machines_date()
    {
        await StartAsync(new() { Nodes = 4 });
        await _network.Clock.AdvanceAsync(TimeSpan.FromHours(3));
        DateTime before = DateTime.UtcNow.AddSeconds(-1);
        await PutAsync();

        Assert.Equal((new DateTime(2026, 1, 1, 3, 0, 0, DateTimeKind.Utc), 4u), (Now, _network.Clock.Read().Epoch.Value));
        Assert.InRange((await _s3.GetObjectMetadataAsync(Bucket, Key)).LastModified!.Value, before, DateTime.UtcNow);
    }

    private static async Task AssertDeniedAsync(Func<Task> call) =>
        Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAnyAsync<AmazonS3Exception>(call)).StatusCode);

    private async Task StartAsync(WalrusNetworkOptions options)
    {
        _network = await WalrusNetwork.StartAsync(options);
        _s3 = _network.S3.CreateClient();
        await _s3.PutBucketAsync(new PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = true });
    }

    private Task<PutObjectResponse> PutAsync() => _s3.PutObjectAsync(new() { BucketName = Bucket, Key = Key, ContentBody = "hello" });
}
