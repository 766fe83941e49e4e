using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Restoring;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Backups;

/// <content>Implements <c>restore --from</c>, which needs nothing but a backup's target and its key.</content>
internal sealed partial class BackupCommands
{
    private readonly Option<string> _from = new("--from")
    {
        Description = "Restore everything from this folder or s3://BUCKET/PREFIX, and run the server until its blobs are back.",
        HelpName = "TARGET",
    };

    private readonly Option<string> _keyFile = new(BackupKey.Option) { Description = "The key of --from.", HelpName = "FILE" };
    private readonly Option<long?> _backup =
        new("--backup") { Description = "The backup in --from; by default, the newest.", HelpName = "NUMBER" };

    /// <summary>Runs the server for <c>--from</c>. The program sets it.</summary>
    public RunServer RunServer { get; init; } = static (_, _) => throw new InvalidOperationException("This host cannot run a server.");

    /// <param name="Lost">The blobs that the target lacks, or has only with damage.</param>
    /// <param name="Deleted">The blobs that were deleted or blocked while the backup ran.</param>
    private sealed record TargetSummary(long Backup, long Blobs, BlobId[] Lost, BlobId[] Deleted, string[] SetAside);

    private string? FindMisuseOfTarget(CommandResult result)
    {
        bool Has(Option option) => result.GetResult(option) is { Implicit: false };

        if (!Has(_from))
            return Has(_keyFile) || Has(_backup) ? $"{BackupKey.Option} and --backup need --from." : null;
        if (result.GetResult(_file) is { Tokens.Count: > 0 })
            return "Name either FILE or --from, not both.";
        if (!result.GetValue(_fromDisks) && (Has(_only) || Has(_withoutPacked)))
            return "--from takes neither --only nor --without-packed. To get only the keys back, add --from-disks to --only keys.";
        return Has(_keyFile) ? null : $"Name the backups' key with {BackupKey.Option}.";
    }

    private async Task<int> RestoreFromTargetAsync(
        ServerOptions options, IConfiguration configuration, ParseResult parsed, Dictionary<string, string> given,
        CancellationToken cancellationToken)
    {
        BackupKey key = BackupKey.Read(parsed.GetRequiredValue(_keyFile));
        RefillSource source = SourceOf(parsed);
        using BackupTarget target = await source.OpenAsync(key, configuration, cancellationToken);
        source = source with { Target = target.Store.Place };
        (TargetRestore restore, bool hasRun) = await WithProgressAsync(async progress =>
        {
            RestoreRequest request = CreateRequest(options, parsed, RepeatOptions(given), progress, cancellationToken);
            TargetRestore restore = new(request, configuration, target, parsed.GetValue(_backup));
            if (await restore.RunAsync(cancellationToken) is not { } state)
                return (restore, false);
            if (restore.Archive is null)
                progress.Tell(DescribeEarlierRun(state));
            if (parsed.GetValue(_dryRun))
                return (restore, false);
            SaveSecret(restore, progress);
            if (state is { IsFinished: true, Lost.IsEmpty: true })
                return (restore, true);

            source.Save(restore.Options.Data!);
            return await new RefillingServer(restore, given, progress).RunAsync(RunServer, key)
                ? (restore, true)
                : throw new BackupException("The restore has not ended. To continue it, run this command again, or start the server.");
        });
        return hasRun ? await ReportTargetAsync(restore, parsed, RepeatOptions(given)) : await ReportUnchangedAsync(parsed);
    }

    /// <summary>Fetches only a backup's archive, from which <c>--from-disks</c> takes the keys.</summary>
    private async Task<BackupArchive> FetchArchiveAsync(
        ServerOptions options, IConfiguration configuration, ParseResult parsed, ProgressLog progress, CancellationToken cancellationToken)
    {
        BackupKey key = BackupKey.Read(parsed.GetRequiredValue(_keyFile));
        using BackupTarget target = await SourceOf(parsed).OpenAsync(key, configuration, cancellationToken);
        ChosenBackup chosen = await ChosenBackup.FindAsync(target, parsed.GetValue(_backup), cancellationToken);
        progress.Tell($"Missing keys and options come from backup {chosen.Backup.Number} of {HumanText.Time(chosen.Backup.Taken)}.");
        return await chosen.OpenArchiveAsync(options.DataFolder, progress, cancellationToken);
    }

    private RefillSource SourceOf(ParseResult parsed) =>
        new(parsed.GetRequiredValue(_from), Path.GetFullPath(parsed.GetRequiredValue(_keyFile)));

    private static string DescribeEarlierRun(RefillState state) => state switch
    {
        { IsFinished: false } => $"The restore of backup {state.Backup} continues. It has brought back {state.Describe()}.",
        { Lost.IsEmpty: true } => $"Backup {state.Backup} has been restored here before. To restore once more, add --replace.",
        _ => $"Backup {state.Backup} has been restored here before, without {HumanText.Count(state.Lost.Count, "blob")}. Trying again.",
    };

    private static void SaveSecret(TargetRestore restore, ProgressLog progress)
    {
        if (restore.Secret is not { } secret)
            return;
        string file = restore.Options.Data!.RestoredSecret;
        PrivateFile.Write(file, $"{ClusterSecret.Variable}={ServedServer.Quote(secret)}\n");
        progress.Tell($"The cluster's secret is in {file}. Give it to every host, and then delete that file.");
    }

    private async Task<int> ReportTargetAsync(TargetRestore restore, ParseResult parsed, string repeated)
    {
        RestoreNote note = (await LedgerStore.Of(restore.Options)!.FindNoteAsync(CancellationToken.None))!;
        RefillState state = note.Refill!;
        TargetSummary summary = new(
            state.Backup, state.Blobs - state.Lost.Count - state.Deleted.Count, [.. state.Lost], [.. state.Deleted],
            [.. restore.Archive?.SetAside ?? []]);
        Print(parsed, summary,
        [
            ("backup", $"{summary.Backup}"),
            .. restore.Archive?.Backup.Ledger is { Beginning: not null } ledger
                ? [("ledger", Describe(ledger)!)]
                : Array.Empty<(string, string)>(),
            ("blobs", $"{HumanText.Number(summary.Blobs)} restored"),
            .. summary.Deleted.Select(static blob => ("absent", $"{blob}, which was deleted or blocked while the backup ran")),
            .. summary.Lost.Select(static blob => ("lost", $"{blob}")),
            .. summary.SetAside.Select(static place => ("moved aside", place)),
        ]);

        await ReportUndoAsync(restore.Archive, repeated);
        foreach (string line in ListNextSteps(restore.Options, note))
            await error.WriteLineAsync(line.Visible());
        return state.Lost.IsEmpty ? Done : Failed;
    }

    private static IEnumerable<string> ListNextSteps(ServerOptions options, RestoreNote note)
    {
        yield return options.IsCluster ? "The other hosts go on running. Start this one as usual."
            : ServedBackups.FindStartCommand(options) is { } command ? $"Start the server with `{command}`, or as a service."
            : "Start the server with the options of this command.";
        if (Environment.IsPrivilegedProcess && OperatingSystem.IsLinux())
            yield return "The files belong to root. If the server runs as another user, run chown -R on the data folder and the disks.";
        if (!note.ReplacesOriginal)
        {
            yield return "This server may be a drill, so it sends no events or messages, and its backups prune nothing. "
                + "If it replaces the old one, add --take-over to a backup.";
        }

        if (note.Refill!.Lost is { IsEmpty: false } lost)
        {
            yield return $"Error: The target lacks {HumanText.Count(lost.Count, "blob")}, or has only damaged copies. `walrus s3 verify` "
                + "lists their objects. If you have another target, run this command with that one.";
        }
    }
}
