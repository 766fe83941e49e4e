using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Cli.Founding;

/// <summary><c>walrus cluster recover</c>: brings back a cluster whose database is empty or older.</summary>
internal sealed class RecoverCommand(CommandConsole console)
{
    private readonly Option<string> _dryRun = Flag.Create("--dry-run", "Print what the recovery would do, and change nothing.");
    private readonly Option<string> _yes = Flag.Create("--yes", "Do not ask before the recovery.");

    private readonly Option<string> _discardNewer =
        Flag.Create("--discard-newer", "Go on although a host had followed changes of blobs that no copy of the ledger has.");

    private readonly Option<string> _keepNames =
        Flag.Create("--keep-names", "Keep S3's names in the database even if the last snapshot is newer.");

    public Command Create()
    {
        Command command = new("recover", "Brings back a cluster whose database is empty or older. The hosts must be running or waiting.")
            { _dryRun, _discardNewer, _keepNames, _yes };
        command.SetAction(parsed => Network.Gateway.Run(async cancellationToken =>
        {
            try
            {
                console.Write(await RunAsync(parsed, cancellationToken), parsed.WantsJson());
            }
            catch (ClusterException exception)
            {
                throw new CommandFailedException(exception.Problem, exception.Remedy);
            }
            catch (IOException exception)
            {
                throw new CommandFailedException(exception.Message, "Run the command again when the database answers.");
            }
        }));
        return command;
    }

    private static Report Describe(RecoveryPlan plan, string outcome)
    {
        FieldReport json = new FieldReport().Add("needed", plan.IsNeeded)
            .Add("hosts", [.. plan.Hosts.Select(static host => host.Host)]).Add("silentHosts", plan.Silent)
            .AddObject("ledger", Describe(plan.Ledger));
        return new Report(output => output.WriteLine(outcome), json.WriteJson);
    }

    private static FieldReport? Describe(RecoveredLedger? ledger) => ledger is null ? null : new FieldReport()
        .Add("block", (long)ledger.Block).Add("restoredEntries", ledger.RestoredEntries).Add("lostBlocks", (long)ledger.LostBlocks);

    private static FieldReport? Describe(RecoveredCatalog? names) => names is null ? null : new FieldReport()
        .Add("snapshot", Format(names.Snapshot)).Add("setAside", names.SetAside)
        .Add("lostCommits", names.Lost switch { null => 0, { Commits: 0 } => null, _ => (long?)names.Lost.Commits })
        .Add("lostFrom", Format(names.Lost?.From)).Add("lostUntil", Format(names.Lost?.Until))
        .Add("objectsWithoutBytes", names.ObjectsWithoutBytes).Add("keysWithoutBytes", names.KeysWithoutBytes ?? [])
        .Add("heldBlobs", names.HeldBlobs).Add("heldUntil", Format(names.HeldUntil));

    private static Report Describe(RecoveryState state, bool isNeeded = true)
    {
        RecoveryOutcome report = state.Report;
        FieldReport json = new FieldReport().Add("needed", isNeeded).Add("recovered", Format(state.Date)).Add("silentHosts", report.Silent)
            .AddObject("ledger", Describe(report.Ledger)).AddObject("s3", Describe(report.Names));
        return new Report(output => output.WriteLine(string.Join(output.NewLine, ListSentences(state).Select(Text))), json.WriteJson);

        static string Text(string sentence) => sentence.Visible();
    }

    private static IEnumerable<string> ListSentences(RecoveryState state)
    {
        RecoveryOutcome report = state.Report;
        yield return $"The cluster was recovered on {state.Date:u}.";
        if (report.Ledger is { } ledger)
            yield return ledger.DescribeLoss();
        if (report.Silent is [_, ..] silent)
            yield return $"These hosts did not answer, and may have known of more: {string.Join(", ", silent)}.";
        if (report.Names is null)
            yield return "No S3 process runs. The first to start recovers the names. Run the command again then, for that report.";
        foreach (string sentence in report.Names is { } names ? ListSentences(names) : [])
            yield return sentence;
    }

    private static IEnumerable<string> ListSentences(RecoveredCatalog names)
    {
        yield return names.Snapshot is { } taken ? $"S3 has the names of its snapshot of {taken:u}." : "S3 has kept the database's names.";
        if (names.SetAside is { } schema)
            yield return $"The database's older names are in the schema {schema}.";
        yield return names.DescribeLoss();
        foreach (string key in names.KeysWithoutBytes ?? [])
            yield return $"  {key}";
        if (names.ObjectsWithoutBytes > RecoveredCatalog.MaxListed)
            yield return "`walrus s3 verify` lists them all.";
        if (names.HeldUntil is { } until)
        {
            yield return $"{HumanText.Count(names.HeldBlobs, "blob that no object uses is", "blobs that no object uses are")} held until "
                + $"{HumanText.Time(until)}, in case a newer database turns up. `walrus s3 hold release replaced` ends that.";
        }
    }

    private static string? Format(DateTimeOffset? time) => time is { } known ? $"{known.UtcDateTime:s}Z" : null;

    private async Task<IReport> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using ClusterRecovery recovery = ClusterAccess.OpenRecovery(console.Clock, Tell);
        RecoveryPlan plan = await recovery.PlanAsync(cancellationToken) with { KeepsNames = parsed.Has(_keepNames) };
        if (!plan.IsNeeded && plan is { Silent: [_, ..], Previous.Phase: RecoveryPhase.Done })
            Tell(string.Join(' ', ListSentences(plan.Previous)));
        plan.RequireCertain();
        if (!plan.IsNeeded)
            return await DescribeWithoutRecoveryAsync(recovery, plan, parsed, cancellationToken);

        plan.RequirePossible(parsed.Has(_discardNewer));
        foreach (string sentence in plan.Describe())
            Tell(sentence);
        if (parsed.Has(_dryRun))
            return Describe(plan, "Nothing was changed.");
        if (console.ReadAnswer is not null && !parsed.Has(_yes) && !parsed.WantsJson() && !console.Ask("Continue?"))
            throw new CommandFailedException("Nothing was changed.", "The cluster continues by itself if the right database returns.");

        await recovery.RunAsync(plan, cancellationToken);
        return Describe(await WaitForNamesAsync(recovery, plan, cancellationToken));
    }

    private static async Task<RecoveryState> WaitForNamesAsync(
        ClusterRecovery recovery, RecoveryPlan plan, CancellationToken cancellationToken)
    {
        RecoveryState state = await recovery.WaitForHostsAsync(plan, cancellationToken);
        return state.Phase == RecoveryPhase.Done || !plan.HasNames ? state : throw new CommandFailedException(
            "The ledger is recovered, but no S3 process answers any more, so the names are not.",
            "Start one, or read its log. It recovers the names by itself. Then run the command again for the report.");
    }

    /// <summary>An earlier command may have been killed after its work was done, so its report is shown again.</summary>
    private async Task<IReport> DescribeWithoutRecoveryAsync(
        ClusterRecovery recovery, RecoveryPlan plan, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (plan.Silent is [_, ..] silent)
            Tell($"These hosts have not answered, and may know of a loss: {string.Join(", ", silent)}.");
        if (!plan.HasNames)
            Tell("No S3 process has answered, so S3's names have not been checked.");
        if (plan.Previous is null || parsed.Has(_dryRun))
            return Describe(plan, "The database has everything that the hosts know. There is nothing to recover.");

        bool isFinished = plan.Previous.Phase == RecoveryPhase.Done || !plan.HasNames;
        Tell(isFinished ? "There is nothing to recover. This is the report of the last recovery." : "The last recovery is still running.");
        return Describe(isFinished ? plan.Previous : await WaitForNamesAsync(recovery, plan, cancellationToken), isNeeded: !isFinished);
    }

    private void Tell(string sentence) => console.Error.WriteLine(sentence.Visible());
}
