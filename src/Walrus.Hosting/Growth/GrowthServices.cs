using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;

namespace Walrus.Hosting.Growth;

internal static class GrowthServices
{
    /// <summary>Registers the jobs that add and retire nodes, on a single server whose nodes have ever followed its disks.</summary>
    public static void AddGrowth(this IServiceCollection services, ServerOptions options, ProcessDisks disks)
    {
        if (options is not { IsCluster: false, HostsOneNode: false, Ledger: null, Journal: not StorageKind.Memory })
            return;
        NodeNotes notes = new(options.KeysFolder);
        if (disks.Leaving is [] && notes.ListFiles() is [])
            return;
        services.AddSingleton(notes).AddSingleton<ServerAccounts>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeArrivals>(provider, options)).AddJob<NodeArrivals>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeDepartures>(provider, options)).AddJob<NodeDepartures>();
        services.AddSingleton<GrowthOutlook>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<GrowthOutlook>());
    }
}
