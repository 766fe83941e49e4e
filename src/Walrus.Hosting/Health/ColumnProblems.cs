using Walrus.Client.Committees;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Health;

/// <summary>
/// Evaluates how node and disk failures affect compact and balanced blobs, which tolerate fewer failures than full blobs.
/// </summary>
internal sealed class ColumnProblems(
    HealthRegistry registry, LedgerReplica replica, CommitteeDirectory committees, LocalNodes own, ProcessReporter self,
    NetworkSurvey survey, FallbackForecast forecast, NeededBlobs needed)
{
    /// <summary>Updates the health report and the forecast from the probes of the members in other processes.</summary>
    public async Task EvaluateAsync(ProbeResult[] others)
    {
        EncodingType weakest = replica.Read(needed.WeakestEncoding);
        CommitteeSnapshot committee = committees.Current;
        MemberState[] members = weakest.HasColumns() ? [.. committee.Members.Select(member => Describe(member, others))] : [];
        int accepting = committee.Parameters.Shards - members.Sum(static member => member.AcceptsUploads ? 0 : member.Shards);
        forecast.FallingBack = [.. EncodingSizes.WeakestFirst.Where(type => accepting < committee.Parameters.ShardsToCertify(type))];
        registry.Report(Problems.CompactAtRisk, members is [] ? null : Explain(await MeasureAsync(members, weakest)));
    }

    /// <summary>Returns a message if failures have left the weakest blobs unable to survive another failure, or else null.</summary>
    internal static string? Explain(Margin margin)
    {
        if (!margin.IsExhausted)
            return null;
        string[] incomplete =
            [.. margin.Members.Where(static member => member.Held < member.Shards).Select(static member => member.Name)
                .Union(margin.Layout.Rebuilding).Select(VisibleText.AsName)];
        string effect = margin.IsBroken ? "Some may be unreadable." : "Stopping another node or disk can make them unreadable.";
        string end = incomplete is [] ? "every disk is in service" : $"these nodes are up and have healed: {string.Join(", ", incomplete)}";
        return $"{margin.Weakest.ToTitle()} blobs need {margin.ToRead} shards, and {margin.Held} hold their data. "
            + $"{effect} Pause any rollout until {end}.";
    }

    /// <summary>
    /// Measures how many more failures the blobs can survive. Asks other processes about their disks only if redundancy is reduced.
    /// </summary>
    private async Task<Margin> MeasureAsync(MemberState[] members, EncodingType weakest)
    {
        Margin margin = new(members, members.Sum(static member => member.Shards), weakest, DiskLayout.Of([self.Report()]));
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
            Problems = local.DiskFailure is null ? [] : [Problems.NodeDisk.Name],
        };
    }
}
