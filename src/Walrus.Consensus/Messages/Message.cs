using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>The steps of a round. The numbers are signed.</summary>
internal enum Step : byte
{
    Propose = 0,
    Prevote = 1,
    Precommit = 2,
}

/// <summary>A message between nodes (consensus 4).</summary>
internal abstract record Message(ulong Height, int Round);

/// <summary>The paper's PROPOSAL. A block that is proposed again brings the <paramref name="Prevotes"/> of its valid round.</summary>
internal sealed record Proposal(ulong Height, int Round, Candidate Block, QuorumCertificate? Prevotes, byte[] Signature)
    : Message(Height, Round)
{
    public int ValidRound => Prevotes?.Round ?? -1;
}

/// <summary>The paper's PREVOTE or PRECOMMIT. A null value is nil, and the voter is a position in the committee.</summary>
internal sealed record Vote(ulong Height, int Round, Step Step, Digest? Value, int Voter, byte[] Signature) : Message(Height, Round);

/// <summary>Equal votes of a quorum, with one aggregate signature. The signers ascend.</summary>
internal sealed record QuorumCertificate(ulong Height, int Round, Step Step, Digest? Value, ImmutableArray<int> Signers, byte[] Signature)
    : Message(Height, Round);

/// <summary>Votes of one round, by ascending voter, that weigh at least f + 1. They let a late node reach that round.</summary>
internal sealed record VoteSet(ulong Height, int Round, ImmutableArray<Vote> Votes) : Message(Height, Round);

/// <summary>A final block and its commit certificate, as journals keep them.</summary>
internal sealed record Decision(Candidate Block, QuorumCertificate Commit) : Message(Commit.Height, Commit.Round);

/// <summary>Asks for the decisions from a height on. A node that is still at that height answers with the round's proposal.</summary>
internal sealed record Request(ulong Height, int Round) : Message(Height, Round)
{
    /// <summary>The round of a request that wants no proposal.</summary>
    public const int DecisionsOnly = -1;
}
