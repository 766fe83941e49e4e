using Amazon.Runtime;
using Amazon.S3;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Walrus.Testing;

/// <summary>Connects the AWS SDK to the S3 interface of a <see cref="WalrusNetwork"/>.</summary>
public static class WalrusS3Extensions
{
    // This package does not reference Walrus.Aspire.Client, which registers these settings for each bucket of an application.
    private const string BucketSettings = "Walrus.WalrusBucketSettings";

    /// <summary>Creates a client that reaches the buckets in memory. The caller must dispose it.</summary>
    /// <param name="buckets">The network's S3 interface.</param>
    /// <param name="key">A key from <see cref="WalrusTestBuckets.CreateKeyAsync"/>, or null for the root key.</param>
    public static IAmazonS3 CreateClient(this WalrusTestBuckets buckets, WalrusTestKey? key = null)
    {
        ArgumentNullException.ThrowIfNull(buckets);
        AmazonS3Config config = WalrusS3Client.CreateConfig(buckets.Url);
        config.HttpClientFactory = new InMemory(buckets);

        // The SDK keeps one quota of retries for each URL in the whole process, so one test's faults would take the next one's retries.
        config.ThrottleRetries = false;
        return new WalrusS3Client(key?.AccessKey ?? buckets.AccessKey, key?.SecretKey ?? buckets.SecretKey, config);
    }

    /// <summary>
    /// Works like <see cref="WalrusNetworkExtensions.UseWalrusNetwork(IServiceCollection, WalrusNetwork)"/>, and also registers an
    /// <see cref="IAmazonS3"/>. It replaces those that are registered already, with or without a service key. A client for a bucket, such
    /// as that of <c>AddWalrusS3Client</c>, gets a key for only that bucket. Any other gets the root key.
    /// </summary>
    public static IServiceCollection UseWalrusS3(this IServiceCollection services, WalrusNetwork network) =>
        ReplaceClients(services.UseWalrusNetwork(network), network, connectionNames: []);

    /// <summary>
    /// Works like <see cref="WalrusNetworkExtensions.UseWalrusNetwork(IWebHostBuilder, WalrusNetwork, string[])"/>, and also replaces the
    /// application's <see cref="IAmazonS3"/> services. A client that is for no particular bucket gets a key for all the named ones.
    /// </summary>
    public static IWebHostBuilder UseWalrusS3(this IWebHostBuilder web, WalrusNetwork network, params string[] connectionNames) =>
        web.UseWalrusNetwork(network, connectionNames).ConfigureServices(services => ReplaceClients(services, network, connectionNames));

    private static IServiceCollection ReplaceClients(IServiceCollection services, WalrusNetwork network, string[] connectionNames)
    {
        Type[] types = [typeof(IAmazonS3), typeof(AmazonS3Client)];
        ServiceDescriptor[] registered = [.. services.Where(service => types.Contains(service.ServiceType))];
        foreach (ServiceDescriptor service in registered)
            services.Remove(service);
        IEnumerable<(Type, object?)> replaced = registered.Select(static service => (service.ServiceType, service.ServiceKey));
        foreach ((Type type, object? key) in replaced.Append((typeof(IAmazonS3), null)).Distinct())
        {
            string[] buckets = ListBuckets(services, key) is [_, ..] own ? own : connectionNames;
            services.AddKeyedSingleton(type, key, (_, _) => network.S3.CreateClient(network.S3.GetApplicationKey(buckets)));
        }

        return services;
    }

    /// <summary>Lists the buckets whose settings are registered under a service key.</summary>
    private static string[] ListBuckets(IServiceCollection services, object? key) =>
    [
        .. from service in services
           where service.ServiceType.FullName == BucketSettings && Equals(service.ServiceKey, key)
           let settings = service.IsKeyedService ? service.KeyedImplementationInstance : service.ImplementationInstance
           where settings is not null
           select (string)service.ServiceType.GetProperty("Name")!.GetValue(settings)!,
    ];

    private sealed class InMemory(WalrusTestBuckets buckets) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(buckets.CreateHandler());
    }
}
