using System.Globalization;
using Walrus.Client.Text;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>Compares the time that this process's slowest node needed for its last challenge with the time allowed.</summary>
internal sealed class ChallengeOutlook(LocalNodes nodes, ChallengeMembers members, LedgerReplica replica) : IOutlookSource
{
    private const double RiskyShare = 0.75;

    // Shorter durations are not meaningful, because they reflect CPU load more than disk speed.
    private static readonly TimeSpan MinTellingTime = TimeSpan.FromSeconds(4);

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        ulong? speed = replica.Read(static machine => machine.ChallengeSettings.BytesPerSecond);
        IEnumerable<OutlookEntry> slowestFirst =
            from node in nodes.All
            let timing = members.For(node).Answers.LastTiming
            where timing is not null
            orderby timing.Needed / timing.Allowed descending
            select Describe(node.Name, timing, speed) with { Name = nodes.All[0].Name };
        return new([.. slowestFirst.Take(1)]);
    }

    internal static OutlookEntry Describe(string node, ChallengeTiming timing, ulong? governedSpeed)
    {
        double share = timing.Needed / timing.Allowed;
        string state = string.Create(
            CultureInfo.InvariantCulture,
            $"{HumanText.Count(timing.Blobs, "blob")} took {timing.Needed.TotalSeconds:0.#} s "
            + $"of the {timing.Allowed.TotalSeconds:0.#} s allowed.");
        if (timing.IsCutShort)
            state += " The epoch is too short for a full sample.";
        OutlookEntry entry = new(OutlookKind.Challenge, node, $"The challenge time of {node}", state);
        if (share < RiskyShare || timing.Needed < MinTellingTime)
            return entry;

        return entry with
        {
            IsAtRisk = true,
            Consequence = "A node that misses the deadline earns nothing, and loses its shards after two epochs.",
            Remedy = "Give it faster disks, or vote for longer deadlines.",
            Command = governedSpeed is { } speed ? SetSpeed(speed / (2 * share)) : "walrus node adopt-rules --keys DIR",
        };
    }

    private static string SetSpeed(double bytesPerSecond)
    {
        GovernedParameterBounds bounds = GovernedParameters.Of(GovernedParameter.ChallengeBytesPerSecond);
        ulong rounded = Math.Max((ulong)bytesPerSecond / bounds.Min, 1) * bounds.Min;
        return $"walrus node set-parameter {bounds.Parameter} {rounded} --keys DIR";
    }
}
