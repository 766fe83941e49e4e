using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Views;

/// <summary>A node's challenge result and earnings in one epoch.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Reward">The node's reward in FROST.</param>
/// <param name="Outcome">The node's challenge outcome, or null if no challenge was held.</param>
/// <param name="Applied">Whether the outcome affected the rewards.</param>
public sealed record NodeRecord(uint Epoch, ulong Reward, ChallengeOutcome? Outcome, bool Applied)
{
    /// <summary>The FROST that the node lost, or null if no challenge was held.</summary>
    public ulong? Lost => Outcome is { } outcome ? outcome.Forfeited + outcome.Penalty : null;

    /// <summary>A description of the result.</summary>
    public string Result => Outcome switch
    {
        null => "no challenge",
        { Unproven.IsEmpty: true } => $"{Outcome.Proven}/{Outcome.Proven} shards proven",
        _ when !Applied => "too few took part, so it did not count",
        _ => $"{Outcome.Proven}/{Outcome.Proven + Outcome.Unproven.Length} shards proven, {Cause?.Describe()}",
    };

    /// <summary>Why shards are unproven, or null if no challenge was held.</summary>
    internal ProofCause? Cause { get; init; }
}

/// <summary>A storage node.</summary>
public sealed record NodeView
{
    /// <summary>The ledger's record of the node.</summary>
    public required NodeFacts Facts { get; init; }

    /// <summary>The node's id.</summary>
    public ObjectId Id => Facts.Node.Id;

    /// <summary>The node's name.</summary>
    public string Name => Facts.Name;

    /// <summary>The severity of the node's state.</summary>
    public required Level Level { get; init; }

    /// <summary>A short description of the node's state.</summary>
    public required string State { get; init; }

    /// <summary>The number of shards that the node holds in this epoch.</summary>
    public int Shards { get; init; }

    /// <summary>The number of shards that the node will hold in the next epoch.</summary>
    public int NextShards { get; init; }

    /// <summary>The result of the latest probe of the node.</summary>
    public NodeSign? Sign { get; init; }

    /// <summary>The past epochs in which the node was a committee member, newest first.</summary>
    public required ImmutableArray<NodeRecord> Records { get; init; }

    /// <summary>The problems that need attention.</summary>
    public required ImmutableArray<Notice> Notices { get; init; }

    /// <summary>The capacity that the node has voted for, in encoded bytes.</summary>
    public ulong Capacity => Facts.Node.Votes.NodeCapacity;

    /// <summary>The changes for this node in the next epoch.</summary>
    public string Change => (Shards, NextShards) switch
    {
        (0, 0) => "no shards",
        (0, _) => $"joins with {Words.Count(NextShards, "shard")}",
        (_, 0) => "leaves",
        _ when Shards == NextShards => "no change",
        _ => (NextShards > Shards ? "+" : "−") + Words.Count(Math.Abs(NextShards - Shards), "shard"),
    };

    /// <summary>Whether the node keeps its shards, is about to lose them, or has none.</summary>
    internal CommitteeStanding? Standing { get; init; }

    /// <summary>Advice on how the node can get shards and rewards again, or null if no action is needed.</summary>
    internal string? Advice { get; init; }

    /// <summary>Returns all nodes ordered by name, with committee members first.</summary>
    public static IReadOnlyList<NodeView> All(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        return
        [
            .. moment.Ledger.Nodes.Values.Select(facts => Of(moment, facts))
                .OrderBy(static node => node.Shards == 0)
                .ThenBy(static node => node.Name, NaturalOrder.Comparer),
        ];
    }

    private static NodeView Of(NetworkMoment moment, NodeFacts facts)
    {
        LedgerFacts ledger = moment.Ledger;
        ObjectId id = facts.Node.Id;
        CommitteeMember? member = ledger.Current.Find(id);
        NodeSign? sign = moment.SignOf(id);
        CommitteeStanding? standing = ledger.Standings.GetValueOrDefault(id);
        (Level level, string state) = member is null
            ? DescribeOutsider(standing?.Exclusion)
            : sign switch
            {
                null => (Level.Unknown, "checking"),
                { Answers: false } => (Level.Warning, "down"),
                { Problems: [_, ..] } => (Level.Warning, NodeHandicaps.Describe(sign.Problems)),
                _ when moment.FindFailedProof(id) is { IsRepaired: false } => (Level.Warning, "failed proof"),
                { Report.Backlog: > 0 } or { IncompleteShards: > 0 } => (Level.Notice, "repairing"),
                _ => (Level.Good, "up"),
            };
        return new NodeView
        {
            Facts = facts,
            Level = level,
            State = state,
            Shards = member?.Weight ?? 0,
            NextShards = ledger.Next?.Find(id)?.Weight ?? 0,
            Sign = sign,
            Records = [.. moment.History.Epochs.Select(epoch => RecordOf(moment.History, epoch, id)).OfType<NodeRecord>()],
            Notices = member is not null ? [.. Views.Notices.OfMember(moment, member)]
                : Views.Notices.OfStanding(ledger, id) is { } notice ? [notice]
                : [],
            Standing = standing,
            Advice = standing?.Advise(moment.HasDisks(facts.Name), mayBeDown: sign is not { Answers: true }),
        };
    }

    private static (Level Level, string State) DescribeOutsider(Exclusion? exclusion) => exclusion switch
    {
        Exclusion.Expelled => (Level.Warning, "expelled"),
        Exclusion.Absent => (Level.Warning, "absent"),
        Exclusion.Retired => (Level.Unknown, "retired"),
        Exclusion.None => (Level.Notice, "joining"),
        _ => (Level.Unknown, "no shards"),
    };

    private static NodeRecord? RecordOf(EpochHistory history, PastEpoch epoch, ObjectId node)
    {
        ChallengeOutcome? outcome = epoch.Challenge?.Members.FirstOrDefault(member => member.Node == node);
        ProofCause? cause = outcome is null ? null : NodeProof.CauseOf(outcome, NodeProof.FindAnswer(history, epoch.Number, node));
        return epoch.Rewards.Rewards.Where(reward => reward.Node == node)
            .Select(reward => new NodeRecord(epoch.Number, reward.Amount, outcome, epoch.Challenge?.Applied ?? false) { Cause = cause })
            .FirstOrDefault();
    }
}
