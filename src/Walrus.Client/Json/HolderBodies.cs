using System.ComponentModel;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The response to <c>GET /v1/ledger/accounts/{address}/stakes</c>.</summary>
internal sealed record StakePageBody(
    uint Epoch,
    [Description("The stakes among one page of the account's objects. It may be empty although more follow.")] StakeBody[] Stakes,
    [Description("Where the next page begins; null: there is none.")] ObjectId? After);

/// <summary>A stake with its earnings. It begins with the fields of the ledger's object.</summary>
internal sealed record StakeBody(
    [Keywords("""{"const":"stakedWal"}""")] string Type,
    ObjectId Id,
    Address? Owner,
    ObjectId Node,
    Amount Principal,
    uint ActivationEpoch,
    [Description("null: no withdrawal has been requested.")] uint? WithdrawEpoch,
    string NodeName,
    [Keywords("""{"enum":["pending","active","leaving","idle"]}"""), Description("idle: it has left, or its node has no shards.")]
    string State,
    [Description("The principal with its rewards. If the stake can be withdrawn, this is the payment.")] Amount Worth,
    [Description("Up to 30 epochs that have ended, newest first.")] EpochEarningBody[] Earnings,
    bool CanWithdraw,
    [Description("The first epoch in which it can be withdrawn, if any request that this needs is sent now.")] uint WithdrawableEpoch,
    [Description("Whether it counts for this epoch's proposals.")] bool CanVote,
    [Description("Its own votes on the open proposals.")] StakeVoteBody[] Votes,
    NodeWarningBody[] Warnings)
{
    public const string Pending = "pending", Active = "active", Leaving = "leaving", Idle = "idle";

    public ulong Earned() => Worth.Value - Math.Min(Worth.Value, Principal.Value);

    public bool MayVoteOn(ObjectId proposal) => CanVote && Votes.All(vote => vote.Proposal != proposal);

    public string DescribeState() => State switch
    {
        Pending => $"starts in epoch {ActivationEpoch}",
        Idle => "earns nothing",
        _ => State,
    };

    public string DescribeWithdrawal() =>
        CanWithdraw ? "now" : WithdrawEpoch is null ? $"from epoch {WithdrawableEpoch}, if requested now" : $"from epoch {WithdrawEpoch}";
}

internal sealed record EpochEarningBody(uint Epoch, Amount Earned);

internal sealed record StakeVoteBody(ObjectId Proposal, bool Support);

/// <summary>A reason to reconsider a stake with a node.</summary>
internal sealed record NodeWarningBody(
    [Keywords("""{"enum":["failedProof","leaves","commissionRise","highCommission"]}""")] string Kind,
    [Description("A sentence for people.")] string Message)
{
    public const string FailedProof = "failedProof", Leaves = "leaves", CommissionRise = "commissionRise";
    public const string HighCommission = "highCommission";
}

/// <summary>The response to <c>GET /v1/ledger/yields</c>.</summary>
internal sealed record YieldsBody(
    uint Epoch,
    [Description("The number of past epochs that the figures cover, at most.")] uint RecentEpochs,
    [Description("The highest yield comes first.")] NodeYieldBody[] Nodes);

/// <summary>What a node has recently earned for itself and its stakers.</summary>
internal sealed record NodeYieldBody(
    ObjectId Id,
    string Name,
    bool AcceptsStake,
    int Shards,
    [Description("The FROST that are staked for the next committee.")] Amount Stake,
    [Description("Its fraction of all stake.")] double StakeShare,
    [Description("The recent growth of its stakes as a fraction per year, without compounding; null: no epoch has ended.")]
    double? YearlyYield,
    [Description("Its share of the rewards, in basis points.")] int CommissionBp,
    [Description("The recent storage challenges in which it took part.")] int Challenges,
    [Description("Those in which it proved every shard.")] int ChallengesPassed,
    [Description("Its recent rewards, before commission and penalties.")] Amount Earned,
    [Description("The recent rewards that it forfeited for unproven shards, and its penalties.")] Amount Lost,
    [Description("What this epoch pays if it proves every shard, from the payments so far.")] Amount Expected,
    NodeWarningBody[] Warnings)
{
    public string DescribeYield() => YearlyYield is { } yearly ? HumanText.Percent(yearly) : "not known yet";

    public string DescribeProofs() => Challenges == 0 ? "none held" : $"{ChallengesPassed} of {Challenges} passed";

    public string DescribeCommission() => HumanText.BasisPoints(CommissionBp);
}

/// <summary>The response to <c>GET /v1/ledger/proposals</c>.</summary>
internal sealed record ProposalsBody(
    [Description("Voting ends with this epoch.")] uint Epoch,
    ProposalBody[] Proposals,
    [Description("The last ten that were decided, newest first; null: the gateway cannot read them.")]
    DecidedProposalBody[]? Decided = null);

internal sealed record ProposalBody(
    ObjectId Id,
    [Description("The change, in words.")] string Title,
    [Description("What a feature does, or a parameter's present value.")] string Details,
    ObjectId Proposer,
    string ProposerName,
    [Description("Whether it would pass if the epoch ended now.")] bool IsPassing,
    int ShardsFor,
    int ShardsAgainst,
    int Shards,
    Amount StakeFor,
    Amount StakeAgainst,
    [Description("The principal that was active when the epoch began.")] Amount Stake);

internal sealed record DecidedProposalBody(
    ObjectId Id,
    [Description("The change, in words.")] string Title,
    ObjectId Proposer,
    string ProposerName,
    [Description("The epoch in which it was open.")] uint Epoch,
    [Description("The epoch in which the change takes effect; null: it was rejected.")] uint? EffectEpoch,
    int ShardsFor,
    int ShardsAgainst,
    int Shards,
    Amount StakeFor,
    Amount StakeAgainst,
    [Description("The principal that was active when its epoch began.")] Amount Stake,
    [Description("The principal with which the stakes of the account `voter` voted for it.")] Amount OwnFor,
    Amount OwnAgainst)
{
    public string DescribeOutcome() => EffectEpoch is { } effect ? $"Adopted, with effect from epoch {effect}" : "Rejected";

    /// <summary>Says how the voter's stakes voted, such as "against it with 150 WAL", or returns null if none did.</summary>
    public string? DescribeOwnVote() => (OwnFor.Value, OwnAgainst.Value) switch
    {
        (0, 0) => null,
        (var inFavor, 0) => $"for it with {HumanText.Wal(inFavor)}",
        (0, var against) => $"against it with {HumanText.Wal(against)}",
        var (inFavor, against) => $"for it with {HumanText.Wal(inFavor)}, and against it with {HumanText.Wal(against)}",
    };
}
