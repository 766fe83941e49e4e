using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>How ordering by the committee goes, as one process sees it.</summary>
/// <param name="Height">The block to decide next.</param>
/// <param name="Round">The current round. Above 0, earlier rounds have failed.</param>
/// <param name="Proposer">The member that proposes in this round.</param>
/// <param name="IsStalled">The block has been due for more than ten seconds.</param>
/// <param name="FewestToHalt">The fewest nodes that together could halt the ledger.</param>
/// <param name="Members">The committee. The counts cover the recent blocks.</param>
/// <param name="RecentBlocks">The last blocks that this process saw decided, newest first; at most 100.</param>
/// <param name="DoubleVotes">For each node that has voted twice, the evidence from its latest such epoch.</param>
/// <param name="PoolPercent">How full this process's pool of waiting transactions is. Release 1.0 does not say.</param>
internal sealed record ConsensusBody(
    ulong Height, int Round, string Proposer, bool IsStalled, int FewestToHalt, ConsensusMemberBody[] Members,
    DecidedBlockBody[] RecentBlocks, DoubleVoteBody[] DoubleVotes, [AlwaysSent] int? PoolPercent = null);

/// <summary>A member's part in the recent blocks.</summary>
/// <param name="Id">The node.</param>
/// <param name="Name">Its name.</param>
/// <param name="Shards">The weight of its vote.</param>
/// <param name="Proposed">Blocks that it proposed.</param>
/// <param name="Voted">
/// Commit certificates that have its vote. A certificate takes only the first quorum, so a slow node is often missing.
/// </param>
/// <param name="FailedRounds">Rounds in which it was the proposer, and nothing was decided.</param>
/// <param name="IsPassedOver">It has lately failed to propose, and loses its turns for two minutes.</param>
internal sealed record ConsensusMemberBody(
    ObjectId Id, string Name, int Shards, int Proposed, int Voted, int FailedRounds, bool IsPassedOver);

/// <summary>A decided block.</summary>
/// <param name="Height">Its height.</param>
/// <param name="TimestampMs">Its date, in milliseconds since 1970.</param>
/// <param name="Proposer">The member that first proposed it.</param>
/// <param name="Round">The round that decided it.</param>
/// <param name="Voters">The members in its commit certificate.</param>
/// <param name="FailedProposers">The proposers of the rounds before it was first proposed.</param>
internal sealed record DecidedBlockBody(
    ulong Height, ulong TimestampMs, string Proposer, int Round, string[] Voters, string[] FailedProposers);

/// <summary>Two conflicting votes of one node.</summary>
/// <param name="Id">The node.</param>
/// <param name="Name">Its name.</param>
/// <param name="Epoch">The epoch in which they were seen.</param>
/// <param name="Height">Their height.</param>
/// <param name="Round">Their round.</param>
/// <param name="Step">prevote or precommit.</param>
/// <param name="Votes">Both signed votes, in hex.</param>
internal sealed record DoubleVoteBody(ObjectId Id, string Name, uint Epoch, ulong Height, int Round, string Step, string[] Votes);
