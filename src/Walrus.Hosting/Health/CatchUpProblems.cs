using Walrus.Grains.Health;
using Walrus.Grains.Ledger;

namespace Walrus.Hosting.Health;

/// <summary>
/// Reports that this process is, or may be, behind the committee. Problems that are derived from the outdated state are suppressed.
/// </summary>
internal static class CatchUpProblems
{
    private static readonly HashSet<string> OfTheState =
    [
        "capacity_low", "challenge_missed", "epoch_overdue", "gateway_funds", "ledger_behind", "node_funds", "node_idle", "node_repairs",
        "node_stalled", "node_unproven", "rules_outdated", "s3_funds_low", "s3_maintenance_failing", "s3_objects_lost", "shards_overdue",
        "running_out",
    ];

    // While the process replays blocks, it may be probing an outdated committee.
    private static readonly HashSet<string> OfTheMembers = ["cut_off", "no_quorum", "nodes_down", "nodes_impaired", "not_voting"];

    public static void Watch(HealthRegistry registry, LedgerReplica replica)
    {
        registry.IsUnknown = problem =>
            OfTheState.Contains(problem.Name) ? replica.MayBeOutdated : OfTheMembers.Contains(problem.Name) && replica.IsBehind;
        registry.Watch(new Problem("catching_up", Stops: ListenerRoles.Gateway | ListenerRoles.S3), () => DescribeProgress(replica));
        registry.Watch(
            new Problem("ledger_unconfirmed") { Grace = TimeSpan.FromSeconds(3) },
            () => replica is { MayBeOutdated: true, IsBehind: false }
                ? "This process cannot tell whether its ledger is current: too few members have responded since it started. "
                    + "Check its network, and that the other operators are running."
                : null);
    }

    private static string? DescribeProgress(LedgerReplica replica) => replica.Contact is { IsBehind: true } contact
        ? $"This process is catching up, and has block {replica.Read(static machine => machine.Head.Height)} of {contact.ProvenHeight}."
        : null;
}
