using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Walrus.Gateway;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Keeping;
using Walrus.S3.Listing;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using Walrus.S3.Signing;
using Walrus.S3.Uploads;
using Walrus.Storage.Spooling;

namespace Walrus.S3;

/// <summary>Registers the S3 interface and its keepers. The host serves <see cref="S3Api"/>.</summary>
internal static class S3Services
{
    public static void AddS3(this IServiceCollection services, S3Options options)
    {
        services.TryAddSingleton(new SpoolSpace(options.SpoolFolder, options.Gateway.EncodeMemory / 8, options.Gateway.Limits.SpoolBytes));
        services.AddSingleton(provider => StoreResources.Create(provider, options.Gateway));
        services.AddSingleton(options);
        services.AddSingleton<ISqlEngine>(_ => options.PostgresConnection is { } connection ? new PostgresEngine(connection) : new SqliteEngine(options.Folder));
        services.AddSingleton<NameDatabase>().AddSingleton<AccessKeys>().AddSingleton<Authenticator>().AddSingleton<S3Metrics>();
        services.AddSingleton<BlobAccount>().AddSingleton<BlobNetwork>().AddSingleton<QuiltBatcher>().AddSingleton<ContentStore>().AddSingleton<ContentReader>();
        services.AddSingleton<BucketEndpoints>().AddSingleton<ListEndpoints>().AddSingleton<ReadEndpoints>().AddSingleton<WriteEndpoints>();
        services.AddSingleton<Copier>().AddSingleton<MultipartEndpoints>().AddSingleton<ManagementEndpoints>().AddSingleton<S3Routes>().AddSingleton<S3Api>();
        services.AddSingleton<NameSnapshots>().AddSingleton<BucketKeeper>().AddSingleton<AccountKeeper>().AddSingleton<KeeperDriver>();
        services.AddHostedService(static provider => provider.GetRequiredService<KeeperDriver>());
    }
}
