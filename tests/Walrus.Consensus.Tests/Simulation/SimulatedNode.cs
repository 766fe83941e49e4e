using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>Hosts one real <see cref="Validator"/> with a simulated disk, clock, ledger and timers.</summary>
internal sealed class SimulatedNode(Simulator world, int key, bool isSecondCopy)
{
    private const long WriteBackMs = 2000;

    private readonly FakeLedger _ledger = new();
    private readonly List<Decision> _journal = [];
    private readonly List<(long AtMs, SigningRecord? Record)> _records = [(long.MinValue, SigningRecord.New)];
    private Validator? _validator;
    private HeightContext _context = null!;
    private int _life;

    public int Key => key;

    public NodeId Id { get; } = FakeSignatures.IdOf(key);

    public bool IsTwin => Scenario.IsTwin(key);

    public bool IsSecondCopy => isSecondCopy;

    public FakeSignatures Signatures { get; } = new(key);

    public bool IsUp => _validator is not null;

    public bool IsRetired { get; set; }

    /// <summary>Whether the node sometimes builds invalid blocks and corrupts its signatures.</summary>
    public bool Misbehaves { get; set; }

    public long ClockErrorMs { get; set; }

    public long CutOffUntilMs { get; set; }

    public long BytesSent { get; set; }

    public long BytesReceived { get; set; }

    public int Decided => _journal.Count;

    public bool HasRecord => _records[^1].Record is not null;

    private Scenario Scenario => world.Scenario;

    private long ClockMs => Simulator.GenesisMs + world.NowMs + ClockErrorMs;

    public void Start()
    {
        if (IsUp || IsRetired)
            return;
        (_context, _ledger.Head) = (Scenario.After(null, null), default);
        foreach (Decision decision in _journal)
            Execute(decision);

        // This is the smallest tolerance at which a node that lost its signing record can safely resume voting.
        TimingOptions timing = new() { LostRecordToleranceMs = 4 * Scenario.SkewMs };
        _validator = new Validator(new ValidatorDependencies(Id, default, Signatures, _ledger, timing), _records[^1].Record, ClockMs);
        StartHeight();
    }

    public void Crash()
    {
        (_validator, _life) = (null, _life + 1);
        if (Scenario.Weakening == Weakening.Sync)
            _records.RemoveAll(write => write.Record is not null && write.AtMs > world.NowMs - WriteBackMs);
    }

    public void LoseRecord() => _records.Add((world.NowMs, Scenario.Weakening == Weakening.LostRecord ? SigningRecord.New : null));

    /// <summary>Simulates restoring an older backup of the journal.</summary>
    public void Truncate(int blocks) => _journal.RemoveRange(blocks, _journal.Count - blocks);

    public void Handle(Input input)
    {
        if (_validator is null)
            return;
        Signatures.Garbles = Misbehaves && world.Random.Next(20) == 0;
        Output[] outputs = _validator.Handle(input, ClockMs);
        if (Scenario.Weakening == Weakening.Lock)
            Sabotage.ForgetLock(_validator);
        if (outputs is [.., Output.Decide decide])
            world.BeforeDeciding(this, decide.Decision);

        // A crash can occur before the sync, between the sync and a send, or before the decision is written to the journal.
        int crashAt = outputs is [Output.Persist, ..] && world.DrawsCrash() ? world.Random.Next(outputs.Length) : -1;
        for (int i = 0; i < outputs.Length; i++)
        {
            if (i == crashAt)
            {
                world.Checks.Count(i == 0 ? Sighting.CrashBeforeSync : Sighting.CrashAfterSync);
                world.CrashForAWhile(this);
                return;
            }

            Perform(outputs[i]);
        }
    }

    private void Perform(Output output)
    {
        switch (output)
        {
            case Output.Persist(SigningRecord record):
                if (!HasRecord)
                    world.Checks.Count(Sighting.RecordRegained);
                _records.Add((world.NowMs, record));
                break;
            case Output.Send(NodeId to, Message message):
                world.Checks.OnSent(this, message, _context);
                world.Send(this, to, [message]);
                break;
            case Output.Broadcast(Message message):
                world.Checks.OnSent(this, message, _context);
                Message[] single = [message];
                foreach (Member member in _context.Validators.Members)
                    world.Send(this, member.Id, single);
                break;
            case Output.SendDecisions(NodeId to, ulong from, int count):
                world.Checks.Count(Sighting.CatchUp);
                world.Send(this, to, [.. _journal.GetRange((int)from - 1, count)]);
                break;
            case Output.Schedule(TimerId timer, long delayMs):
                if (timer.Kind == TimerKind.Timeout || Scenario.Weakening != Weakening.Resend)
                    Later(delayMs, new Input.TimerFired(timer));
                break;
            case Output.BuildBlock request:
                Build(request);
                break;
            case Output.Decide(Decision decision):
                world.Checks.OnDecided(decision, _ledger.IsValid(decision.Block), world.NowMs + _context.ClockOffsetMs);
                _journal.Add(decision);
                Execute(decision);
                StartHeight();
                break;
            case Output.DoubleVote evidence:
                world.Checks.OnEvidence(evidence);
                break;
            case Output.Rejected rejected:
                world.Checks.OnRejected(this, rejected);
                break;
        }
    }

    private void Build(Output.BuildBlock request)
    {
        byte[] body = new byte[Scenario.BodyBytes];
        world.Random.NextBytes(body);
        Digest header = _ledger.HeaderOf(request.TimestampMs, body);
        if (Misbehaves && world.Random.Next(4) == 0)
            body[0] ^= 1;
        Later(world.DrawBuildTime(), new Input.BlockBuilt(request, header, body));
    }

    private void Execute(Decision decision) =>
        (_context, _ledger.Head) = (Scenario.After(_context, decision.Block), decision.Block.Envelope.Header);

    private void StartHeight()
    {
        (int life, ulong height) = (_life, _context.Height);
        world.After(world.DrawWorkDelay(height), () =>
        {
            if (life == _life && height == _context.Height)
                Handle(new Input.WorkPending());
        });
        Handle(new Input.StartHeight(_context));
    }

    private void Later(long delayMs, Input input)
    {
        int life = _life;
        world.After(delayMs, () =>
        {
            if (life == _life)
                Handle(input);
        });
    }
}
