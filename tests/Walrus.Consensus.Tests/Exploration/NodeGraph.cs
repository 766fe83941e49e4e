using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Tests.Simulation;

namespace Walrus.Consensus.Tests.Exploration;

/// <summary>
/// The state graph of one honest node. It is built by delivering messages and timeouts to the real <see cref="Tendermint"/> implementation.
/// </summary>
internal sealed class NodeGraph
{
    private const int Unknown = 0, Disabled = -1;

    private static readonly ValidatorSet Validators =
        new(0, [.. Enumerable.Range(0, 4).Select(key => new Member(FakeSignatures.IdOf(key), 1))]);

    private static readonly Candidate[] Blocks =
        [.. Enumerable.Range(0, 7).Select(block => new Candidate(new Envelope(new Digest(0, (uint)block), default, 0), 0, default))];

    private readonly int _node;
    private readonly bool _forgetsLock;
    private readonly List<State> _states = [];
    private readonly Dictionary<StateKey, int> _ids = [];
    private readonly Dictionary<ulong, Dictionary<History, HashSet<History>>> _steps = [];

    /// <summary>Creates the graph for a node. Node 0 proposes in round 0, and node 1 in round 1.</summary>
    public NodeGraph(int node, bool forgetsLock)
    {
        (_node, _forgetsLock) = (node, forgetsLock);

        // Index 0 is reserved to represent an unknown edge.
        _states.Add(null!);
        Intern(new Replay(this), []);
    }

    public History Start => _states[1].History;

    public int Count => _ids.Count;

    /// <summary>
    /// Maps each reachable history of this node to the histories that can directly follow it. The facts in the bit mask may arrive in any
    /// order, or not at all.
    /// </summary>
    public Dictionary<History, HashSet<History>> StepsWith(ulong available)
    {
        if (_steps.TryGetValue(available, out Dictionary<History, HashSet<History>>? steps))
            return steps;
        steps = _steps[available] = [];
        int[] facts = [.. Enumerable.Range(0, Fact.All.Length).Where(fact => ((available >> fact) & 1) != 0)];
        HashSet<int> seen = [1];
        for (Stack<int> open = new(seen); open.TryPop(out int id);)
        {
            State state = _states[id];
            foreach (int fact in facts)
            {
                int next = Follow(state, fact);
                if (next == Disabled)
                    continue;
                if (_states[next].History != state.History)
                    (steps.GetValueOrDefault(state.History) ?? (steps[state.History] = [])).Add(_states[next].History);
                if (seen.Add(next))
                    open.Push(next);
            }
        }

        return steps;
    }

    private static int ValueOf(Digest? id) => id is null ? 0 : Array.FindIndex(Blocks, block => block.Id == id);

    private int Follow(State state, int fact)
    {
        if (state.Edges[fact] != Unknown)
            return state.Edges[fact];
        if (state.History.Decision != History.Nothing)
            return Disabled;
        Replay replay = new(this);
        foreach (byte earlier in state.Path)
            replay.Deliver(Fact.All[earlier]);
        return state.Edges[fact] = replay.Deliver(Fact.All[fact]) ? Intern(replay, [.. state.Path, (byte)fact]) : Disabled;
    }

    private int Intern(Replay replay, byte[] path)
    {
        StateKey key = replay.Key;
        if (_ids.TryAdd(key, _states.Count))
            _states.Add(new State(key.History, path, new int[Fact.All.Length]));
        return _ids[key];
    }

    private sealed record State(History History, byte[] Path, int[] Edges);

    private readonly record struct StateKey(
        History History, int Round, Step Step, int Locked, int Valid, int Timers, long Round0, long Round1);

    private sealed class Replay
    {
        private readonly MessageLog _log = new(Validators);
        private readonly Tendermint _algorithm;
        private readonly bool _forgetsLock;
        private History _history;
        private int _timers;

        public Replay(NodeGraph graph)
        {
            _forgetsLock = graph._forgetsLock;
            _algorithm = new Tendermint(_log, round => round == graph._node, default);
            _algorithm.Start();
            Run();
        }

        /// <summary>
        /// A key that is equal for states that behave identically. A node that has decided does nothing more at this height.
        /// </summary>
        public StateKey Key
        {
            get
            {
                if (_history.Decision != History.Nothing)
                    return new StateKey { History = _history };
                (int round, Step step, CertifiedProposal? locked, CertifiedProposal? valid) = _algorithm.State;
                int timers = _timers >> (3 * round);
                return new StateKey(_history, round, step, Pack(locked), Pack(valid), timers, Pack(0, round), Pack(1, round));
            }
        }

        /// <summary>
        /// Delivers a message or timeout to the node and runs the rules. Returns false if the fact cannot occur in this state.
        /// </summary>
        public bool Deliver(Fact fact)
        {
            bool delivered = fact.Kind switch
            {
                FactKind.Timeout => Fire(fact),
                FactKind.NewProposal or FactKind.RepeatedProposal => AddProposal(fact),
                _ => AddVotes(fact),
            };
            Run();
            return delivered;
        }

        private static int Pack(CertifiedProposal? certified) =>
            certified is null ? 0 : (8 * certified.Round) + ValueOf(certified.Block.Id);

        private static long Pack(Tally tally) =>
            tally.Certificate is { } certificate ? 2 + ValueOf(certificate.Value) : tally.HasQuorum ? 1 : 0;

        private static QuorumCertificate CertificateOf(int round, Step step, int value) =>
            new(1, round, step, value == 0 ? null : Blocks[value].Id, [], []);

        /// <summary>
        /// Encodes a round's log as an integer. The prevotes of past rounds are omitted, because the rules do not read them.
        /// </summary>
        private long Pack(int round, int current)
        {
            RoundLog log = _log[round];
            long proposals = log.Proposals.Aggregate(0L, static (packed, entry) => (8 * packed) + ValueOf(entry.Proposal.Block.Id));
            return (proposals << 8) + (Pack(log.Precommits) << 4) + (round < current ? 0 : Pack(log.Prevotes));
        }

        private bool Fire(Fact fact)
        {
            bool started = ((_timers >> ((3 * fact.Round) + (int)fact.Step)) & 1) != 0;
            if (started)
                _algorithm.OnTimeout(fact.Step, fact.Round);
            return started;
        }

        /// <summary>
        /// Mirrors the message intake: accepts the first proposal of a round, and accepts another only if it has a certificate.
        /// </summary>
        private bool AddProposal(Fact fact)
        {
            (RoundLog log, Candidate block) = (_log[fact.Round], Blocks[fact.Value]);
            bool certified = log.Prevotes.Certificate?.Value == block.Id || log.Precommits.Certificate?.Value == block.Id;
            if (log.FirstProposal is not null && !(certified && Fact.IsValid(fact.Value) && log.FindValid(block.Id) is null))
                return false;
            QuorumCertificate? prevotes = fact.Kind == FactKind.RepeatedProposal ? CertificateOf(0, Step.Prevote, fact.Value) : null;
            Proposal proposal = new(1, fact.Round, block, prevotes, []);
            log.Proposals.Add(new LoggedProposal(proposal, Fact.IsValid(fact.Value), IsTimely: true));
            return true;
        }

        private bool AddVotes(Fact fact)
        {
            Tally tally = _log[fact.Round][fact.Step];
            if (tally.Certificate is not null)
                return false;
            if (fact.Kind == FactKind.Certificate)
                tally.Certificate = CertificateOf(fact.Round, fact.Step, fact.Value);
            for (int voter = 0; voter < (fact.Kind == FactKind.TwoVoters ? 2 : 3); voter++)
                tally.Add(new Vote(1, fact.Round, fact.Step, null, voter, []));
            return true;
        }

        private void Run()
        {
            _algorithm.ApplyRules();
            if (_forgetsLock)
                Sabotage.ForgetLock(_algorithm);
            while (_algorithm.Effects.TryDequeue(out Effect? effect))
            {
                _timers |= effect is Effect.StartTimer timer ? 1 << ((3 * timer.Round) + (int)timer.Step) : 0;
                _history = effect switch
                {
                    Effect.Propose(int round, var valid) =>
                        _history.With(round, Step.Propose, valid is null ? Fact.FirstBlockOf(round) : ValueOf(valid.Block.Id)),
                    Effect.Cast(Step step, int round, var value) => _history.With(round, step, ValueOf(value)),
                    Effect.Decide(Decision decision) => _history.WithDecision(ValueOf(decision.Block.Id)),
                    _ => _history,
                };
            }
        }
    }
}
