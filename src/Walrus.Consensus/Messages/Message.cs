using System.Collections.Immutable;

namespace Walrus.Consensus.Messages;

/// <summary>The steps of a round. The numeric values are part of the signed bytes.</summary>
internal enum Step : byte
{
    Propose = 0,
    Prevote = 1,
    Precommit = 2,
}

/// <summary>A message between nodes (consensus 4).</summary>
internal closed record Message(ulong Height, int Round);

/// <summary>
/// Proposes a block for a round. If the block was proposed before, <paramref name="Prevotes"/> holds the quorum of prevotes that it
/// received in an earlier round.
/// </summary>
internal sealed record Proposal(ulong Height, int Round, Candidate Block, QuorumCertificate? Prevotes, byte[] Signature)
    : Message(Height, Round)
{
    public int ValidRound => Prevotes?.Round ?? -1;
}

/// <summary>A prevote or a precommit. A null value is a nil vote, and the voter is identified by its position in the committee.</summary>
internal sealed record Vote(ulong Height, int Round, Step Step, Digest? Value, int Voter, byte[] Signature) : Message(Height, Round);

/// <summary>Matching votes from a quorum, with one aggregate signature. The signers are in ascending order.</summary>
internal sealed record QuorumCertificate(ulong Height, int Round, Step Step, Digest? Value, ImmutableArray<int> Signers, byte[] Signature)
    : Message(Height, Round);

/// <summary>
/// Votes from one round, sorted by voter, with a total weight of at least f + 1. They allow a lagging node to skip to that round.
/// </summary>
internal sealed record VoteSet(ulong Height, int Round, ImmutableArray<Vote> Votes) : Message(Height, Round);

/// <summary>A final block and its commit certificate, as stored in the journal.</summary>
internal sealed record Decision(Candidate Block, QuorumCertificate Commit) : Message(Commit.Height, Commit.Round);

/// <summary>Requests the decisions starting at a height. A node that is still at that height responds with the round's proposal.</summary>
internal sealed record Request(ulong Height, int Round) : Message(Height, Round)
{
    /// <summary>The round number that indicates that no proposal is requested.</summary>
    public const int DecisionsOnly = -1;
}
