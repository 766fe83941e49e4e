using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Blobs;

namespace Walrus.Grains.Blobs;

/// <summary>
/// Finds the grains of blobs that are being stored. Orleans would first ask the directory where such a grain lives, and then register it
/// there: two round trips, although nearly every blob is new. An entry in the directory's cache skips the question. If the grain does
/// live elsewhere, the registration says so, and Orleans forwards the call.
/// </summary>
internal sealed class BlobGrains(IGrainFactory grains, ILocalSiloDetails silo, IGrainDirectoryCache? cache = null)
{
    /// <summary>Has Orleans use its usual cache, but one that this class can reach.</summary>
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

    public IBlobStoreGrain For(BlobId blob)
    {
        IBlobStoreGrain grain = grains.GetGrain<IBlobStoreGrain>(IBlobStoreGrain.KeyPrefix + blob);
        if (cache?.LookUp(grain.GetGrainId(), out _, out _) == false)
            cache.AddOrUpdate(new GrainAddress { GrainId = grain.GetGrainId(), SiloAddress = silo.SiloAddress }, version: 0);
        return grain;
    }
}
