using Walrus.Consensus.Committees;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Replication.Ordering;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// Simulates complete operators on a network that delays and drops messages, in virtual time and from one seed (consensus 10).
/// </summary>
internal sealed class Simulator : IDisposable
{
    /// <summary>The pools are small, so that they fill quickly.</summary>
    public static readonly LedgerSequencerOptions Options = new() { QueueLength = 128, EarlyPerAccount = 16 };

    private const int FetchTimeoutMs = 5000;

    private readonly NetworkId _network;
    private readonly int _maxDelayMs;

    public Simulator(int seed, Genesis genesis)
    {
        Random = new Random(seed);
        Genesis = genesis;
        _network = NetworkId.Of(genesis);
        _maxDelayMs = Random.Next(5, 60);
        Operators = [.. Enumerable.Range(0, Cast.Operators).Select(index => new SimulatedOperator(this, index))];
        Array.ForEach(Operators, static each => each.Start());
    }

    public Random Random { get; }

    public VirtualTime Time { get; } = new();

    public Genesis Genesis { get; }

    public SimulatedOperator[] Operators { get; }

    public IEnumerable<SimulatedProcess> Running => Operators.Select(static each => each.Process).OfType<SimulatedProcess>();

    /// <summary>The share of messages that are lost.</summary>
    public double Loss { get; set; }

    /// <summary>Whether the small members let requests for decisions time out. Otherwise they refuse connections.</summary>
    public bool SmallMembersStall { get; set; }

    /// <summary>The hash of each decided block, from height 1.</summary>
    public List<Bytes32> Chain { get; } = [];

    public NodeId IdOf(int member) => Genesis.NodeId(_network, member).ToNodeId();

    /// <summary>Runs a query on the operator that is furthest ahead.</summary>
    public T Read<T>(Func<LedgerMachine, T> query) => Running.MaxBy(static each => each.Replica.Position)!.Read(query);

    public void Run(long durationMs) => Time.RunUntil(Time.NowMs + durationMs);

    /// <summary>Runs until the condition holds, and fails if it does not in time.</summary>
    public void RunUntil(string reason, long limitMs, Func<bool> holds)
    {
        for (long end = Time.NowMs + limitMs; !holds(); Run(50))
            Assert.True(Time.NowMs < end, $"Waited {limitMs} ms in vain until {reason}, at block {Chain.Count}.");
    }

    public bool IsRefusing(NodeId peer) => Find(peer) is { } known ? known.Process is null : !SmallMembersStall;

    public void Send(SimulatedOperator from, NodeId to, long afterMs, Action<SimulatedProcess> deliver)
    {
        if (Find(to) is not { } receiver || !Passes(from, receiver))
            return;
        Time.After(afterMs + Delay(), () =>
        {
            if (receiver.Process is { } process)
                deliver(process);
        });
    }

    public void Fetch(SimulatedOperator asker, NodeId peer, ulong from, Action<byte[]> answer) => Time.After(Delay(), () =>
    {
        if (Find(peer) is { Process: { } process } server && Passes(asker, server))
        {
            byte[] body = process.Serve(from);
            Time.After(Delay(), () => answer(body));
        }
        else
        {
            if (SmallMembersStall && Find(peer) is null)
                asker.RecordStalled(FetchTimeoutMs);
            Time.After(IsRefusing(peer) ? Delay() : FetchTimeoutMs, () => answer([]));
        }
    });

    public void RecordBlock(LedgerHead head)
    {
        if ((ulong)Chain.Count < head.Height)
            Chain.Add(head.Hash);
        Assert.True(Chain[(int)head.Height - 1] == head.Hash, $"The ledger has forked at block {head.Height}.");
    }

    public void Dispose() => Array.ForEach(Operators, static each => each.Crash());

    private SimulatedOperator? Find(NodeId id) => Array.Find(Operators, each => each.Id == id);

    private bool Passes(SimulatedOperator from, SimulatedOperator to) => !from.IsCutOff && !to.IsCutOff && Random.NextDouble() >= Loss;

    private int Delay() => Random.Next(1, _maxDelayMs);
}
