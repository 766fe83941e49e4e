using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Consensus.Tests.Simulation;

namespace Walrus.Consensus.Tests;

/// <summary>
/// Runs one real validator in a committee of four equally weighted members. The test acts as the host and the other three members.
/// </summary>
internal sealed class Bench
{
    public const long SkewMs = 1000;

    private readonly Scenario _scenario = new(0, 4) { SkewMs = SkewMs };
    private readonly FakeLedger _ledger = new();
    private readonly List<Output> _outputs = [];

    /// <summary>Creates the bench. At height 1, the proposers of successive rounds are members 0, 3, 2 and 1.</summary>
    public Bench(int self = 1, bool hasRecord = true)
    {
        (Self, Signatures, Context) = (self, new FakeSignatures(self), _scenario.After(null, null));
        Restart(hasRecord ? SigningRecord.New : null);
    }

    public int Self { get; }

    public FakeSignatures Signatures { get; }

    public HeightContext Context { get; private set; }

    public Validator Validator { get; private set; } = null!;

    public long ClockMs { get; set; } = Simulator.GenesisMs + 100_000;

    /// <summary>The node's votes, in the order in which it first sent them.</summary>
    public IEnumerable<(int Round, Step Step, Digest? Value)> Votes =>
        Sent<Vote>().Select(static vote => (vote.Round, vote.Step, vote.Value)).Distinct();

    public static NodeId Id(int key) => FakeSignatures.IdOf(key);

    public IEnumerable<T> All<T>() => _outputs.OfType<T>();

    public IEnumerable<T> Sent<T>() =>
        _outputs.Select(static output => (output as Output.Send)?.Message ?? (output as Output.Broadcast)?.Message).OfType<T>();

    public void Restart(SigningRecord? record)
    {
        _outputs.Clear();
        Validator = new Validator(new ValidatorDependencies(Id(Self), default, Signatures, _ledger, new TimingOptions()), record, ClockMs);
        Handle(new Input.StartHeight(Context));
    }

    public Output[] Handle(Input input)
    {
        Output[] outputs = Validator.Handle(input, ClockMs);
        _outputs.AddRange(outputs);
        if (outputs is [.., Output.Decide(Decision decision)])
        {
            (Context, _ledger.Head) = (_scenario.After(Context, decision.Block), decision.Block.Envelope.Header);
            Handle(new Input.StartHeight(Context));
        }

        return outputs;
    }

    public Output[] Receive(int from, Message message) => Handle(new Input.Received(Id(from), message));

    public Output[] Receive(Proposal proposal) => Receive(Context.Rotation.ProposerOf(proposal.Round), proposal);

    public Output[] Receive(Vote vote) => Receive(vote.Voter, vote);

    public Output[] Fire(TimerKind kind, int round = 0, Step step = Step.Propose) =>
        Handle(new Input.TimerFired(new TimerId(kind, Context.Height, round, step)));

    public Candidate Block(int round = 0, long aheadMs = 0, byte content = 0)
    {
        byte[] body = [content];
        Envelope envelope = new(_ledger.HeaderOf(ClockMs + aheadMs, body), Id(Context.Rotation.ProposerOf(round)), round);
        return new Candidate(envelope, ClockMs + aheadMs, body);
    }

    public Proposal Proposal(Candidate block, int round = 0, QuorumCertificate? prevotes = null) =>
        SignerOf(Context.Rotation.ProposerOf(round)).SignProposal(round, block, prevotes);

    public Vote Vote(int voter, Step step, Candidate? block, int round = 0) => SignerOf(voter).SignVote(round, step, block?.Id, voter);

    /// <summary>Creates a certificate that is signed by the three other members.</summary>
    public QuorumCertificate Certificate(Step step, Candidate? block, int round = 0) =>
        SignerOf(0).Combine([.. Enumerable.Range(0, 4).Where(voter => voter != Self).Select(voter => Vote(voter, step, block, round))])!;

    public Decision Decision(Candidate block) => new(block, Certificate(Step.Precommit, block));

    public MessageSigner SignerOf(int key) => new(new FakeSignatures(key), default, Context.Validators, Context.Height);
}
