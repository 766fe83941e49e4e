using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Http.Resilience;
using OpenTelemetry.Trace;

namespace Walrus.Packages.Tests;

public sealed class RegistrationTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    [Fact]
    public async Task A_service_gets_clients_health_checks_and_traces_from_its_configuration()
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
        await FailsAsync(WalrusError.DecryptionFailed, host.Services.GetRequiredKeyedService<WalrusClient>("archive").OpenReadAsync(blob.BlobId));
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(("Walrus", HealthStatus.Healthy), (Assert.Single(health.Entries).Key, health.Status));
        host.Services.GetRequiredService<TracerProvider>();
        using ActivitySource traces = new(WalrusClient.ActivitySourceName);
        Assert.True(traces.HasListeners());
    }

    [Fact]
    public void The_timeouts_of_service_defaults_do_not_apply()
    {
        ServiceCollection services = new();
        string name = services.AddWalrusClient(new Uri("http://gateway.test")).Name;
        services.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler());
        using ServiceProvider provider = services.BuildServiceProvider();
        IHttpMessageHandlerFactory handlers = provider.GetRequiredService<IHttpMessageHandlerFactory>();

        Assert.True(IsResilient(handlers.CreateHandler("other")));
        Assert.False(IsResilient(handlers.CreateHandler(name)));

        static bool IsResilient(HttpMessageHandler? handler) => handler is ResilienceHandler || (handler is DelegatingHandler outer && IsResilient(outer.InnerHandler));
    }

    [Theory, InlineData("Encryption"), InlineData("Account"), InlineData("TrustedGenesis")]
    public void A_key_in_the_configuration_is_not_silently_ignored(string option)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = "Endpoint=http://gateway.test";
        builder.Configuration[$"Aspire:Walrus:Client:Options:{option}"] = "c2VjcmV0";

        Assert.Contains($"Options:{option}", Assert.Throws<InvalidOperationException>(() => builder.AddWalrusClient("storage")).Message);
    }

    [Theory, InlineData(null), InlineData("Host=gateway.test"), InlineData("gateway.test:80")]
    public void A_missing_or_invalid_connection_string_is_named(string? connection)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:storage"] = connection;

        Assert.Contains("ConnectionStrings:storage", Assert.Throws<InvalidOperationException>(() => builder.AddWalrusClient("storage")).Message, StringComparison.Ordinal);
    }
}
