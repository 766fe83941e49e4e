using Walrus.Client.Text;
using Walrus.Hosting.Transport;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Growth;

/// <summary>Says when the room of new disks arrives, and when a disk that takes its node with it will be empty.</summary>
internal sealed class GrowthOutlook(NodeArrivals arrivals, NodeDepartures departures, LedgerReplica replica) : IOutlookSource
{
    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) => new(Read());

    public OutlookEntry[] Read() =>
        replica.Read(machine => new[] { DescribeArrival(machine), DescribeDeparture(machine) }.OfType<OutlookEntry>().ToArray());

    private static string When(LedgerMachine machine, uint epochsAhead)
    {
        uint epoch = machine.Epoch.Value + epochsAhead;
        return $"in epoch {epoch}, at about {HumanText.Time(machine.StartOf(epoch))}";
    }

    private static bool IsIn(Committee? committee, LedgerMachine machine, LocalNode node) =>
        ServerAccounts.Find(machine, node) is { } known && committee?.Find(known.Id) is not null;

    private OutlookEntry? DescribeArrival(LedgerMachine machine)
    {
        HostedNode[] newcomers = arrivals.ListNewcomers(machine);
        if (newcomers is [])
            return null;
        string names = HumanText.Names([.. newcomers.Select(static hosted => hosted.Node.Name)]);
        bool areStaked = newcomers.All(hosted => ServerAccounts.HasStake(machine, hosted.Node));
        bool areNext = machine.NextCommittee is not { } next || newcomers.All(hosted => IsIn(next, machine, hosted.Node));
        string state = areStaked
            ? $"The room of {names} arrives {When(machine, areNext ? 1u : 2u)}. The other disks free their part one epoch later."
            : $"The server is adding {names}. The room arrives within two epochs after that.";
        return new OutlookEntry(OutlookKind.Handover, "growth", "The room of the new disks", state);
    }

    private OutlookEntry? DescribeDeparture(LedgerMachine machine)
    {
        LocalNode[] departing = departures.ListDeparting(machine);
        if (departing is [])
            return null;
        uint epochs = Has(machine.NextCommittee) ? 3u : Has(machine.CurrentCommittee) ? 2u : Has(machine.PreviousCommittee) ? 1u : 0u;
        string end = !departing.All(node => ServerAccounts.Find(machine, node) is null or { IsRetired: true })
            ? "once the other nodes have room"
            : epochs > 0 ? When(machine, epochs) : "once the other nodes have confirmed all data";
        string names = HumanText.Names([.. departing.Select(static node => node.Name)]);
        string state = $"The shards of {names} move to the other nodes. That ends {end}. Leave a disk mounted until it is empty.";
        return new OutlookEntry(OutlookKind.Handover, "shrinking", "The disks that leave", state);

        bool Has(Committee? committee) => departing.Any(node => IsIn(committee, machine, node));
    }
}
