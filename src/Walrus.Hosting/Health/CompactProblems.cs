using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Outlook;

namespace Walrus.Hosting.Health;

/// <summary>Evaluates what failed nodes mean for compact blobs, which tolerate fewer failures than full blobs.</summary>
internal sealed class CompactProblems(
    HealthRegistry registry, LedgerReplica replica, CommitteeDirectory committees, LocalNodes own, FallbackForecast forecast)
{
    // Two probes in a row must agree, so that a restart or a single damaged blob does not count.
    private static readonly Problem AtRisk = new("compact_at_risk") { Grace = TimeSpan.FromSeconds(16) };

    /// <summary>Updates the health report and the forecast from the probes of the members in other processes.</summary>
    public void Evaluate(ProbeResult[] others)
    {
        MemberState[] members = replica.Read(StoredEncodings.HasCompactBlobs)
            ? [.. committees.Current.Members.Select(member => Describe(member, others))]
            : [];
        registry.Report(AtRisk, Explain(members));
        forecast.IsFallingBack = members.Any(static member => !member.AcceptsUploads);
    }

    /// <summary>Returns the problem if failures have left compact blobs unable to survive the loss of one more node, or null.</summary>
    internal static string? Explain(MemberState[] members)
    {
        string[] incomplete = [.. from member in members where member.Held < member.Shards select member.Name];
        if (incomplete is [])
            return null;

        int held = members.Sum(static member => member.Held);
        int needed = StoredEncodings.ShardsToRead(members.Sum(static member => member.Shards), isCompact: true);
        if (held - members.Max(static member => member.Held) >= needed)
            return null;
        string effect = held < needed ? "Some may be unreadable." : "Stopping another node can make them unreadable.";
        return $"Compact blobs need {needed} shards, and {held} hold their data. {effect} "
            + $"Pause any rollout until these nodes are up and have healed: {string.Join(", ", incomplete)}.";
    }

    private MemberState Describe(CommitteeMember member, ProbeResult[] others)
    {
        if (own.All.FirstOrDefault(node => node.Name == member.Name) is { } local)
        {
            bool serves = local is { Stopped: false, IsDiskHung: false, HasForeignSlivers: false };
            int complete = serves ? member.Shards.Except(local.Shards.Repair.Lacking).Count() : 0;
            return new MemberState(member.Name, member.Weight, complete, serves && local.DiskFailure is null);
        }

        if (Array.Find(others, result => result.Node.Id == member.NodeId)?.Health is not { } health)
            return new MemberState(member.Name, member.Weight, Held: 0, AcceptsUploads: false);
        int held = member.Weight - health.CountIncomplete(member.Weight);
        return new MemberState(member.Name, member.Weight, held, !health.Problems.Any(NodeHandicaps.StopsUploads));
    }

    internal sealed record MemberState(string Name, int Shards, int Held, bool AcceptsUploads);
}
