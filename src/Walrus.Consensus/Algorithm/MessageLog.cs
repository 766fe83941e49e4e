using System.Runtime.InteropServices;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Heights;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Algorithm;

/// <summary>
/// Stores the consensus messages of one height, like the message log in the Tendermint paper. Only a few rounds are kept, and the algorithm
/// treats the messages of other rounds as lost.
/// </summary>
internal sealed class MessageLog(ValidatorSet validators)
{
    public const int PastRounds = 3;

    private readonly List<RoundLog> _rounds = [];
    private int _current;

    public ReadOnlySpan<RoundLog> Rounds => CollectionsMarshal.AsSpan(_rounds);

    /// <summary>Gets the log of a round, creating it if necessary.</summary>
    public RoundLog this[int round]
    {
        get
        {
            if (Find(round) is { } found)
                return found;
            _rounds.Add(new RoundLog(round, validators));
            return _rounds[^1];
        }
    }

    public RoundLog? Find(int round)
    {
        foreach (RoundLog log in Rounds)
        {
            if (log.Number == round)
                return log;
        }

        return null;
    }

    public bool IsTooOld(int round) => round < Math.Max(0, _current - PastRounds);

    /// <summary>
    /// Returns whether the log accepts individual votes and proposals for this round. A round that is more than one round ahead is accepted
    /// only through a certificate or a vote set.
    /// </summary>
    public bool Keeps(int round) => !IsTooOld(round) && round <= _current + 1;

    public void MoveTo(int round)
    {
        _current = round;
        _rounds.RemoveAll(log => IsTooOld(log.Number));
    }
}

/// <summary>A signed proposal, together with whether its block is valid and whether it arrived on time.</summary>
internal sealed record LoggedProposal(Proposal Proposal, bool IsValid, bool IsTimely);

/// <summary>The messages of one round.</summary>
internal sealed class RoundLog(int number, ValidatorSet validators)
{
    public int Number => number;

    /// <summary>
    /// The round's first proposal. If the proposer signed several proposals, the list also holds the proposal that has a certificate.
    /// </summary>
    public List<LoggedProposal> Proposals { get; } = [];

    public LoggedProposal? FirstProposal => Proposals.Count > 0 ? Proposals[0] : null;

    public Tally Prevotes { get; } = new(validators);

    public Tally Precommits { get; } = new(validators);

    /// <summary>Whether members with a total weight of at least f + 1 have voted in this round.</summary>
    public bool HasHonestVoter =>
        Prevotes.HasQuorum || Precommits.HasQuorum || Votes.Sum(vote => validators.Members[vote.Voter].Weight) > validators.MaxFaulty;

    /// <summary>One verified vote from each member that has voted.</summary>
    public IEnumerable<Vote> Votes => Precommits.Votes.Zip(Prevotes.Votes, static (second, first) => second ?? first).OfType<Vote>();

    public Tally this[Step step] => step == Step.Prevote ? Prevotes : Precommits;

    public Proposal? FindValid(Digest? id)
    {
        foreach (LoggedProposal entry in Proposals)
        {
            if (entry.IsValid && entry.Proposal.Block.Id == id)
                return entry.Proposal;
        }

        return null;
    }

    public CertifiedProposal? FindCertified(Step step) =>
        this[step].Certificate is { } certificate && FindValid(certificate.Value) is { } proposal ? new(proposal, certificate) : null;
}

/// <summary>The votes of one step, at most one for each member.</summary>
internal sealed class Tally(ValidatorSet validators)
{
    private int _weight;

    /// <summary>The verified votes, indexed by the voter's position in the committee.</summary>
    public Vote?[] Votes { get; } = new Vote?[validators.Count];

    /// <summary>Unverified votes, kept in case <see cref="VoteCollector"/> needs them. The algorithm does not see these votes.</summary>
    public Vote?[] Unverified { get; } = new Vote?[validators.Count];

    /// <summary>The certificate of 2f + 1 votes for the same value, if there is one.</summary>
    public QuorumCertificate? Certificate { get; set; }

    /// <summary>Whether there are 2f + 1 votes, regardless of their values.</summary>
    public bool HasQuorum => Certificate is not null || _weight >= validators.Quorum;

    /// <summary>Counts a verified vote, unless a vote from the same member has already been counted.</summary>
    public void Add(Vote vote)
    {
        if (Votes[vote.Voter] is not null)
            return;
        Votes[vote.Voter] = vote;
        _weight += validators.Members[vote.Voter].Weight;
    }
}
