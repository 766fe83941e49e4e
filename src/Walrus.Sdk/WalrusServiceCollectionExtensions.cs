using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Http;

namespace Walrus;

/// <summary>Registers a <see cref="WalrusClient"/>.</summary>
public static class WalrusServiceCollectionExtensions
{
    private const string ClientName = "Walrus";

    /// <summary>Registers a singleton client for a gateway, and returns the builder of its HTTP client.</summary>
    public static IHttpClientBuilder AddWalrusClient(
        this IServiceCollection services, Uri gateway, Action<WalrusClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        WalrusClientOptions options = new();
        configure?.Invoke(options);
        return Register(services, serviceKey: null, gateway, options);
    }

    /// <summary>Returns whether <see cref="Register"/> gives this name to an HTTP client.</summary>
    internal static bool IsClientName(string? name) =>
        name == ClientName || name?.StartsWith($"{ClientName}_", StringComparison.Ordinal) == true;

    internal static IHttpClientBuilder Register(IServiceCollection services, string? serviceKey, Uri gateway, WalrusClientOptions options)
    {
        WalrusClient.RequireGateway(gateway);
        string name = serviceKey is null ? ClientName : $"{ClientName}_{serviceKey}";
        // Walrus.Testing recognizes these registrations by their factory, which the container would wrap if it were given a null key.
        if (serviceKey is null)
            services.AddSingleton(Create);
        else
            services.AddKeyedSingleton(serviceKey, (provider, _) => Create(provider));
        return services.AddHttpClient(name, http => (http.BaseAddress, http.Timeout) = (gateway, Timeout.InfiniteTimeSpan))
            .ConfigurePrimaryHttpMessageHandler(WalrusClient.CreateSockets)
            .AddHttpMessageHandler(static () => new ProxyBlame())
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan)
            .ConfigureAdditionalHttpMessageHandlers(static (handlers, _) =>
            {
                // The client does its own retries. The resilience handler from service defaults would cancel uploads after ten seconds.
                foreach (DelegatingHandler handler in
                    handlers.Where(static handler => handler.GetType().Name == "ResilienceHandler").ToArray())
                    handlers.Remove(handler);
            });

        WalrusClient Create(IServiceProvider provider) =>
            new(provider.GetRequiredService<IHttpClientFactory>().CreateClient(name), options);
    }
}
