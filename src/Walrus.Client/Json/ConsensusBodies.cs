using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The state of the committee's consensus, as seen by one process.</summary>
/// <param name="Height">The height of the next block to decide.</param>
/// <param name="Round">The current round. A value above 0 means that earlier rounds failed.</param>
/// <param name="Proposer">The member that proposes in this round.</param>
/// <param name="IsStalled">Whether the block has been due for more than ten seconds.</param>
/// <param name="FewestToHalt">The minimum number of nodes that together could halt the ledger.</param>
/// <param name="Members">The committee. The counts cover the recent blocks.</param>
/// <param name="RecentBlocks">
/// The most recently decided blocks that this process observed, newest first. The list holds at most 100 blocks.
/// </param>
/// <param name="DoubleVotes">The evidence against each node that has voted twice, from the latest epoch in which it did.</param>
/// <param name="PoolPercent">How full this process's pool of pending transactions is.</param>
internal sealed record ConsensusBody(
    ulong Height, int Round, string Proposer, bool IsStalled, int FewestToHalt, ConsensusMemberBody[] Members,
    DecidedBlockBody[] RecentBlocks, DoubleVoteBody[] DoubleVotes, [AlwaysSent] int? PoolPercent = null);

/// <summary>A member's participation in the recent blocks.</summary>
/// <param name="Id">The node.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Shards">The weight of the node's vote.</param>
/// <param name="Proposed">The number of blocks that the node proposed.</param>
/// <param name="Voted">
/// The number of commit certificates with the node's vote. A certificate includes only the first quorum, so a slow node is often missing.
/// </param>
/// <param name="FailedRounds">The number of rounds in which the node was the proposer and no block was decided.</param>
/// <param name="IsPassedOver">Whether the node recently failed to propose, and is skipped as a proposer for two minutes.</param>
internal sealed record ConsensusMemberBody(
    ObjectId Id, string Name, int Shards, int Proposed, int Voted, int FailedRounds, bool IsPassedOver);

/// <summary>A decided block.</summary>
/// <param name="Height">The block's height.</param>
/// <param name="TimestampMs">The block's timestamp, in Unix milliseconds.</param>
/// <param name="Proposer">The member that first proposed the block.</param>
/// <param name="Round">The round in which the block was decided.</param>
/// <param name="Voters">The members in the block's commit certificate.</param>
/// <param name="FailedProposers">The proposers of the rounds before the block was first proposed.</param>
internal sealed record DecidedBlockBody(
    ulong Height, ulong TimestampMs, string Proposer, int Round, string[] Voters, string[] FailedProposers);

/// <summary>Two conflicting votes of one node.</summary>
/// <param name="Id">The node.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Epoch">The epoch in which the votes were seen.</param>
/// <param name="Height">The height of the votes.</param>
/// <param name="Round">The round of the votes.</param>
/// <param name="Step">The consensus step: prevote or precommit.</param>
/// <param name="Votes">Both signed votes, in hex.</param>
internal sealed record DoubleVoteBody(ObjectId Id, string Name, uint Epoch, ulong Height, int Round, string Step, string[] Votes);
