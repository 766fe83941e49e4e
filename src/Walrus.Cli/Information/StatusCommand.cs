using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;

namespace Walrus.Cli.Information;

/// <summary><c>walrus status</c>: shows a gateway's view of the whole network on one screen.</summary>
internal static class StatusCommand
{
    private const int Degraded = 3, Unhealthy = 4;
    private const string Description =
        "Shows the state of the whole network. Exits with 3 if it is degraded, 4 if it cannot store or read.";

    public static Command Create(CommandConsole console)
    {
        ServerChoice server = new(console);
        Option<string> jobs = Flag.Create("--jobs", "List the background jobs of each process instead.");
        Command command = new("status", Description);
        server.AddTo(command);
        command.Options.Add(jobs);
        command.SetAction(parsed =>
        {
            NetworkStatusBody status = server.Ask(parsed, static (gateway, cancellationToken) =>
                gateway.Ledger.GetJsonAsync("/v1/network/status", ApiJson.Read<NetworkStatusBody>, cancellationToken));
            Action<TextWriter, NetworkStatusBody> write = parsed.Has(jobs) ? WriteJobs : Write;
            Report report = new(output => write(output, status), json => ApiJson.Write(json, status));
            console.Write(report, parsed.WantsJson());
            return status.Status switch
            {
                NetworkStatusBody.Healthy => ExitCodes.Done,
                NetworkStatusBody.Degraded => Degraded,
                _ => Unhealthy,
            };
        });
        return command;
    }

    private static void Write(TextWriter output, NetworkStatusBody status)
    {
        LedgerStatusBody ledger = status.Ledger;
        if (ledger.CatchingUpTo is not null)
        {
            new FieldReport().Add("status", status.Status).Add("ledger", ledger.DescribeProgress()).WriteText(output);
            output.WriteLine("This gateway cannot report on the network until it has caught up. Ask another operator's, or wait.");
            return;
        }

        (ulong used, ulong total) = (status.Capacity.UsedBytes, status.Capacity.TotalBytes);
        new FieldReport()
            .Add("status", status.Status)
            .Add("requests", status.Verdict?.Describe())
            .Add("redundancy", status.Tolerance.Describe())
            .Add("disks", status.DescribeDiskTolerance())
            .Add("standby", status.DescribeStandby())
            .Add("recovery", status.DescribeRecovery())
            .Add("backup", status.DescribeBackup())
            .Add("ledger", $"epoch {status.Epoch}, block {ledger.Height}, {ledger.LagSeconds} s old{(ledger.IsStalled ? ", stalled" : "")}")
            .Add("journal", status.DescribeJournal())
            .Add("orderer", ledger.DescribeOrderer())
            .Add("proposer", ledger.Proposer)
            .Add("database", ledger.DescribeDatabase())
            .Add("capacity", $"{HumanText.Size(used)} of {HumanText.Size(total)} sold ({(total == 0 ? 0 : (UInt128)used * 100 / total)}%)")
            .Add("stored", status.Encodings?.Describe(static bytes => HumanText.Size(bytes)))
            .Add("on disk", status.OnDisk?.Describe(static bytes => HumanText.Size(bytes)))
            .Add("room", status.Room is { } room ? $"about {room.Describe(static bytes => HumanText.Size(bytes))}" : null)
            .Add("challenges", status.NoChallenges ?? status.LastChallenge?.Describe())
            .WriteText(output);

        output.WriteLine();
        TextTable nodes = new("NODE", "STATE", "SHARDS", "CAPACITY", "REPAIRS", "BLOCKS BEHIND", "URL", "RELEASE");
        foreach (NodeStatusBody node in status.Nodes)
        {
            string capacity = HumanText.Size(node.CapacityBytes), behind = $"{node.BlocksBehind}", release = node.Release ?? "";
            nodes.Add(node.Name, node.DescribeState(), node.DescribeShards(), capacity, $"{node.Repairs}", behind, node.Url, release);
        }

        nodes.WriteTo(output);
        WriteDisks(output, status);

        // Nodes are already listed in the first table, so a process that only runs a node is omitted here.
        output.WriteLine();
        TextTable processes = new("PROCESS", "STATE", "ROLES", "BLOCKS BEHIND", "FUNDS");
        foreach (ProcessStatusBody process in status.Processes.Where(static process => process.Roles is not ["node"]))
        {
            string funds = string.Join(", ", process.Funds.Select(static funds => $"{funds.Account} {HumanText.Wal(funds.Balance)}"));
            processes.Add(process.Name, process.DescribeState(), string.Join(", ", process.Roles), $"{status.CountBehind(process)}", funds);
        }

        processes.WriteTo(output);
        WriteOutlook(output, status.Outlook ?? []);
        WriteProblems(output, status);
    }

    private static void WriteDisks(TextWriter output, NetworkStatusBody status)
    {
        if (!status.ListDisks().Any())
            return;
        TextTable table = new("DISK", "STATE", "NODES", "SLIVERS", "FREE", "SIZE", "FOLDER");
        foreach ((string process, DiskBody disk) in status.ListDisks())
        {
            table.Add(
                status.Processes.Length > 1 ? $"{disk.Name} on {process}" : disk.Name,
                disk.DescribeState(static bytes => HumanText.Size(bytes)),
                string.Join(", ", disk.Nodes),
                disk.IsInUse() ? HumanText.Size(disk.StoredBytes) : "",
                disk.IsInUse() ? HumanText.Size(disk.FreeBytes) : "",
                HumanText.Size(disk.TotalBytes),
                disk.Folder ?? "");
        }

        output.WriteLine();
        table.WriteTo(output);
        foreach ((_, DiskBody disk) in status.ListTroubledDisks().Where(static entry => entry.Disk.Device is not null))
            output.WriteLine($"{disk.Name} at {disk.Folder?.AsName()} is {disk.DescribeDevice()}.".Visible());
    }

    private static void WriteOutlook(TextWriter output, OutlookBody[] outlook)
    {
        output.WriteLine();
        TextTable table = new("OUTLOOK", "RUNS OUT", "STATE");
        foreach (OutlookBody entry in outlook)
            table.Add(entry.Title, entry.DescribeTimeLeft() + entry.DescribeDate(), entry.State);
        table.WriteTo(output);

        foreach (OutlookBody entry in outlook.Where(static entry => entry.NeedsAction()))
        {
            output.WriteLine();
            output.WriteLine($"{(entry.NeedsOperator() ? "Warning" : "Note")}: {entry.Headline()}{entry.DescribeDate()}.".Visible());
            string?[] advice = [entry.Consequence, entry.Remedy, entry.Command];
            foreach (string line in advice.OfType<string>())
                output.WriteLine($"  {line.Visible()}");
        }
    }

    private static void WriteJobs(TextWriter output, NetworkStatusBody status)
    {
        TextTable table = new("PROCESS", "JOB", "STATE", "LAST RUN", "TOOK", "DETAILS");
        foreach ((string process, JobBody job) in status.ListJobs())
        {
            string details = job.Failure ?? job.Progress ?? "";
            table.Add(process, job.Name, job.DescribeState(), job.DescribeLastRun(), job.DescribeDuration(), details);
        }

        table.WriteTo(output);

        foreach (ProcessStatusBody process in status.Processes.Where(static process => process.Jobs is null))
            output.WriteLine($"{process.Name} does not answer, so its jobs are not listed.".Visible());
    }

    private static void WriteProblems(TextWriter output, NetworkStatusBody status)
    {
        IReadOnlyList<(string Where, string What)> problems = status.ListProblems(Problems.RunningOut);
        string[] warnings = status.Warnings ?? [];
        string[] proofs = [.. DescribeProofs(status)];
        if (problems.Count + warnings.Length + proofs.Length > 0)
            output.WriteLine();
        foreach (string proof in proofs)
            output.WriteLine(proof.Visible());
        foreach (string warning in warnings)
            output.WriteLine($"Warning: {warning}".Visible());
        foreach ((string where, string what) in problems)
            output.WriteLine($"{where}: {what}".Visible());
        foreach (string blob in status.ListUnreadableBlobs().Where(id => !problems.Any(problem => problem.What.Contains(id))))
            output.WriteLine($"Blob {blob} cannot be read.".Visible());
        if (status.Processes.Any(static process => process.Problems.Any(static problem => problem.Reason is null)))
            output.WriteLine("Each process logs the reasons. They also show here if you ask a gateway on loopback, as its user.");
    }

    /// <summary>Describes the failed proofs that are no problem of a process: those of other operators, and of repaired nodes.</summary>
    private static IEnumerable<string> DescribeProofs(NetworkStatusBody status) =>
        from node in status.Nodes
        let proof = node.FailedProof
        where proof is not null && !status.ReportsFailedProof(node.Name)
        let label = proof.IsRepaired ? "Note" : "Warning"
        select $"{label}: {node.Name.AsName()} {proof.Describe()} {proof.DescribeCause()} "
            + proof.Advise(node.Name, isOwn: false, isRunning: node.State != NodeStatusBody.Down);
}
