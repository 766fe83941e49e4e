using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Text;

namespace Walrus.Cli.Information;

/// <summary><c>walrus history [EPOCH]</c>: shows what happened in an epoch, and the recent incidents.</summary>
internal static class HistoryCommand
{
    private const int MaxIncidents = 20;

    public static Command Create(CommandConsole console)
    {
        ServerChoice server = new(console);
        Argument<uint?> epoch = new("EPOCH")
        {
            Description = "Show this epoch and only its incidents. Default: the last that has ended, and all recent incidents.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Command command = new("history", "Shows what happened in an epoch, and the recent incidents.") { epoch };
        server.AddTo(command);
        command.SetAction(parsed =>
        {
            uint? wanted = parsed.GetValue(epoch);
            string path = wanted is null ? "/v1/network/history" : $"/v1/network/history?epoch={wanted}";
            HistoryBody history = server.Ask(parsed, (gateway, cancellationToken) =>
                gateway.Ledger.GetJsonAsync(path, ApiJson.Read<HistoryBody>, cancellationToken));
            if (wanted is { } number)
                history = history with { Incidents = Array.FindAll(history.Incidents, incident => incident.Touches(number)) };
            console.Write(new Report(output => Write(output, history, wanted), json => ApiJson.Write(json, history)), parsed.WantsJson());
            return ExitCodes.Done;
        });
        return command;
    }

    private static void Write(TextWriter output, HistoryBody history, uint? wanted)
    {
        if (history.Epoch is { } epoch)
            WriteEpoch(output, epoch);
        else if (wanted is null)
            output.WriteLine("This gateway has not seen an epoch end yet.");
        else
            output.WriteLine($"Epoch {wanted} has not ended, or this gateway does not keep its events.");

        output.WriteLine();
        if (history.Incidents is [])
            output.WriteLine("No incidents are recorded.");
        else
            WriteIncidents(output, history.Incidents);
    }

    private static void WriteEpoch(TextWriter output, EpochReportBody epoch)
    {
        output.WriteLine(epoch.Describe().Visible());
        output.WriteLine();
        new FieldReport()
            .Add("ended", $"{FormatTime(epoch.EndMs)} UTC")
            .Add("stored", epoch.StoredBytes is { } stored ? HumanText.Size(stored.Value) : null)
            .Add("moved", epoch.MovedShards is { } moved ? HumanText.Count(moved, "shard") : null)
            .Add("rewards", HumanText.Wal(epoch.Rewards))
            .Add("penalties", HumanText.Wal(epoch.Penalties))
            .WriteText(output);

        output.WriteLine();
        TextTable nodes = new("NODE", "CHALLENGE", "REWARD", "PENALTY");
        foreach (NodeResultBody node in epoch.Nodes)
            nodes.Add(node.Name, node.Describe(), HumanText.Wal(node.Reward), HumanText.Wal(node.Penalty));
        nodes.WriteTo(output);
    }

    private static void WriteIncidents(TextWriter output, IncidentBody[] incidents)
    {
        TextTable table = new("START (UTC)", "END", "EPOCHS", "INCIDENT");
        foreach (IncidentBody incident in incidents.Take(MaxIncidents))
        {
            string epochs = $"{incident.FirstEpoch}{(incident.FirstEpoch == incident.LastEpoch ? "" : $"-{incident.LastEpoch}")}";
            string repeats = incident.Count > 1 ? $", {incident.Count} times" : "";
            string place = incident.Processes is { } processes ? $" ({HumanText.Names(processes)})" : "";
            table.Add(
                FormatTime(incident.StartMs), incident.EndMs is { } end ? FormatTime(end) : "ongoing", epochs,
                $"{incident.Title}{repeats}{place}");
            foreach (IncidentStageBody stage in incident.Stages ?? [])
                table.Add("", "", "", $"  {FormatTime(stage.AtMs)}: {stage.Details}");

            // The reason of a problem that is over would give outdated advice.
            string? cause = incident.HasStagedCauses() ? null : incident.Details ?? (incident.IsOngoing() ? incident.Reason : null);
            string?[] details = [cause, .. incident.Consequences?.Select(static it => $"{it}.") ?? []];
            foreach (string line in details.OfType<string>())
                table.Add("", "", "", $"  {line}");
        }

        table.WriteTo(output);
        if (incidents.Length > MaxIncidents)
            output.WriteLine($"Add --json to see all {incidents.Length} incidents.");
    }

    private static string FormatTime(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()))
            .ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
}
