using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;

namespace Walrus.Grains.Blobs;

/// <summary>
/// Resolves the grains of blobs that are being stored. By default, Orleans looks a grain up in the directory and then registers it, which
/// takes two round trips even though nearly every blob is new. Adding an entry to the directory cache skips the lookup. If the grain is
/// already active elsewhere, the registration detects that and Orleans forwards the call.
/// </summary>
internal sealed class BlobGrains(IGrainFactory grains, ILocalSiloDetails silo, IGrainDirectoryCache? cache = null)
{
    /// <summary>Registers Orleans' default directory cache as a service, so that this class can access it.</summary>
    public static void ShareDirectoryCache(IServiceCollection services)
    {
        services.Configure<GrainDirectoryOptions>(
            static options => options.CachingStrategy = GrainDirectoryOptions.CachingStrategyType.Custom);
        services.AddSingleton(static provider =>
        {
            GrainDirectoryOptions configured = provider.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value;
            return GrainDirectoryCacheFactory.CreateGrainDirectoryCache(
                provider, new GrainDirectoryOptions { CacheSize = configured.CacheSize });
        });
    }

    /// <summary>
    /// Deactivates idle blob grains after a minute. Storing a blob leaves an idle grain behind, which Orleans would keep for 15 minutes by
    /// default.
    /// </summary>
    public static void CollectSoon(GrainCollectionOptions options)
    {
        options.CollectionQuantum = TimeSpan.FromSeconds(10);
        options.ClassSpecificCollectionAge[typeof(BlobGrain).FullName!] = TimeSpan.FromMinutes(1);
    }

    public IBlobStoreGrain For(BlobId blob)
    {
        IBlobStoreGrain grain = grains.GetGrain<IBlobStoreGrain>(IBlobStoreGrain.KeyPrefix + blob);
        if (cache?.LookUp(grain.GetGrainId(), out _, out _) == false)
            cache.AddOrUpdate(new GrainAddress { GrainId = grain.GetGrainId(), SiloAddress = silo.SiloAddress }, version: 0);
        return grain;
    }
}
