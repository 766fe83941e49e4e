using System.Data.Common;
using Amazon.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>Tests that one call points an application at a network.</summary>
public sealed class ApplicationTests : IAsyncLifetime
{
    private static readonly Uri Elsewhere = new("https://gateway.invalid");
    private static readonly byte[] Content = [.. "hello"u8];

    private WalrusNetwork _network = null!;

    public async ValueTask InitializeAsync() => _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, LikeProduction = true });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_applications_client_keeps_its_options_and_other_HTTP_clients_stay_as_they_are(bool isRegisteredFirst)
    {
        ServiceCollection services = new();
        if (!isRegisteredFirst)
            services.UseWalrusNetwork(_network);
        services.AddWalrusClient(Elsewhere, static options => options.Encryption = EncryptionKey.Generate());
        services.AddHttpClient("other", static http => http.BaseAddress = Elsewhere);
        if (isRegisteredFirst)
            services.UseWalrusNetwork(_network);
        await using ServiceProvider application = services.BuildServiceProvider();

        WalrusClient client = application.GetRequiredService<WalrusClient>();
        WalrusBlob blob = await client.StoreAsync(Content);

        Assert.Equal(Content, await client.ReadAllBytesAsync(blob.BlobId));
        Assert.NotEqual(Content, await _network.Gateway.GetByteArrayAsync($"/v1/blobs/{blob.BlobId}"));
        Assert.Equal(Elsewhere, application.GetRequiredService<IHttpClientFactory>().CreateClient("other").BaseAddress);
    }

    [Fact]
    public async Task The_applications_S3_clients_are_replaced_and_missing_clients_are_added()
    {
        await using ServiceProvider application = new ServiceCollection()
            .AddKeyedSingleton<IAmazonS3>("archive", static (_, _) => throw new InvalidOperationException("This client would reach AWS."))
            .UseWalrusS3(_network).BuildServiceProvider();

        await application.GetRequiredKeyedService<IAmazonS3>("archive").PutBucketAsync("notes");

        Assert.Equal("notes", Assert.Single((await application.GetRequiredService<IAmazonS3>().ListBucketsAsync()).Buckets).BucketName);
        await _network.AssertAvailableAsync((await application.GetRequiredService<WalrusClient>().StoreAsync(Content)).BlobId);
    }

    [Fact]
    public async Task Clients_that_the_application_creates_itself_are_replaced()
    {
        await using ServiceProvider application = new ServiceCollection()
            .AddSingleton<WalrusClient>(static _ => throw new InvalidOperationException("This client would reach production."))
            .AddSingleton<AmazonS3Client>(static _ => throw new InvalidOperationException("This client would reach AWS."))
            .UseWalrusS3(_network).BuildServiceProvider();

        await application.GetRequiredService<AmazonS3Client>().PutBucketAsync("notes");
        await _network.AssertAvailableAsync((await application.GetRequiredService<WalrusClient>().StoreAsync(Content)).BlobId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_web_application_gets_its_connection_strings_and_clients_with_the_key_of_its_deployment(bool hasRootKey)
    {
        await _network.S3.CreateBucketAsync("photos");
        if (hasRootKey)
            _network.S3.GrantRootKey("photos");
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer().UseWalrusS3(_network, "db", "storage", "photos");
        await using WebApplication application = builder.Build();

        DbConnectionStringBuilder photos = new() { ConnectionString = application.Configuration.GetConnectionString("photos") };
        Assert.Equal(("photos", hasRootKey), ((string)photos["Bucket"], (string)photos["SecretKey"] == _network.S3.SecretKey));
        using IAmazonS3 byHand = _network.S3.CreateClient(new((string)photos["AccessKey"], (string)photos["SecretKey"]));
        foreach (IAmazonS3 s3 in new[] { byHand, application.Services.GetRequiredService<IAmazonS3>() })
        {
            await s3.PutObjectAsync(new() { BucketName = "photos", Key = "note", ContentBody = "hello" });
            Exception? refusal = await Record.ExceptionAsync(() => s3.PutBucketAsync("other"));
            Assert.Equal(hasRootKey, refusal is not AmazonS3Exception { ErrorCode: "AccessDenied" });
        }

        await _network.AssertAvailableAsync((await application.Services.GetRequiredService<WalrusClient>().StoreAsync(Content)).BlobId);
    }

    [Fact]
    public async Task Failures_name_their_cause_in_the_testers_terms()
    {
        WalrusBlob blob = await _network.Walrus.StoreAsync(Content, new() { Epochs = 1 });
        await _network.Clock.AdvanceEpochsAsync(1);

        WalrusException expired = await Assert.ThrowsAsync<WalrusException>(() => _network.Walrus.ReadAllBytesAsync(blob.BlobId));
        await Task.WhenAll(_network.Nodes[1].StopAsync(), _network.Nodes[3].StopAsync());
        TimeoutException halted = await Assert.ThrowsAsync<TimeoutException>(() => _network.Clock.AdvanceEpochsAsync(1));

        Assert.Contains("it expired when the clock reached epoch 2", expired.Message, StringComparison.Ordinal);
        Assert.EndsWith($"those that have not: {_network.Nodes[1]}, node-3.", halted.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_site_can_be_kept_for_a_year_as_in_the_guide()
    {
        using TemporaryFolder dist = new();
        await File.WriteAllBytesAsync(dist.Of("index.html"), Content);
        using WalrusAccount account = await _network.CreateAccountAsync();
        using WalrusClient walrus = _network.CreateClient(new() { Account = account });

        PublishedCollection game = await walrus.Collections.PublishAsync(dist.Path, new() { KeepFor = TimeSpan.FromDays(365) });
        WalrusSite site = await walrus.Sites.CreateAsync(game.Id, "game");

        Assert.Equal(Content, await _network.Gateway.GetByteArrayAsync($"/v1/sites/{site.Id}/index.html"));
    }
}
