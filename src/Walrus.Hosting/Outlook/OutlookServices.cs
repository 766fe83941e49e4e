using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Walrus.Dashboard.Contents;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Maintenance;
using Walrus.S3.Protocol.Endpoints;

namespace Walrus.Hosting.Outlook;

internal static class OutlookServices
{
    /// <summary>Registers the outlook and the sources that do not depend on a role. S3 and the keeper register their own sources.</summary>
    public static void AddOutlook(this IServiceCollection services, ProcessParts parts)
    {
        services.TryAddHistory(file: null);
        services.AddSingleton<OutlookRegistry>();
        services.AddSingleton<SpendingMeter>().AddSingleton<FallbackForecast>();
        services.AddSingleton<IOutlookSource, LedgerOutlook>();
        services.AddSingleton<IOutlookSource, RenewalOutlook>();
        if (parts.Gateway is not null || parts.Dashboard is not null)
        {
            services.AddSingleton<BlobContents>().AddSingleton<CollectionLifespans>().AddSingleton<EarliestParts>();
            services.AddSingleton<IOutlookSource, ContentOutlook>();
        }

        // Node-only processes in a cluster would just duplicate the gateways' reports.
        bool isOnlyNode = parts is { Gateway: null, Dashboard: null };
        if (parts is { S3: null, Keys: { } keys } && !(isOnlyNode && keys.Derives))
            services.AddSingleton<IOutlookSource>(provider => ActivatorUtilities.CreateInstance<IdleS3Outlook>(provider, keys));
        services.AddJob<OutlookJob>();
    }

    /// <summary>Monitors a server's disks, and keeps the history in its data folder. Call it before <see cref="AddOutlook"/>.</summary>
    public static void AddDiskOutlook(this IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (options.DataFolder is not { } data)
            return;
        DiskUser[] users =
        [
            .. from hosted in parts.Nodes
               where hosted.Node.Disk is not null
               select new DiskUser(hosted.Node.Name, StorageFactory.SliverFolder(options, hosted.Node.Name), IsNode: true),
            new("data", data),
            new("ledger", StorageFactory.JournalFolder(options))
            {
                BytesPerRenewal = options.Journal == StorageKind.Local ? LedgerGrowth.JournalBytesPerRenewal : 0,
                IsPruned = options.JournalSize != JournalLimit.None && !options.IsCluster,
            },
            new("spool", parts.Gateway?.SpoolFolder ?? data),
        ];
        services.AddSingleton(provider =>
            new DiskOutlook(users, parts.Disks, provider.GetRequiredService<LedgerReplica>(), provider.GetRequiredService<NetworkClock>()));
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<DiskOutlook>());
        services.AddSingleton<ISliverDisks>(static provider => provider.GetRequiredService<DiskOutlook>());
        services.AddSingleton(provider => new DataDiskCheck(DiskOutlook.GroupByDisk(users), provider.GetRequiredService<HealthRegistry>()));
        services.AddJob<DataDiskCheck>();
        services.TryAddHistory(new DataFolder(data).Outlook);
        services.AddEmergencySpace([new("data", data), new("ledger", StorageFactory.JournalFolder(options))]);
    }

    private static void AddEmergencySpace(this IServiceCollection services, DiskUser[] users)
    {
        string[] folders = [.. DiskOutlook.GroupByDisk(users).Select(static disk => disk[0].Folder)];
        services.AddSingleton(provider => new EmergencySpace(
            folders, provider.GetRequiredService<HealthRegistry>(), provider.GetRequiredService<ILogger<EmergencySpace>>()));
        services.AddSingleton<IEmergencySpace>(static provider => provider.GetRequiredService<EmergencySpace>());
        services.AddJob<EmergencySpace>();
    }

    private static void TryAddHistory(this IServiceCollection services, string? file) =>
        services.TryAddSingleton(provider => new OutlookHistory(file, provider.GetRequiredService<ILogger<OutlookHistory>>()));
}
