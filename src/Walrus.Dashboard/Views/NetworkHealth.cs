using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Views;

/// <summary>A severity level.</summary>
public enum Level
{
    /// <summary>The state is not known yet.</summary>
    Unknown,

    /// <summary>The state is healthy.</summary>
    Good,

    /// <summary>The state is worth knowing about, but is not urgent.</summary>
    Notice,

    /// <summary>An operator should investigate.</summary>
    Warning,

    /// <summary>An operator must act.</summary>
    Alarm,
}

/// <summary>Describes whether the network's data is safe. It counts shards rather than nodes, as the quorum rules do.</summary>
/// <param name="Level">The overall severity.</param>
/// <param name="Headline">A short verdict.</param>
/// <param name="Sentence">An explanation of the verdict.</param>
/// <param name="Shards">The total number of shards.</param>
/// <param name="Answering">The number of shards whose nodes respond.</param>
/// <param name="ToRead">The number of shards that must respond for every blob to be readable.</param>
/// <param name="ToWrite">The number of shards that must respond for blobs to be stored.</param>
/// <param name="Nodes">The number of committee members.</param>
public sealed record NetworkHealth(
    Level Level, string Headline, string Sentence, int Shards, int Answering, int ToRead, int ToWrite, int Nodes)
{
    private const string AtLimit = "One more failed node stops writes";

    /// <summary>Whether every blob can be read.</summary>
    public bool ReadsAreSafe => Verdict?.Readable is null or VerdictBody.All;

    /// <summary>Whether blobs can be stored.</summary>
    public bool WritesAreSafe => Verdict?.CanWrite ?? true;

    /// <summary>Whether reads and writes work, or null until the nodes have been probed.</summary>
    internal VerdictBody? Verdict { get; init; }

    /// <summary>The number of shards whose nodes respond, but do not vote or do not accept uploads.</summary>
    internal int Impaired { get; init; }

    /// <summary>The number of shards whose nodes respond, but are missing some data.</summary>
    internal int Incomplete { get; init; }

    /// <summary>Whether there are several nodes, and all of them store their data on the same disk.</summary>
    internal bool SharesOneDisk { get; init; }

    /// <summary>Whether the numbers come from a current probe of the nodes.</summary>
    internal bool IsProbed => Verdict is not null;

    /// <summary>The number of shards that are reachable and hold their data.</summary>
    internal int Held => Answering - Incomplete;

    /// <summary>The number of shards that a full blob needs. It is less than <see cref="ToRead"/> if there are other blobs.</summary>
    internal int ToReadFull => StoredEncodings.ShardsToRead(Shards, EncodingType.RS2);

    /// <summary>Evaluates the network's health from the nodes' data and from the resources that are running out.</summary>
    public static NetworkHealth Of(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        int shards = moment.Ledger.Genesis.Shards;
        IReadOnlyList<CommitteeMember> members = moment.Ledger.Current.Members;
        int toWrite = ShardWeights.MinCorrect(shards);
        int toRead = StoredEncodings.ShardsToRead(shards, moment.Ledger.Weakest);
        NetworkHealth health =
            new(Level.Unknown, "Checking the nodes", "This takes a few seconds.", shards, shards, toRead, toWrite, members.Count);
        if (moment.Outdated is { } outdated)
            return health with { Level = Level.Warning, Headline = "This server cannot tell yet", Sentence = outdated };
        if (moment.Nodes is null)
            return health;
        Margin margin = new([.. members.Select(member => Describe(member, moment))], shards, moment.Ledger.Weakest, moment.Layout);
        int away = margin.Members.Count(static member => !member.Responds);
        int answering = margin.CountShards(static member => member.Responds);
        health = health with
        {
            Verdict = (margin with { Unreadable = moment.Unreadable }).Judge(moment.LedgerWorks),
            SharesOneDisk = members.Count > 1 && moment.Layout.Devices.Length >= members.Count
                && moment.Layout.Devices.DistinctBy(static device => device.Device).Count() == 1,
            Answering = answering,
            Incomplete = answering - margin.Held,
            Impaired = answering - margin.Writable,
        };
        string nodes = away == 0
            ? $"All {members.Count} nodes {(health.Impaired == 0 ? "are up" : "respond")}."
            : $"{away} of {members.Count} nodes {(away == 1 ? "is" : "are")} down.";
        string sentence = $"{nodes} {DescribeIncomplete(members, moment)}{DescribeImpaired(margin)}{health.Verdict.Describe()}";
        return Conclude(health with { Sentence = sentence }, margin, moment);
    }

    private static NetworkHealth Conclude(NetworkHealth health, Margin margin, NetworkMoment moment)
    {
        (Level level, string headline) = Judge(health, margin, moment);
        if (health.Verdict!.IsAtLimit && level < Level.Warning)
            return health with { Level = Level.Warning, Headline = AtLimit };
        string sentence = health.Verdict.IsAtLimit && !moment.IsStorageServer ? $"{health.Sentence} {AtLimit}." : health.Sentence;
        if (level != Level.Alarm && health.WritesAreSafe && moment.MissedChallenge is { } missed)
            return health with { Level = Level.Warning, Headline = "Storage is not proven", Sentence = $"{sentence} {missed}" };
        if (level < Level.Warning && ListUnproven(moment.Ledger.Current.Members, moment) is [_, ..] unproven)
        {
            string subject = unproven is [var only] ? $"{only} failed its" : $"{unproven.Length} nodes failed their";
            (level, headline) = (Level.Warning, $"{subject} storage proof");
        }

        return health with { Level = level, Headline = headline, Sentence = sentence };
    }

    private static (Level Level, string Headline) Judge(NetworkHealth health, Margin margin, NetworkMoment moment)
    {
        if (health.Answering < health.ToReadFull)
            return (Level.Alarm, "Data is unavailable until more nodes are up");
        if (health.Answering < health.ToRead)
            return (Level.Alarm, $"{margin.Weakest.ToTitle()} blobs are unavailable until more nodes are up");
        if (health.Verdict!.Readable == VerdictBody.None && !moment.Layout.HasDiskOut)
            return (Level.Alarm, "Data is unavailable until nodes are repaired");
        if (health.Held < health.ToRead)
            return (Level.Alarm, "Some data may be lost");
        if (margin.IsExhausted || (margin.IsLow && health.Incomplete > 0))
            return (Level.Warning, "Redundancy is low");
        return OutlookView.Judge(moment, health.WritesAreSafe);
    }

    /// <summary>
    /// Describes a committee member. Uses the result of the dashboard's own probe, which is newer than the network status.
    /// </summary>
    private static MemberState Describe(CommitteeMember member, NetworkMoment moment)
    {
        NodeSign sign = moment.SignOf(member.Node) ?? new NodeSign(Answers: true);
        string name = moment.Ledger.NameOf(member.Node);
        return new MemberState(name, member.Weight, sign.Answers) { Incomplete = sign.IncompleteShards, Problems = sign.Problems }
            .After(moment.FindFailedProof(member.Node));
    }

    private static string[] ListUnproven(IEnumerable<CommitteeMember> members, NetworkMoment moment) =>
    [
        .. from member in members
           where moment.FindFailedProof(member.Node) is { IsRepaired: false }
           select moment.Ledger.NameOf(member.Node),
    ];

    private static string DescribeIncomplete(IEnumerable<CommitteeMember> members, NetworkMoment moment) =>
        members.Count(member => moment.SignOf(member.Node) is { IsUp: true, IncompleteShards: > 0 }) switch
        {
            0 => "",
            1 => "1 node is missing data. ",
            int nodes => $"{nodes} nodes are missing data. ",
        };

    private static string DescribeImpaired(Margin margin) => string.Concat(
        from member in margin.Members.OrderBy(static member => member.Name, NaturalOrder.Comparer)
        where member.Problems.Length > 0
        group member.Name by NodeHandicaps.Describe(member.Problems) into same
        select $"{Words.List([.. same])} {(same.Count() == 1 ? "counts" : "count")} as failed ({same.Key}). ");
}
