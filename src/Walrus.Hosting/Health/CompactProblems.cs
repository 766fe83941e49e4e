using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Outlook;

namespace Walrus.Hosting.Health;

/// <summary>
/// Evaluates how node and disk failures affect compact blobs, which tolerate fewer failures than blobs with the full encoding.
/// </summary>
internal sealed class CompactProblems(
    HealthRegistry registry, LedgerReplica replica, CommitteeDirectory committees, LocalNodes own, ProcessReporter self,
    NetworkSurvey survey, FallbackForecast forecast)
{
    // Two probes in a row must agree, so that a restart or a single damaged blob does not count.
    private static readonly Problem AtRisk = new("compact_at_risk") { Grace = TimeSpan.FromSeconds(16) };

    /// <summary>Updates the health report and the forecast from the probes of the members in other processes.</summary>
    public async Task EvaluateAsync(ProbeResult[] others)
    {
        MemberState[] members = replica.Read(StoredEncodings.HasCompactBlobs)
            ? [.. committees.Current.Members.Select(member => Describe(member, others))]
            : [];
        forecast.IsFallingBack = members.Any(static member => !member.AcceptsUploads);
        registry.Report(AtRisk, members is [] ? null : Explain(await MeasureAsync(members)));
    }

    /// <summary>Returns a message if failures have left compact blobs unable to survive another failure. Otherwise returns null.</summary>
    internal static string? Explain(Margin margin)
    {
        if (!margin.IsExhausted)
            return null;
        string[] incomplete =
            [.. margin.Members.Where(static member => member.Held < member.Shards).Select(static member => member.Name)
                .Union(margin.Layout.Rebuilding)];
        string effect = margin.IsBroken ? "Some may be unreadable." : "Stopping another node or disk can make them unreadable.";
        string end = incomplete is [] ? "every disk is in service" : $"these nodes are up and have healed: {string.Join(", ", incomplete)}";
        return $"Compact blobs need {margin.ToRead} shards, and {margin.Held} hold their data. {effect} Pause any rollout until {end}.";
    }

    /// <summary>
    /// Measures how many more failures compact blobs can survive. Asks other processes about their disks only if redundancy is reduced.
    /// </summary>
    private async Task<Margin> MeasureAsync(MemberState[] members)
    {
        Margin margin = new(members, members.Sum(static member => member.Shards), HasCompactBlobs: true, DiskLayout.Of([self.Report()]));
        return margin.IsWhole ? margin : margin with { Layout = await survey.ReadLayoutAsync() };
    }

    private MemberState Describe(CommitteeMember member, ProbeResult[] others)
    {
        if (own.All.FirstOrDefault(node => node.Name == member.Name) is not { } local)
            return MemberState.Of(member.Name, member.Weight, Array.Find(others, result => result.Node.Id == member.NodeId)?.Health);
        bool serves = local is { Stopped: false, IsDiskHung: false, HasForeignSlivers: false };
        return new MemberState(member.Name, member.Weight, serves)
        {
            Incomplete = member.Shards.Intersect(local.Shards.Repair.Lacking).Count(),
            Problems = local.DiskFailure is null ? [] : [NodeHandicaps.Disk],
        };
    }
}
