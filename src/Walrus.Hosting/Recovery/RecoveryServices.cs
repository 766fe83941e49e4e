using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Process;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery;

internal static class RecoveryServices
{
    private const string OnlyDiskHasKeys = "The only disk also keeps the keys, so that it can rebuild this server. That disk alone reveals "
        + "all data. To keep the keys off it, add --keys-on-disks false and take a backup.";

    /// <summary>
    /// Registers the services for recovery copies, key shares and their status. Registers nothing in a process that follows a remote
    /// ledger.
    /// </summary>
    public static void AddRecovery(this IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (options is not { DataFolder: not null, Ledger: null, Journal: not StorageKind.Memory })
            return;

        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RecoveryStatus>(provider, options));
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<RecoveryStatus>());
        services.AddSingleton(static provider => new RecoveryReport(provider.GetRequiredService<RecoveryStatus>().Describe));
        if (options.Slivers != StorageKind.Local || parts.Nodes is [])
            return;

        RecoveryDisks disks = new(options, parts.Disks);
        services.AddSingleton(disks).AddSingleton(new RecoveryLimits(parts.NodeSettings.Scrub));
        if (options is { IsCluster: false, Disks: not null })
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<KeyShares>(provider, options)).AddJob<KeyShares>();
            if (disks.Devices == 1 && options.KeepsKeysOnDisks)
                services.AddSingleton(new KeyWarning(OnlyDiskHasKeys));
        }

        if (disks.Devices == 0)
            return;

        parts.S3?.Setup.HasRecoveryCopies = !options.IsCluster;
        services.AddSingleton(provider => new CopySource(
            options.DataFolder, parts.Journal, parts.Founding, parts.Checkpoints, provider.GetRequiredService<RecoveryLimits>(),
            parts.Clock.Underlying)
        {
            Founding = parts.SealedFounding,
            NoKeysOnDisks = !options.KeepsKeysOnDisks,
            JournalOptions = LocalJournalOptions.Within(options.JournalSize),
            JournalFolder = options.Journal == StorageKind.Local ? StorageFactory.JournalFolder(options) : null,
        });
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RunCounter>(provider, options.Data!, parts.LastCopiedRun));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RecoveryPoints>(provider, options, parts));
        if (!options.IsCluster)
            services.AddSingleton<CommitLog>().AddSingleton<ICommitLog>(static provider => provider.GetRequiredService<CommitLog>());
        services.AddJob<RecoveryCopies>();
        services.AddSingleton<IJournalHolds>(static provider => provider.GetRequiredService<RecoveryCopies>());
    }
}
