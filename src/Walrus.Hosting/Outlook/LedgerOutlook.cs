using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Outlook;

/// <summary>Reports the ledger resources that can run out: the capacity for sale, and the gateway's balance.</summary>
internal sealed class LedgerOutlook(LedgerReplica replica, ProcessIdentity identity) : IOutlookSource
{
    // Node-only processes do not report these resources, because they would duplicate the gateways' report.
    private bool ServesClients => identity.Roles is not ["node"];

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) => new(replica.Read(Describe));

    private List<OutlookEntry> Describe(LedgerMachine machine)
    {
        List<OutlookEntry> entries = [DescribeCapacity(machine)];
        if (ServesClients && machine.FindSoldOutEpoch() is { } soldOut)
            entries.Add(DescribeSoldOut(machine, soldOut));
        if (identity.Accounts.TryGetValue("gateway", out Address account))
            entries.Add(DescribeGateway(machine, account));
        return entries;
    }

    private OutlookEntry DescribeCapacity(LedgerMachine machine)
    {
        ulong total = machine.CapacityForSale;
        ulong free = total - Math.Min(total, machine.UsedCapacity);
        ulong reusable = identity.Accounts.TryGetValue("s3", out Address s3) ? machine.CountReusableBytes(s3) : 0;
        string state = $"{HumanText.Size(free)} of {HumanText.Size(total)} unsold.";
        if (reusable > 0)
            state += $" S3 can reuse another {HumanText.Size(reusable)}.";
        return new(OutlookKind.Capacity, "network", "The network's capacity", state)
        {
            Left = free + reusable,
            HoldsSlivers = true,
            Consequence = "Nothing new can be stored then.",
            Remedy = machine.AdviseOnCapacity(),
            IsForOperator = ServesClients,
        };
    }

    private static OutlookEntry DescribeSoldOut(LedgerMachine machine, Epoch epoch)
    {
        OutlookEntry entry = new(OutlookKind.Capacity, "sold_out", "Storage for sale", $"Epoch {epoch} is sold out.")
        {
            RunsOut = machine.StartOf(epoch.Value),
            Consequence = "New blobs cannot be stored for that epoch. Renewals are not affected.",
            Remedy = machine.AdviseOnCapacity(),
        };
        if (machine.IsActive(Feature.AssuredRenewals))
            return entry;

        return entry with
        {
            Consequence = "No blob can be stored or renewed for that epoch.",
            Remedy = "Add capacity, or adopt the rules that protect renewals with `walrus node adopt-rules`.",
            IsAtRisk = true,
            LosesData = true,
        };
    }

    private static OutlookEntry DescribeGateway(LedgerMachine machine, Address account)
    {
        ulong balance = machine.FindAccount(account)?.Balance ?? 0;
        bool isEmpty = balance < (UInt128)machine.Prices.Storage + machine.Prices.Write;
        return new(OutlookKind.Account, "gateway", "The gateway's account", $"{HumanText.Wal(balance)} left.")
        {
            Left = balance,
            Account = account,
            RunsOut = isEmpty ? machine.StartOf(machine.Epoch.Value) : null,
            Consequence = "Without WAL, the gateway refuses uploads.",
            Remedy = "Send WAL to the account.",
            Command = $"walrus send-wal --to {account} --amount 1000",
        };
    }
}
