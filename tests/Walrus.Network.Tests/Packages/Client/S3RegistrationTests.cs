using System.Collections.Concurrent;
using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class S3RegistrationTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    [Fact]
    public async Task AddWalrusS3Client_registers_a_client_whose_operations_are_traced_unlike_its_health_check()
    {
        await ConnectAsync("photos", "registered-photos");
        await ConnectAsync("quiet", "registered-photos");
        _builder.Configuration["Aspire:Walrus:S3:quiet:DisableTracing"] = "true";
        WalrusBucketSettings photos = _builder.AddWalrusS3Client("photos");
        _builder.AddKeyedWalrusS3Client("quiet", settings => settings.DisableHealthChecks = true, config => config.MaxErrorRetry = 1);
        using SpanList spans = new(photos.Name);
        _builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddProcessor(spans));
        using IHost host = _builder.Build();
        host.Services.GetRequiredService<TracerProvider>();
        IAmazonS3 s3 = host.Services.GetRequiredService<IAmazonS3>(), quiet = host.Services.GetRequiredKeyedService<IAmazonS3>("quiet");

        await s3.PutBucketAsync(photos.Name);
        await quiet.PutObjectAsync(new PutObjectRequest { BucketName = photos.Name, Key = "note", ContentBody = "hello" });
        Assert.Equal(5, (await s3.GetObjectMetadataAsync(photos.Name, "note")).ContentLength);
        await Assert.ThrowsAsync<NoSuchKeyException>(() => s3.GetObjectAsync(photos.Name, "missing"));
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(("Walrus.S3_photos", HealthStatus.Healthy), (Assert.Single(health.Entries).Key, health.Status));
        Assert.Equal(["S3.PutBucket ", "S3.GetObjectMetadata ", "S3.GetObject NoSuchKey"], spans.Ended);
        Assert.Equal(1, quiet.Config.MaxErrorRetry);
    }

    [Fact]
    public async Task The_health_check_names_a_missing_bucket_and_a_wrong_key()
    {
        await ConnectAsync("missing", "registered-nowhere");
        await ConnectAsync("refused", "registered-nowhere", secret: "not-the-secret");
        _builder.AddKeyedWalrusS3Client("missing");
        _builder.AddKeyedWalrusS3Client("refused");

        IReadOnlyDictionary<string, HealthReportEntry> checks = (await CheckHealthAsync()).Entries;

        Assert.All(checks.Values, static check => Assert.Equal(HealthStatus.Unhealthy, check.Status));
        Assert.Contains("does not exist", checks["Walrus.S3_missing"].Description, StringComparison.Ordinal);
        Assert.Contains("access key is invalid", checks["Walrus.S3_refused"].Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Links_and_unsigned_uploads_work_without_TLS()
    {
        await ConnectAsync("photos", "registered-links");
        WalrusBucketSettings photos = _builder.AddWalrusS3Client("photos");
        using IHost host = _builder.Build();
        IAmazonS3 s3 = host.Services.GetRequiredService<IAmazonS3>();
        await s3.PutBucketAsync(photos.Name);
        PutObjectRequest upload = new() { BucketName = photos.Name, Key = "a", ContentBody = "hello", DisablePayloadSigning = true };
        GetPreSignedUrlRequest link = new() { BucketName = photos.Name, Key = "a", Expires = DateTime.UtcNow.AddHours(1) };
        using HttpClient browser = new();

        await s3.PutObjectAsync(upload);

        Assert.True(upload.DisablePayloadSigning);
        Assert.Equal("hello", await browser.GetStringAsync(await s3.GetPreSignedURLAsync(link)));
        Assert.True(s3.Config.GetWebProxy().IsBypassed(new Uri(photos.ServiceUrl)));
    }

    [Fact]
    public async Task A_second_client_with_another_key_is_refused()
    {
        await ConnectAsync("photos", "photos");
        _builder.Configuration["ConnectionStrings:same"] = $"{_builder.Configuration["ConnectionStrings:photos"]}-too";
        _builder.Configuration["ConnectionStrings:other"] = $"{_builder.Configuration["ConnectionStrings:photos"]};AccessKey=other";
        _builder.AddWalrusS3Client("photos");
        _builder.AddWalrusS3Client("same");

        Exception refusal = Assert.Throws<InvalidOperationException>(() => _builder.AddWalrusS3Client("other"));

        Assert.Contains("AddKeyedWalrusS3Client(\"other\")", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_a_test_each_client_has_a_key_for_only_its_bucket()
    {
        foreach (string name in new[] { "first", "second" })
        {
            await Network.S3.CreateBucketAsync($"only-{name}");
            _builder.Configuration[$"ConnectionStrings:{name}"] = $"Endpoint=http://a.invalid;AccessKey=a;SecretKey=b;Bucket=only-{name}";
        }

        _builder.AddWalrusS3Client("first");
        _builder.AddKeyedWalrusS3Client("second");
        _builder.Services.UseWalrusS3(Network);
        using IHost host = _builder.Build();

        foreach ((string? key, string own, string other) in new[] { (null, "first", "second"), ("second", "second", "first") })
        {
            IAmazonS3 s3 = host.Services.GetRequiredKeyedService<IAmazonS3>(key);
            await s3.ListObjectsAsync($"only-{own}");
            AmazonS3Exception refusal = await Assert.ThrowsAnyAsync<AmazonS3Exception>(() => s3.ListObjectsAsync($"only-{other}"));
            Assert.Equal("AccessDenied", refusal.ErrorCode);
        }
    }

    [Fact, Scenario]
    public async Task The_health_check_is_Degraded_while_all_nodes_are_stopped()
    {
        await using WalrusNetwork own = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        await own.S3.CreateBucketAsync("photos");
        _builder.Configuration["ConnectionStrings:photos"] = "Endpoint=http://walrus.invalid;AccessKey=a;SecretKey=b;Bucket=photos";
        _builder.AddWalrusS3Client("photos");
        _builder.Services.UseWalrusS3(own);
        using IHost host = _builder.Build();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        await own.Nodes[3].StopAsync();
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);

        await Task.WhenAll(own.Nodes.Select(static node => node.StopAsync()));

        Assert.Equal(HealthStatus.Degraded, (await health.CheckHealthAsync()).Status);
    }

    [Theory, InlineData(TargetMode.Refusing), InlineData(TargetMode.Resetting), InlineData(TargetMode.Silent)]
    public async Task The_health_check_fails_if_the_server_does_not_respond(TargetMode mode)
    {
        using WebhookTarget server = await WebhookTarget.StartAsync(mode);
        _builder.Configuration["ConnectionStrings:photos"] =
            $"Endpoint={server.Url.GetLeftPart(UriPartial.Authority)};AccessKey=id;SecretKey=secret;Bucket=photos";
        _builder.AddWalrusS3Client("photos");
        _builder.Services.Configure<HealthCheckServiceOptions>(
            static options => options.Registrations.Single().Timeout = TimeSpan.FromMilliseconds(300));

        Assert.Equal(HealthStatus.Unhealthy, (await CheckHealthAsync()).Status);
    }

    private async Task ConnectAsync(string name, string bucket, string? secret = null) =>
        _builder.Configuration[$"ConnectionStrings:{name}"] = $"Endpoint={(await Network.ListenAsync()).S3};"
            + $"AccessKey={Network.S3.AccessKey};SecretKey={secret ?? Network.S3.SecretKey};Bucket={bucket}";

    private async Task<HealthReport> CheckHealthAsync()
    {
        using IHost host = _builder.Build();
        return await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
    }

    private sealed class SpanList(string bucket) : BaseProcessor<Activity>
    {
        public ConcurrentQueue<string> Ended { get; } = [];

        public override void OnEnd(Activity data)
        {
            if (bucket.Equals(data.GetTagItem("aws.s3.bucket")))
                Ended.Enqueue($"{data.DisplayName} {data.GetTagItem("error.type")}{data.StatusDescription}");
        }
    }
}
