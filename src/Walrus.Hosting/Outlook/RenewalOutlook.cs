using Walrus.Client.Text;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Outlook;

/// <summary>
/// Reports the renewals that are due for each payer of this process. An entry has a deadline only if renewals fall behind.
/// </summary>
internal sealed class RenewalOutlook(RenewalService renewals, LedgerReplica replica) : IOutlookSource
{
    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        new(renewals.Backlogs.Select(Describe).ToArray());

    private OutlookEntry Describe(RenewalBacklog backlog)
    {
        string name = backlog.Name.ToLowerInvariant().Replace(' ', '_');
        OutlookEntry entry = new(OutlookKind.Renewals, name, $"Renewals for {backlog.Name}", "None are due.") { LosesData = true };
        if (backlog.EarliestEnd is not { } end)
            return entry;

        string due = $"{HumanText.Count(backlog.Due, "blob")} due; the first expires at epoch {end}.";
        if (backlog.KeepsUp)
            return entry with { State = $"{due} Renewals {(backlog.WaitsForPrice ? "wait for a lower price" : "keep up")}." };
        return entry with
        {
            State = due,
            RunsOut = replica.Read(machine => machine.StartOf(end.Value)),
            IsAtRisk = true,
            Consequence = backlog.Failure ?? "Blobs come due faster than they are renewed.",
            Remedy = "Check the payer's balance and the server's load. The list of jobs shows what fails.",
            Command = "walrus status --jobs",
        };
    }
}
