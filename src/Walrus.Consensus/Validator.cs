using Walrus.Consensus.Committees;
using Walrus.Consensus.Heights;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus;

/// <summary>
/// Implements one node's role in ordering the ledger, as a function from inputs to outputs (consensus 2). It uses no I/O, clocks or
/// threads, and handles one input at a time. A node outside the committee also runs a validator, but only follows the decisions.
/// </summary>
/// <param name="parts">The node's identity, key and ledger.</param>
/// <param name="record">The last persisted signing record, or null if it was lost.</param>
/// <param name="startedAtMs">The wall-clock time at which the node started.</param>
internal sealed class Validator(ValidatorDependencies parts, SigningRecord? record, long startedAtMs)
{
    private readonly List<Output> _outputs = [];

    // Unverified messages for the next height that arrived before the commit certificate. Only the latest message of each type from each
    // member is kept.
    private readonly Dictionary<(NodeId From, Type Type), Message> _nextHeight = [];
    private SigningRecord? _record = record;
    private SigningRecord? _synced = record;
    private HeightRunner? _runner, _previous;
    private CatchUp? _catchUp;
    private Progress? _atLastTick, _stuckAt;

    public ValidatorStatus Status => new(
        Now.Height,
        Now.Round,
        Runner.ProposerOf(Now.Round),
        Runner.IsIdle,
        Runner.IsVoting,
        HasLostRecord: _record is null,
        LacksQuorum: _stuckAt == Now && Runner.LacksQuorum);

    private Progress Now => new(Runner.Context.Height, Runner.IsIdle, Runner.State.Round, Runner.State.Step);

    private HeightRunner Runner => _runner ?? throw new InvalidOperationException("The first input must start a height.");

    private CatchUp CatchUp => _catchUp ??= new CatchUp(parts.Self, _outputs);

    /// <summary>Handles one input. <paramref name="clockMs"/> is the wall-clock time, without the ledger's offset.</summary>
    public Output[] Handle(Input input, long clockMs)
    {
        _outputs.Clear();
        if (input is Input.StartHeight start)
            StartHeight(start.Context, clockMs);
        else if (Runner.Decision is null)
            Dispatch(input, clockMs);
        else
            throw new InvalidOperationException($"Height {Runner.Context.Height} is decided. The next input must start a height.");

        Runner.Run(clockMs);
        _record = Runner.TakeRecord() ?? _record;
        if (_record is not null && !ReferenceEquals(_record, _synced))
            _outputs.Insert(0, new Output.Persist(_synced = _record));
        if (Runner.Decision is { } decision)
            _outputs.Add(new Output.Decide(decision));
        return [.. _outputs];
    }

    private void Dispatch(Input input, long clockMs)
    {
        switch (input)
        {
            case Input.Received(NodeId from, Message message):
                Receive(from, message, clockMs);
                break;
            case Input.TimerFired { Timer.Kind: TimerKind.Resend }:
                Tick();
                break;
            case Input.TimerFired(TimerId timer) when timer.Height == Runner.Context.Height:
                Runner.OnTimer(timer);
                break;
            case Input.WorkPending:
                Runner.Start();
                break;
            case Input.BlockBuilt built when built.Request.Height == Runner.Context.Height:
                Runner.OnBlockBuilt(built);
                break;
            case Input.OverrideLostRecord when _record is null:
                _record = new SigningRecord(Runner.Context.Height);
                _runner = new HeightRunner(parts, Runner.Context, _record, _outputs);
                break;
        }
    }

    private void StartHeight(HeightContext context, long clockMs)
    {
        if (_runner is null)
            ScheduleTick();
        else if (context.Height <= _runner.Context.Height)
            throw new InvalidOperationException($"Height {context.Height} has started before.");

        // A node that lost its signing record may vote again once a decided block is dated well after the node's startup. That block was
        // proposed after the restart, so the node cannot have voted at a later height before the restart.
        if (_record is null && context.PreviousTimestampMs - context.ClockOffsetMs > startedAtMs + parts.Timing.LostRecordToleranceMs)
            _record = new SigningRecord(context.Height);
        (_previous, _runner) = (_runner, new HeightRunner(parts, context, _record, _outputs));
        _previous = _previous?.Context.Height == context.Height - 1 ? _previous : null;
        _previous?.HandOver(_runner.ProposerOf(0));
        foreach (((NodeId from, _), Message message) in _nextHeight.Where(early => early.Value.Height == context.Height))
            _runner.Receive(from, message, clockMs);
        _nextHeight.Clear();
    }

    private void Receive(NodeId from, Message message, long clockMs)
    {
        ulong height = Runner.Context.Height;
        if (message.Height > height)
        {
            CatchUp.OnPeerAhead(from, message.Height, height);
            bool fromMember = Runner.Context.Validators.PositionOf(from) >= 0;
            if (fromMember && message.Height == height + 1 && message is Proposal or Vote or QuorumCertificate)
                _nextHeight[(from, message.GetType())] = message;
        }
        else if (message is Request request)
        {
            CatchUp.Answer(from, request, Runner);
            if (request.Height == height && request.Round != Request.DecisionsOnly && Runner.Context.Validators.PositionOf(from) >= 0)
                Runner.Start();
        }
        else if (message.Height == height)
        {
            Runner.Receive(from, message, clockMs);
            if (message is Decision && Runner.Decision is not null)
                CatchUp.OnDecisionFrom(from, height);
        }
        else if (message is Vote vote && vote.Height == height - 1)
        {
            _previous?.ReceiveLate(from, vote);
        }
    }

    private void Tick()
    {
        CatchUp.OnTick(Runner.Context, mayBeBehind: !Runner.IsMember || _atLastTick?.Height == Now.Height);
        if (_atLastTick == Now)
        {
            _stuckAt = Now;
            Runner.Resend();
        }

        _atLastTick = Now;
        ScheduleTick();
    }

    private void ScheduleTick() => _outputs.Add(new Output.Schedule(new TimerId(TimerKind.Resend), parts.Timing.ResendMs));

    private readonly record struct Progress(ulong Height, bool IsIdle, int Round, Step Step);
}
