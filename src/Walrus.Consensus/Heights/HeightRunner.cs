using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Heights;

/// <summary>
/// Runs <see cref="Tendermint"/> for one height. Signs its proposals and votes, routes the votes, and resends messages (consensus 4).
/// </summary>
internal sealed class HeightRunner
{
    private readonly ValidatorDependencies _parts;
    private readonly List<Output> _outputs;
    private readonly MessageLog _log;
    private readonly MessageSigner _signer;
    private readonly VoteCollector _votes;
    private readonly MessageIntake _intake;
    private readonly Tendermint _algorithm;
    private readonly int _position;
    private SigningRecord _own;
    private bool _signed;
    private int _fallbackRound = -1;

    /// <summary>
    /// Creates a runner. Without a <paramref name="record"/> for this height or an earlier one, the node follows consensus but does not
    /// sign.
    /// </summary>
    public HeightRunner(ValidatorDependencies parts, HeightContext context, SigningRecord? record, List<Output> outputs)
    {
        (_parts, Context, _outputs) = (parts, context, outputs);
        _position = context.Validators.PositionOf(parts.Self);
        IsVoting = IsMember && record?.Height <= context.Height;
        _own = record?.Height == context.Height ? record : new SigningRecord(context.Height);
        _log = new MessageLog(context.Validators);
        _signer = new MessageSigner(parts.Signatures, parts.Network, context.Validators, context.Height);
        _votes = new VoteCollector(_log, context.Validators, _signer, outputs);
        _intake = new MessageIntake(parts, context, _log, _signer, _votes, outputs);
        _algorithm = new Tendermint(_log, IsProposer, _own.State);
        RestoreLog();
    }

    public HeightContext Context { get; }

    public bool IsMember => _position >= 0;

    public bool IsVoting { get; }

    public bool IsIdle { get; private set; } = true;

    public RoundState State => _algorithm.State;

    public Decision? Decision { get; private set; }

    /// <summary>Whether the current step can be ended only by more votes, and not by a timeout.</summary>
    public bool LacksQuorum => State.Step != Step.Propose && !_log[State.Round][State.Step].HasQuorum;

    /// <summary>Starts the algorithm if the node is still idle.</summary>
    public void Start()
    {
        if (IsIdle)
            _algorithm.Start();
        IsIdle = false;
    }

    public void Receive(NodeId from, Message message, long clockMs)
    {
        if (message is Decision decision)
        {
            Decision = _intake.Verify(from, decision) ? decision : null;
            return;
        }

        if (!_intake.Add(from, message, State.Round, clockMs))
            return;
        // Notify the proposer that the height has started. Otherwise, a faulty member could start the round on every node except the
        // proposer, and the proposer would appear to have failed.
        if (IsIdle && message is Vote && ProposerOf(State.Round) != _parts.Self)
            _outputs.Add(new Output.Send(ProposerOf(State.Round), new Request(Context.Height, State.Round)));
        Start();
    }

    /// <summary>Accepts a vote that arrives after the decision, because it can still be evidence of double voting.</summary>
    public void ReceiveLate(NodeId from, Vote vote) => _intake.AddVote(from, vote, State.Round);

    public void OnTimer(TimerId timer)
    {
        if (IsIdle)
            return;
        if (timer.Kind == TimerKind.Timeout)
            _algorithm.OnTimeout(timer.Step, timer.Round);
        else if (_own.LastVote is { } vote && (vote.Round, vote.Step) == (timer.Round, timer.Step))
            Resend();
    }

    public void OnBlockBuilt(Input.BlockBuilt built)
    {
        Output.BuildBlock request = built.Request;
        Envelope envelope = new(built.Header, _parts.Self, request.Round);
        if (IsProposer(request.Round) && request.Round == State.Round && State.Step == Step.Propose)
            Propose(request.Round, new Candidate(envelope, request.TimestampMs, built.Body), null);
    }

    /// <summary>
    /// Applies the consensus rules and performs their effects until no rule applies. This repeats because the node's own votes can trigger
    /// further rules.
    /// </summary>
    public void Run(long clockMs)
    {
        while (!IsIdle && Decision is null)
        {
            while (_votes.Certificates.TryDequeue(out QuorumCertificate? certificate))
            {
                if (IsProposer(certificate.Round))
                    _outputs.Add(new Output.Broadcast(certificate));
            }

            _algorithm.ApplyRules();
            if (_algorithm.Effects.Count == 0)
                return;
            while (_algorithm.Effects.TryDequeue(out Effect? effect))
                Apply(effect, clockMs);
        }
    }

    /// <summary>Returns the record to persist, or null if nothing was signed since the last call.</summary>
    public SigningRecord? TakeRecord()
    {
        SigningRecord? record = _signed ? _own with { State = State } : null;
        _signed = false;
        return record;
    }

    /// <summary>Sends every member the messages needed to reach this node's round and step. Blocks are sent only on request.</summary>
    public void Resend()
    {
        if (IsIdle || !IsVoting)
            return;
        int round = _fallbackRound = State.Round;
        RoundLog log = _log[round];
        ReadOnlySpan<Message?> messages =
            [_own.RoundProof, log.Prevotes.Certificate ?? (Message?)_own.Prevote, log.Precommits.Certificate ?? (Message?)_own.Precommit];
        foreach (Message? message in messages)
        {
            if (message is not null)
                _outputs.Add(new Output.Broadcast(message));
        }

        if (State.Step == Step.Propose && !IsProposer(round))
            _outputs.Add(new Output.Send(ProposerOf(round), new Request(Context.Height, round)));
    }

    /// <summary>
    /// Returns the valid proposal of a round. If the proposer signed several, returns the proposal that has a certificate.
    /// </summary>
    public Proposal? FindProposal(int round) => _log.Find(round)?.Proposals.FindLast(static entry => entry.IsValid)?.Proposal;

    /// <summary>
    /// Sends the commit certificate to the next height's proposer. Otherwise, a faulty proposer could make the next proposer fail by
    /// withholding the certificate.
    /// </summary>
    public void HandOver(NodeId nextProposer)
    {
        if (IsVoting && !IsIdle && Decision?.Commit is { } commit && !IsProposer(commit.Round)
            && nextProposer != _parts.Self && nextProposer != ProposerOf(commit.Round))
        {
            _outputs.Add(new Output.Send(nextProposer, commit));
        }
    }

    public NodeId ProposerOf(int round) => Context.Validators.Members[Context.Rotation.ProposerOf(round)].Id;

    private void Apply(Effect effect, long clockMs)
    {
        switch (effect)
        {
            case Effect.RoundStarted(int round):
                _own = new SigningRecord(Context.Height, RoundProof: ProofOf(round));
                _log.MoveTo(round);
                break;
            case Effect.Propose(int round, { } valid):
                Propose(round, valid.Block, valid.Certificate);
                break;
            case Effect.Propose(int round, null) when _own.Proposal is null:
                _outputs.Add(new Output.BuildBlock(Context.Height, round, Context.TimestampAt(clockMs)));
                break;
            case Effect.Cast(Step step, int round, var value) when IsVoting:
                Cast(_signer.SignVote(round, step, value, _position));
                break;
            case Effect.StartTimer(Step step, int round):
                Schedule(TimerKind.Timeout, round, step, _parts.Timing.TimeoutMs(step, round));
                break;
            case Effect.Decide(Decision decision):
                Decision = decision;
                break;
        }
    }

    private void Propose(int round, Candidate block, QuorumCertificate? prevotes)
    {
        if (_own.Proposal is not null)
            return;
        Proposal proposal = _signer.SignProposal(round, block, prevotes);
        (_own, _signed) = (_own with { Proposal = proposal }, true);
        AddToLog(proposal);
        _outputs.Add(new Output.Broadcast(proposal));
    }

    private void Cast(Vote vote)
    {
        (_own, _signed) = (vote.Step == Step.Prevote ? _own with { Prevote = vote } : _own with { Precommit = vote }, true);
        _votes.AddVerified(vote);

        // Votes normally go only to the proposer. Broadcast the vote if it is nil or if this round has already needed a resend, because
        // waiting for the proposer again would only waste time.
        if (vote.Value is null || vote.Round == _fallbackRound)
            _outputs.Add(new Output.Broadcast(vote));
        else if (!IsProposer(vote.Round))
            _outputs.Add(new Output.Send(ProposerOf(vote.Round), vote));
        Schedule(TimerKind.Fallback, vote.Round, vote.Step, _parts.Timing.FallbackMs);
    }

    /// <summary>
    /// Returns the certificate or votes that justify entering a round. These are votes from that round with a weight of at least f + 1
    /// (line 55 of the paper), or else a quorum of precommits from the previous round (line 47).
    /// </summary>
    private Message ProofOf(int round)
    {
        if (_log.Find(round) is { HasHonestVoter: true } log)
            return log.Precommits.Certificate ?? log.Prevotes.Certificate ?? (Message)new VoteSet(Context.Height, round, [.. log.Votes]);
        Tally precommits = _log[round - 1].Precommits;
        return precommits.Certificate ?? (Message)new VoteSet(Context.Height, round - 1, [.. precommits.Votes.OfType<Vote>()]);
    }

    /// <summary>
    /// Restores the messages in the signing record to the log after a restart. If the node has already signed a message at this height, the
    /// algorithm is started immediately.
    /// </summary>
    private void RestoreLog()
    {
        if (_own is { Proposal: null, LastVote: null, State.Round: 0 })
            return;
        _log.MoveTo(State.Round);
        foreach (CertifiedProposal certified in new[] { State.Locked, State.Valid }.OfType<CertifiedProposal>())
        {
            AddToLog(certified.Proposal);
            _log[certified.Round].Prevotes.Certificate = certified.Certificate;
        }

        if (_own.Proposal is { } proposal)
            AddToLog(proposal);
        foreach (Vote vote in new[] { _own.Prevote, _own.Precommit }.OfType<Vote>())
            _votes.AddVerified(vote);
        Start();
    }

    private void AddToLog(Proposal trusted)
    {
        RoundLog log = _log[trusted.Round];
        if (log.FindValid(trusted.Block.Id) is null)
            log.Proposals.Add(new LoggedProposal(trusted, IsValid: true, IsTimely: true));
    }

    private void Schedule(TimerKind kind, int round, Step step, long delayMs) =>
        _outputs.Add(new Output.Schedule(new TimerId(kind, Context.Height, round, step), delayMs));

    private bool IsProposer(int round) => IsVoting && Context.Rotation.ProposerOf(round) == _position;
}
