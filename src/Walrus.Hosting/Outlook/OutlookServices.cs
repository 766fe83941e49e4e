using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Jobs;
using Walrus.Grains.Outlook;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Outlook;

internal static class OutlookServices
{
    /// <summary>Adds the outlook and the sources that need no role's internals. S3 and the keeper add their own.</summary>
    public static void AddOutlook(this IServiceCollection services, ProcessParts parts)
    {
        services.TryAddHistory(file: null);
        services.AddSingleton<OutlookBoard>();
        services.AddSingleton<SpendingMeter>();
        services.AddSingleton<IOutlookSource, LedgerOutlook>();
        services.AddSingleton<IOutlookSource, RenewalOutlook>();
        if (parts.Gateway is not null || parts.Dashboard is not null)
            services.AddSingleton<IOutlookSource, ContentOutlook>();
        services.AddJob<OutlookJob>();
    }

    /// <summary>Watches a server's disks, and keeps the history in its data folder. Call it before <see cref="AddOutlook"/>.</summary>
    public static void AddDiskOutlook(this IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (options.DataFolder is not { } data)
            return;
        DiskUser[] users =
        [
            .. from hosted in parts.Nodes
               where hosted.Node.Disk is not null
               select new DiskUser(hosted.Node.Name, StorageFactory.SliverFolder(options, hosted.Node.Name), IsNode: true),
            .. from disk in parts.Disks?.All ?? []
               where disk is { IsListed: true, Absence: null }
               select new DiskUser(disk.Name, disk.Folder) { Listed = disk },
            new("data", data),
            new("ledger", StorageFactory.JournalFolder(options)),
            new("spool", parts.Gateway?.SpoolFolder ?? data),
        ];
        services.AddSingleton<IOutlookSource>(new DiskOutlook(users));
        services.TryAddHistory(Path.Combine(data, OutlookHistory.FileName));
    }

    private static void TryAddHistory(this IServiceCollection services, string? file) =>
        services.TryAddSingleton(provider => new OutlookHistory(file, provider.GetRequiredService<ILogger<OutlookHistory>>()));
}
