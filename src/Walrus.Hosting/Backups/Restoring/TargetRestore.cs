using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Client.Text;
using Walrus.Core.Files;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// The first half of <c>walrus restore --from</c>: it restores a backup's archive, unless an earlier run has done so. Then a server can
/// start, and its <see cref="RefillJob"/> brings the blobs back.
/// </summary>
/// <param name="number">The backup that the operator has named, or null for the newest.</param>
internal sealed class TargetRestore(RestoreRequest request, IConfiguration configuration, BackupTarget target, long? number)
{
    /// <summary>The server's options, with the data folder and the secret that the archive implies.</summary>
    public ServerOptions Options { get; private set; } = request.Options;

    /// <summary>The cluster's secret, if only the archive had it.</summary>
    public string? Secret { get; private set; }

    /// <summary>The result of the archive's restore, or null if an earlier run has done that.</summary>
    public RestoreResult? Archive { get; private set; }

    private ProgressLog Progress => request.Progress;

    /// <summary>Returns how far the blobs have come back. Returns null, without changing anything, if the plan is not agreed.</summary>
    public async Task<RefillState?> RunAsync(CancellationToken cancellationToken)
    {
        RequireOwnFolder();
        if (await FindEarlierRunAsync(cancellationToken) is { } earlier)
            return earlier;

        ChosenBackup chosen = await ChosenBackup.FindAsync(target, number, cancellationToken);
        StoredBackup backup = chosen.Backup;
        if (!backup.IsComplete)
            Progress.Warn($"Backup {backup.Number} lacks {HumanText.Count(backup.Lost, "blob")} that its server could not read.");
        using BackupArchive archive = await chosen.OpenArchiveAsync(Options.DataFolder, Progress, cancellationToken);
        await CompleteOptionsAsync(archive);

        // A cluster's database is known only now, if its secret has come from the archive.
        return await FindEarlierRunAsync(cancellationToken) ?? await RestoreArchiveAsync(backup, archive, cancellationToken);
    }

    /// <summary>The command runs the server, so it has the same rule as <c>walrus serve</c>.</summary>
    private void RequireOwnFolder()
    {
        if (Options.DataFolder is not { } data)
            throw Restore.Refuse("--from needs a data folder. Name one with --data.");
        if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && FolderOwner.Find([data], file: null) is not null)
            throw Restore.Refuse($"{data} belongs to another user, who could not open what root would write. Run this as that user.");
    }

    /// <summary>The same command line continues an unfinished restore, even if it has <c>--replace</c>.</summary>
    private async Task<RefillState?> FindEarlierRunAsync(CancellationToken cancellationToken)
    {
        if (LedgerStore.Of(Options) is not { } store || await store.FindNoteAsync(cancellationToken) is not { Refill: { } state })
            return null;
        bool isSameBackup = state.Network == target.Network && (number ?? state.Backup) == state.Backup;
        if (!isSameBackup || (state.IsFinished && request.Replaces))
            return null;

        // A restore that ended long ago must not pass for that of the newest backup.
        bool isOutdated = number is null && state is { IsFinished: true, Lost.IsEmpty: true }
            && (await target.ListBackupsAsync(cancellationToken)).LastOrDefault() != state.Backup;
        return isOutdated ? null : state;
    }

    private async Task CompleteOptionsAsync(BackupArchive archive)
    {
        if (archive.Manifest.NeedsClusterSecret && Options.ClusterSecret is null && archive.FindClusterSecret() is { } secret)
        {
            if (Options.PostgresConnection is null)
                throw Restore.Refuse($"This is a cluster. Set ConnectionStrings__{ServerOptions.PostgresName} to an empty database.");
            configuration[OptionTable.ClusterSecret.Option.Key] = Secret = secret;
            Options = ServerOptions.From(configuration);
        }

        Options = await ServedBackups.ChooseTargetAsync(Options, configuration, archive);
        RequireOwnFolder();
    }

    private async Task<RefillState?> RestoreArchiveAsync(StoredBackup backup, BackupArchive archive, CancellationToken cancellationToken)
    {
        if (archive.Manifest.Ledger is null)
            throw Restore.Refuse("The backup has no ledger, because another operator orders it. The nodes heal from the other operators.");
        RequireDisks(ServedBackups.FindSettings(archive.ReadKeys()));
        RefillState state = new(target.Network, backup.Number, backup.Taken);
        RestoreRequest complete = request with
        {
            Options = Options,
            Refill = state,
            IsRepeated = LedgerStore.Of(Options) is { } store && await store.IsRestoreUnfinishedAsync(cancellationToken),
            AgreeAsync = plan => AgreeAsync(plan, backup),
        };
        Archive = await new ArchiveRestore(complete, archive).RunAsync(cancellationToken);
        if (Archive is not null && GrownSettings.Write(Options, archive.ReadKeys()) is { } grown)
            Progress.Tell(grown);
        return Archive is null ? null : state;
    }

    /// <summary>Checks the disks as the server will, so that a mistyped or unmounted one is found before anything is written.</summary>
    private void RequireDisks(ServeSettings? served)
    {
        if (served is not null && Options is { IsCluster: false, Disks: null })
            throw Restore.Refuse($"Name the new disks with --disks. The old server had {HumanText.Count(served.Disks.Length, "disk")}.");
        if (Options.Disks is not null)
            new DiskSearch(Options with { Dev = Options.Dev && served is null }, []).Run();
    }

    private async Task<bool> AgreeAsync(RestorePlan plan, StoredBackup backup)
    {
        if (!await request.AgreeAsync(plan with { Source = $"backup {backup.Number}", BytesToFetch = backup.Bytes }))
            return false;
        if (!Directory.Exists(Options.DataFolder))
        {
            DurableFile.CreateFolder(Options.DataFolder!);
            PortableFile.MakeFolderPrivate(Options.DataFolder!);
        }

        return true;
    }
}
