using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Seam;

/// <summary>The state that a node must persist after it has signed a message (consensus 7). It must be excluded from backups.</summary>
/// <param name="Height">The lowest height at which the node may sign.</param>
/// <param name="State">The round and step, the lock and the valid value, with their blocks.</param>
/// <param name="Proposal">The node's proposal in this round.</param>
/// <param name="Prevote">The node's prevote in this round.</param>
/// <param name="Precommit">The node's precommit in this round.</param>
/// <param name="RoundProof">
/// The certificate or vote set that allowed the node to enter this round. Other nodes may need it to catch up.
/// </param>
internal sealed record SigningRecord(
    ulong Height,
    RoundState State = default,
    Proposal? Proposal = null,
    Vote? Prevote = null,
    Vote? Precommit = null,
    Message? RoundProof = null)
{
    /// <summary>The initial signing record, for a key that has never voted.</summary>
    public static SigningRecord New { get; } = new(0);

    public Vote? LastVote => Precommit ?? Prevote;
}

/// <summary>A node's view of its current height, for health checks and dashboards.</summary>
/// <param name="Height">The height to decide.</param>
/// <param name="Round">The current round, which is also the number of rounds that failed.</param>
/// <param name="Proposer">The member to send transactions to.</param>
/// <param name="IsIdle">Whether no round has started yet.</param>
/// <param name="IsVoting">Whether the node is a member and its record allows it to sign at this height.</param>
/// <param name="HasLostRecord">
/// Whether the node has lost its signing record and is waiting for a block with a late enough timestamp.
/// </param>
/// <param name="LacksQuorum">
/// Whether too few members are voting for the round to continue. If this node has lost its record, its vote is needed.
/// </param>
internal sealed record ValidatorStatus(
    ulong Height, int Round, NodeId Proposer, bool IsIdle, bool IsVoting, bool HasLostRecord, bool LacksQuorum);
