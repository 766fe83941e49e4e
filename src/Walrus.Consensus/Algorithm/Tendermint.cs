namespace Walrus.Consensus;

/// <summary>
/// One height of algorithm 1 in Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus" (arXiv 1807.04938). The line numbers
/// are the paper's. It reads verified messages from the log and queues effects. Signing, sending and timing are the caller's.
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

    /// <summary>Line 10. After a restart, it continues in the round and step that were synced.</summary>
    public void Start()
    {
        if (_step == Step.Propose)
            AwaitProposal();
    }

    /// <summary>Applies rules until none is enabled. The paper allows any order; this one avoids needless votes and timers.</summary>
    public void ApplyRules()
    {
        bool applied = true;
        while (applied && !_decided)
        {
            applied = Decide() || SkipRound() || PrevoteOnNewProposal() || PrevoteOnRepeatedProposal()
                || LockOnPrevotes() || PrecommitOnNilPrevotes() || StartPrevoteTimer() || StartPrecommitTimer();
        }
    }

    /// <summary>Lines 57 to 60, 61 to 64, and 65 to 67.</summary>
    public void OnTimeout(Step step, int round)
    {
        if (round != _round || _decided)
            return;
        if (step == Step.Precommit && _precommitTimerStarted)
            StartRound(_round + 1);
        else if (step != Step.Precommit && step == _step)
            Cast(step == Step.Propose ? Step.Prevote : Step.Precommit, null);
    }

    /// <summary>Lines 11 to 13.</summary>
    private void StartRound(int round)
    {
        (_round, _step) = (round, Step.Propose);
        _prevoteTimerStarted = _precommitTimerStarted = false;
        Effects.Enqueue(new Effect.RoundStarted(round));
        AwaitProposal();
    }

    /// <summary>Lines 14 to 21. The proposer starts the timer too, because getValue() takes time here and can fail.</summary>
    private void AwaitProposal()
    {
        if (isProposer(_round))
            Effects.Enqueue(new Effect.Propose(_round, _valid));
        Effects.Enqueue(new Effect.StartTimer(Step.Propose, _round));
    }

    /// <summary>Lines 22 to 27. Proposer-based timestamps add the condition that a new block arrived on time.</summary>
    private bool PrevoteOnNewProposal()
    {
        if (_step != Step.Propose || log.Find(_round)?.FirstProposal is not { Proposal: { ValidRound: -1 } proposal } entry)
            return false;
        bool accept = entry.IsValid && entry.IsTimely && (_locked is null || _locked.Block.Id == proposal.Block.Id);
        Cast(Step.Prevote, accept ? proposal.Block.Id : null);
        return true;
    }

    /// <summary>Lines 28 to 33. The 2f + 1 prevotes of the valid round came with the proposal, and were verified with it.</summary>
    private bool PrevoteOnRepeatedProposal()
    {
        if (_step != Step.Propose || log.Find(_round)?.FirstProposal is not { Proposal: { ValidRound: >= 0 } proposal } entry)
            return false;
        bool accept = entry.IsValid && (_locked is null || _locked.Round <= proposal.ValidRound || _locked.Block.Id == proposal.Block.Id);
        Cast(Step.Prevote, accept ? proposal.Block.Id : null);
        return true;
    }

    /// <summary>Lines 34 and 35.</summary>
    private bool StartPrevoteTimer()
    {
        if (_step != Step.Prevote || _prevoteTimerStarted || log.Find(_round) is not { Prevotes.HasQuorum: true })
            return false;
        _prevoteTimerStarted = true;
        Effects.Enqueue(new Effect.StartTimer(Step.Prevote, _round));
        return true;
    }

    /// <summary>Lines 36 to 43. The valid round shows whether the rule has already run in this round.</summary>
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

    /// <summary>Lines 44 to 46.</summary>
    private bool PrecommitOnNilPrevotes()
    {
        if (_step != Step.Prevote || log.Find(_round) is not { Prevotes.Certificate.Value: null })
            return false;
        Cast(Step.Precommit, null);
        return true;
    }

    /// <summary>Lines 47 and 48.</summary>
    private bool StartPrecommitTimer()
    {
        if (_precommitTimerStarted || log.Find(_round) is not { Precommits.HasQuorum: true })
            return false;
        _precommitTimerStarted = true;
        Effects.Enqueue(new Effect.StartTimer(Step.Precommit, _round));
        return true;
    }

    /// <summary>Lines 49 to 51. The next height gets a new instance, which covers lines 52 to 54.</summary>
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

    /// <summary>Lines 55 and 56.</summary>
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
