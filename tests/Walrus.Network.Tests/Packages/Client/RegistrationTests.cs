using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Http.Resilience;
using OpenTelemetry.Trace;
using Walrus.Gateway.Authentication;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class RegistrationTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    [Fact]
    public async Task AddWalrusClient_registers_clients_health_checks_and_tracing_from_configuration()
    {
        Uri gateway = (await Network.ListenAsync()).Gateway;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = $"Endpoint={gateway}";
        builder.Configuration["Aspire:Walrus:Client:archive:Endpoint"] = $"{gateway}";
        builder.Configuration["Aspire:Walrus:Client:archive:DisableHealthChecks"] = "true";
        builder.Configuration["Aspire:Walrus:Client:Options:MaxAttempts"] = "2";
        builder.AddWalrusClient("storage", settings => Assert.Equal(new WalrusClientOptions { MaxAttempts = 2 }, settings.Options));
        builder.AddKeyedWalrusClient("archive", settings => settings.Options.Encryption = EncryptionKey.Generate());
        using IHost host = builder.Build();

        WalrusBlob blob = await host.Services.GetRequiredService<WalrusClient>().StoreAsync(NewContent());

        await Network.AssertAvailableAsync(blob.BlobId);
        await FailsAsync(
            WalrusError.DecryptionFailed, host.Services.GetRequiredKeyedService<WalrusClient>("archive").OpenReadAsync(blob.BlobId));
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(("Walrus", HealthStatus.Healthy), (Assert.Single(health.Entries).Key, health.Status));
        host.Services.GetRequiredService<TracerProvider>();
        using ActivitySource traces = new(WalrusClient.ActivitySourceName);
        Assert.True(traces.HasListeners());
    }

    [Theory, InlineData("a+secret="), InlineData("0x0123abcd")]
    public void A_token_secret_in_the_connection_string_signs_a_new_token_for_each_store(string secret)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = $"Endpoint=http://gateway.test;TokenSecret={secret}";
        Func<string?>? tokens = null;
        builder.AddWalrusClient("storage", settings => tokens = settings.Options.UploadTokens);

        TokenKey key = TokenKey.Parse(TokenAlgorithm.HS256, secret);
        (UploadToken first, UploadToken second) = (UploadToken.Parse(tokens!()!, key), UploadToken.Parse(tokens()!, key));

        Assert.NotEqual(first.Id, second.Id);
        Assert.True(first.Expiry > first.IssuedAt);
    }

    [Fact]
    public void AddWalrusBucket_reads_the_bucket_settings_from_the_connection_string()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:photos"] = "Endpoint=http://s3.test:7/;AccessKey=id;SecretKey=a=b+c;Bucket=our.photos";
        builder.Configuration["ConnectionStrings:notes"] = "endpoint=https://s3.test;accesskey=id;secretkey=secret;bucket=notes";
        WalrusBucketSettings photos = builder.AddWalrusBucket("photos");
        builder.AddKeyedWalrusBucket("notes");
        using IHost host = builder.Build();

        Assert.Equal(
            ("http://s3.test:7", "id", "a=b+c", "our.photos"), (photos.ServiceUrl, photos.AccessKey, photos.SecretKey, photos.Name));
        Assert.Same(photos, host.Services.GetRequiredService<WalrusBucketSettings>());
        Assert.Equal("notes", host.Services.GetRequiredKeyedService<WalrusBucketSettings>("notes").Name);
        Assert.Equal("http://s3.test:7/our.photos/a/b%20%23%3F%2B.jpg", photos.GetObjectUrl("a/b #?+.jpg").AbsoluteUri);
        Assert.Equal("http://s3.test:7/our.photos/..%2Fnotes%2Fa", photos.GetObjectUrl("../notes/a").AbsoluteUri);
    }

    [Theory]
    [InlineData(null, "WithReference")]
    [InlineData("Endpoint=http://gateway.test", "has no Bucket")]
    [InlineData("Endpoint=s3.test;AccessKey=id;SecretKey=hidden;Bucket=photos", "invalid Endpoint")]
    [InlineData("SecretKey=\"hidden", "is malformed")]
    public void An_invalid_bucket_connection_string_throws_without_revealing_the_secret(string? connection, string words)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:photos"] = connection;

        string message = Assert.Throws<InvalidOperationException>(() => builder.AddWalrusBucket("photos")).Message;

        Assert.All([words, "ConnectionStrings:photos"], part => Assert.Contains(part, message, StringComparison.Ordinal));
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_default_resilience_handler_is_not_applied_to_the_client()
    {
        ServiceCollection services = new();
        string name = services.AddWalrusClient(new Uri("http://gateway.test")).Name;
        services.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler());
        using ServiceProvider provider = services.BuildServiceProvider();
        IHttpMessageHandlerFactory handlers = provider.GetRequiredService<IHttpMessageHandlerFactory>();

        Assert.True(IsResilient(handlers.CreateHandler("other")));
        Assert.False(IsResilient(handlers.CreateHandler(name)));

        static bool IsResilient(HttpMessageHandler? handler) =>
            handler is ResilienceHandler || (handler is DelegatingHandler outer && IsResilient(outer.InnerHandler));
    }

    [Theory, InlineData("Encryption"), InlineData("Account"), InlineData("TrustedGenesis")]
    public void Setting_Encryption_Account_or_TrustedGenesis_in_configuration_throws(string option)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = "Endpoint=http://gateway.test";
        builder.Configuration[$"Aspire:Walrus:Client:Options:{option}"] = "c2VjcmV0";

        Assert.Contains($"Options:{option}", Assert.Throws<InvalidOperationException>(() => builder.AddWalrusClient("storage")).Message);
    }

    [Theory, InlineData(null), InlineData("Host=gateway.test"), InlineData("gateway.test:80")]
    public void A_missing_or_invalid_connection_string_throws_with_its_name(string? connection)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = connection;

        Assert.Contains(
            "ConnectionStrings:storage", Assert.Throws<InvalidOperationException>(() => builder.AddWalrusClient("storage")).Message,
            StringComparison.Ordinal);
    }
}
