using System.ComponentModel;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The response to <c>GET /v1/network/history</c>.</summary>
internal sealed record HistoryBody(
    [Description("null if the epoch has not ended, or if this process does not keep its events.")] EpochReportBody? Epoch,
    [Description("Those of the answering gateway's cluster: ongoing ones first, then the newest.")] IncidentBody[] Incidents);

/// <summary>What happened in an epoch that has ended.</summary>
internal sealed record EpochReportBody(
    uint Epoch,
    [Description("By the network's clock, in Unix milliseconds.")] ulong EndMs,
    [Keywords("""{"enum":["held","ignored","none"]}"""), Description("ignored: so few shards were proven that it counts as an outage.")]
    string Challenge,
    NodeResultBody[] Nodes,
    [Description("The nodes that got shards when it ended.")] string[] Joined,
    [Description("The nodes that lost all their shards when it ended.")] string[] Left,
    [Description("FROST paid to the nodes.")] Amount Rewards,
    [Description("FROST that nodes lost for unproven shards.")] Amount Penalties,
    [Description("The size of the blobs when it ended, before encoding; null if this process was not running.")] Amount? StoredBytes,
    [Description("The shards that changed hands when it ended; null if this process was not running.")] int? MovedShards)
{
    public const string Held = "held", Ignored = "ignored", None = "none";

    /// <summary>Returns the challenge's result, or null if no challenge counted.</summary>
    public LastChallengeBody? Summarize() => Challenge == Held
        ? new(Epoch, ListNames(NodeResultBody.Passed).Length, ListNames(NodeResultBody.Partial), ListNames(NodeResultBody.Failed))
        : null;

    /// <summary>Says in one sentence who passed, who failed, who joined or left, and what was paid.</summary>
    public string Describe(bool namesPay = true)
    {
        string?[] clauses =
        [
            .. Summarize()?.ListClauses()
                ?? [Challenge == None ? "there was no storage challenge" : "too few nodes took part for the storage challenge to count"],
            Joined is [] ? null : $"{HumanText.Names(Joined)} joined the committee",
            Left is [] ? null : $"{HumanText.Names(Left)} left the committee",
            !namesPay ? null : Rewards.Value == 0 ? "nothing was paid" : $"the nodes were paid {HumanText.Wal(Rewards.Value)}",
        ];
        return $"In epoch {Epoch}, {HumanText.Series([.. clauses.OfType<string>()])}.";
    }

    private string[] ListNames(string result) => [.. from node in Nodes where node.Result == result select node.Name];
}

/// <summary>A member's part in an epoch.</summary>
internal sealed record NodeResultBody(
    ObjectId Id,
    string Name,
    [Keywords("""{"enum":["passed","partial","failed","unchallenged"]}"""), Description("failed: it proved less than half of its shards.")]
    string Result,
    int Proven,
    int Unproven,
    [Description("The unproven shards whose answers the other nodes disputed.")] int Refuted,
    Amount Reward,
    [Description("The FROST that it lost for its unproven shards.")] Amount Penalty,
    [OmitNull, Description("Whether it answered at all. Absent without a challenge, or if no longer known.")] bool? HasAnswered = null)
{
    public const string Passed = "passed", Partial = "partial", Failed = "failed", Unchallenged = "unchallenged";

    public ProofCause GetCause() => new(Proven + Unproven, Unproven, Refuted, HasAnswered);

    public string Describe() => Result switch
    {
        Passed => "passed",
        Partial => $"partly proven, {Proven} of {Proven + Unproven} shards, {GetCause().Describe()}",
        Failed => $"failed, {GetCause().Describe()}",
        _ => "no challenge",
    };
}

/// <summary>A problem from its start to its end.</summary>
internal sealed record IncidentBody(
    [Description("Named as in /health, or server_stopped, server_crashed, restored or database_recovered.")] string Problem,
    [Description("The node or disk; null if it concerns a whole process.")] string? Subject,
    [Description("By the network's clock, in Unix milliseconds.")] ulong StartMs,
    [Description("null while it lasts.")] ulong? EndMs,
    uint FirstEpoch,
    uint LastEpoch,
    [Description("How often it began. Repeats within 15 minutes are merged.")] int Count = 1,
    [OmitNull, Description("Its cause or its outcome, if anyone may see them.")] string? Details = null,
    [OmitNull, Description("As in /health. Only for the server's own user, on loopback.")] string? Reason = null,
    [OmitNull, Description("The nodes of the disk. Present only for disks.")] string[]? Nodes = null,
    [OmitNull, Description("When the disk's rebuild began.")] ulong? RebuildMs = null,
    [OmitNull, Description("The processes that reported it. Absent if the cluster has only one.")] string[]? Processes = null,
    [OmitNull, Description("What happened, in a few words.")] string? Title = null,
    [OmitNull, Description("The titles of the incidents that followed from it, which are not listed separately.")]
    string[]? Consequences = null,
    [OmitNull, Description("Its causes, pauses and outcome, oldest first. The first and the last eleven are kept.")]
    IncidentStageBody[]? Stages = null,
    [OmitNull, Description("The time between its repeats, during which nothing was wrong.")] ulong? PausedMs = null)
{
    public ProblemKind GetKind() => Problems.Get(Problem);

    /// <summary>
    /// Returns what stays the same while the problem's name changes. A disk has one incident from its failure to the end of its rebuild,
    /// and a node has one from its failed proof until it gets shards again.
    /// </summary>
    public string GetTopic() => Nodes is not null ? "disk" : Problem == Problems.NodeIdle.Name ? Problems.NodeUnproven.Name : Problem;

    public bool IsOngoing() => EndMs is null;

    /// <summary>Returns whether the stages say all that the details do.</summary>
    public bool HasStagedCauses() => Stages?.Any(static stage => stage.IsOfLedger()) ?? false;

    public bool Concerns(string node) => Nodes?.Contains(node) ?? Subject == node;

    public bool Touches(uint epoch) => FirstEpoch <= epoch && (epoch <= LastEpoch || IsOngoing());

    public string DescribeEpochs() => FirstEpoch == LastEpoch ? $"epoch {FirstEpoch}" : $"epochs {FirstEpoch} to {LastEpoch}";
}

/// <summary>A step in the course of an incident.</summary>
internal sealed record IncidentStageBody(
    [Keywords("""{"enum":["failed","expelled","ended","repeated"]}""")] string Kind,
    [Description("By the network's clock, in Unix milliseconds.")] ulong AtMs,
    uint Epoch,
    string Details)
{
    public const string Failed = "failed", Expelled = "expelled", Ended = "ended", Repeated = "repeated";

    private const int MaxStages = 12;

    public static IncidentStageBody OfFailure(ulong atMs, uint epoch, ProofCause cause) =>
        new(Failed, atMs, epoch, $"It failed the storage challenge of epoch {epoch}. {cause.Explain()}");

    /// <summary>Adds later stages to earlier ones. A stage that both have keeps its first date, and gets the later words.</summary>
    public static IncidentStageBody[]? Combine(IncidentStageBody[]? earlier, IEnumerable<IncidentStageBody>? later)
    {
        IncidentStageBody[] all =
        [
            .. (earlier ?? []).Concat(later ?? [])
                .GroupBy(static stage => (stage.Kind, stage.IsOfLedger() ? stage.Epoch : stage.AtMs))
                .Select(static same => same.Last() with { AtMs = same.Min(static stage => stage.AtMs) })
                .OrderBy(static stage => (stage.AtMs, stage.Epoch)),
        ];
        return all is [] ? null : all.Length <= MaxStages ? all : [all[0], .. all[^(MaxStages - 1)..]];
    }

    /// <summary>Returns whether every process sees this stage alike.</summary>
    public bool IsOfLedger() => Kind is Failed or Expelled;
}

/// <summary>The file in which a process keeps its incidents.</summary>
/// <param name="SeenMs">The last time at which the process is known to have run.</param>
/// <param name="IsStopped">Whether the process stopped cleanly at that time.</param>
/// <param name="RestoreMs">The time of the last restore that was recorded.</param>
/// <param name="Repairs">For each node that was repaired after a failed proof, that proof.</param>
internal sealed record SavedIncidents(
    IncidentBody[] Incidents, ulong SeenMs, uint SeenEpoch, bool IsStopped, ulong? RestoreMs,
    Dictionary<string, FailedProofBody> Repairs);
