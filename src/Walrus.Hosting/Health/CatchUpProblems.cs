using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Health;

/// <summary>Reports that this process is, or may be, behind the committee.</summary>
internal static class CatchUpProblems
{
    public static void Watch(HealthRegistry registry, LedgerReplica replica)
    {
        registry.Watch(Problems.CatchingUp, () => DescribeProgress(replica));
        registry.Watch(
            Problems.LedgerUnconfirmed,
            () => replica is { MayBeOutdated: true, IsBehind: false }
                ? "This process cannot tell whether its ledger is current: too few members have responded since it started. "
                    + "Check its network, and that the other operators are running."
                : null);
    }

    private static string? DescribeProgress(LedgerReplica replica) => replica.Contact is { IsBehind: true } contact
        ? $"This process is catching up, and has block {replica.Read(static machine => machine.Head.Height)} of {contact.ProvenHeight}."
        : null;
}
