using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Algorithm;

/// <summary>
/// Implements one height of algorithm 1 in Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus" (arXiv 1807.04938). Line
/// numbers refer to that paper. This class reads verified messages from the log and queues effects. The caller is responsible for signing,
/// sending and timing.
/// </summary>
internal sealed class Tendermint(MessageLog log, Func<int, bool> isProposer, RoundState state)
{
    private int _round = state.Round;
    private Step _step = state.Step;
    private CertifiedProposal? _locked = state.Locked;
    private CertifiedProposal? _valid = state.Valid;
    private bool _prevoteTimerStarted, _precommitTimerStarted, _decided;

    public RoundState State => new(_round, _step, _locked, _valid);

    public Queue<Effect> Effects { get; } = new();

    /// <summary>Starts the algorithm (line 10 of the paper). After a restart, it continues from the persisted round and step.</summary>
    public void Start()
    {
        if (_step == Step.Propose)
            AwaitProposal();
    }

    /// <summary>
    /// Applies the algorithm's rules until no rule's condition is met. The paper allows any order, and the order used here avoids
    /// unnecessary votes and timers.
    /// </summary>
    public void ApplyRules()
    {
        bool applied = true;
        while (applied && !_decided)
        {
            applied = Decide() || SkipRound() || PrevoteOnNewProposal() || PrevoteOnRepeatedProposal()
                || LockOnPrevotes() || PrecommitOnNilPrevotes() || StartPrevoteTimer() || StartPrecommitTimer();
        }
    }

    /// <summary>Handles an expired timeout by voting nil or by starting the next round (lines 57 to 67 of the paper).</summary>
    public void OnTimeout(Step step, int round)
    {
        if (round != _round || _decided)
            return;
        if (step == Step.Precommit && _precommitTimerStarted)
            StartRound(_round + 1);
        else if (step != Step.Precommit && step == _step)
            Cast(step == Step.Propose ? Step.Prevote : Step.Precommit, null);
    }

    /// <summary>Enters the propose step of the given round (lines 11 to 13 of the paper).</summary>
    private void StartRound(int round)
    {
        (_round, _step) = (round, Step.Propose);
        _prevoteTimerStarted = _precommitTimerStarted = false;
        Effects.Enqueue(new Effect.RoundStarted(round));
        AwaitProposal();
    }

    /// <summary>
    /// Proposes a block if this node is the proposer, and starts the propose timer (lines 14 to 21 of the paper). Unlike in the paper, the
    /// proposer also starts the timer, because building a block takes time and can fail.
    /// </summary>
    private void AwaitProposal()
    {
        if (isProposer(_round))
            Effects.Enqueue(new Effect.Propose(_round, _valid));
        Effects.Enqueue(new Effect.StartTimer(Step.Propose, _round));
    }

    /// <summary>
    /// Prevotes for a newly proposed block if it is valid and does not conflict with the lock, and otherwise prevotes nil (lines 22 to 27
    /// of the paper). Because the proposer chooses the timestamp, the block must also have arrived on time.
    /// </summary>
    private bool PrevoteOnNewProposal()
    {
        if (_step != Step.Propose || log.Find(_round)?.FirstProposal is not { Proposal: { ValidRound: -1 } proposal } entry)
            return false;
        bool accept = entry.IsValid && entry.IsTimely && (_locked is null || _locked.Block.Id == proposal.Block.Id);
        Cast(Step.Prevote, accept ? proposal.Block.Id : null);
        return true;
    }

    /// <summary>
    /// Prevotes on a block that is proposed again after an earlier round (lines 28 to 33 of the paper). The 2f + 1 prevotes from that
    /// earlier round arrived with the proposal and have already been verified.
    /// </summary>
    private bool PrevoteOnRepeatedProposal()
    {
        if (_step != Step.Propose || log.Find(_round)?.FirstProposal is not { Proposal: { ValidRound: >= 0 } proposal } entry)
            return false;
        bool accept = entry.IsValid && (_locked is null || _locked.Round <= proposal.ValidRound || _locked.Block.Id == proposal.Block.Id);
        Cast(Step.Prevote, accept ? proposal.Block.Id : null);
        return true;
    }

    /// <summary>Starts the prevote timer once a quorum has prevoted for any values (lines 34 and 35 of the paper).</summary>
    private bool StartPrevoteTimer()
    {
        if (_step != Step.Prevote || _prevoteTimerStarted || log.Find(_round) is not { Prevotes.HasQuorum: true })
            return false;
        _prevoteTimerStarted = true;
        Effects.Enqueue(new Effect.StartTimer(Step.Prevote, _round));
        return true;
    }

    /// <summary>
    /// Records a block with a quorum of prevotes as the valid block (lines 36 to 43 of the paper). If the node has not precommitted yet, it
    /// also locks and precommits the block. The rule runs at most once per round.
    /// </summary>
    private bool LockOnPrevotes()
    {
        if (_step == Step.Propose || _valid?.Round == _round || log.Find(_round)?.FindCertified(Step.Prevote) is not { } certified)
            return false;
        if (_step == Step.Prevote)
        {
            _locked = certified;
            Cast(Step.Precommit, certified.Block.Id);
        }

        _valid = certified;
        return true;
    }

    /// <summary>Precommits nil once a quorum has prevoted nil (lines 44 to 46 of the paper).</summary>
    private bool PrecommitOnNilPrevotes()
    {
        if (_step != Step.Prevote || log.Find(_round) is not { Prevotes.Certificate.Value: null })
            return false;
        Cast(Step.Precommit, null);
        return true;
    }

    /// <summary>Starts the precommit timer once a quorum has precommitted any values (lines 47 and 48 of the paper).</summary>
    private bool StartPrecommitTimer()
    {
        if (_precommitTimerStarted || log.Find(_round) is not { Precommits.HasQuorum: true })
            return false;
        _precommitTimerStarted = true;
        Effects.Enqueue(new Effect.StartTimer(Step.Precommit, _round));
        return true;
    }

    /// <summary>
    /// Decides a valid block that has a quorum of precommits in any round (lines 49 to 51 of the paper). The reset in lines 52 to 54 is not
    /// needed, because each height gets a new instance.
    /// </summary>
    private bool Decide()
    {
        foreach (RoundLog round in log.Rounds)
        {
            if (round.FindCertified(Step.Precommit) is not { } committed)
                continue;
            _decided = true;
            Effects.Enqueue(new Effect.Decide(new Decision(committed.Block, committed.Certificate)));
            return true;
        }

        return false;
    }

    /// <summary>Skips to a later round in which at least one honest member has voted (lines 55 and 56 of the paper).</summary>
    private bool SkipRound()
    {
        foreach (RoundLog round in log.Rounds)
        {
            if (round.Number <= _round || !round.HasHonestVoter)
                continue;
            StartRound(round.Number);
            return true;
        }

        return false;
    }

    private void Cast(Step step, Digest? value)
    {
        _step = step;
        Effects.Enqueue(new Effect.Cast(step, _round, value));
    }
}
