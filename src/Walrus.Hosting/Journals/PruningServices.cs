using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Pruning;

namespace Walrus.Hosting.Journals;

internal static class PruningServices
{
    /// <summary>Registers the job that measures and bounds the journal, unless the journal ends with the process.</summary>
    public static void AddPruning(this IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (options.Journal == StorageKind.Memory)
            return;
        services.AddSingleton(new JournalLimit(options.JournalSize));
        services.AddSingleton(new KnownBookmarks(new StorageFactory(options).CreatePruningBookmark()));
        services.AddSingleton<IJournalHolds>(provider => new DiskHolds(options, parts, provider.GetRequiredService<KnownBookmarks>()));
        if (parts.EpochSnapshots is not null)
            services.AddSingleton<BeginningMover>().AddSingleton<IJournalHolds>(new RoomHold(options.Data!, options.Hardware));
        services.AddJob<JournalPruner>();
    }
}
