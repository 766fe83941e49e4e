using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>Runs a scenario on one thread in virtual time: first with faults, then without. A seed always gives the same run.</summary>
internal sealed class Simulator
{
    public const long GenesisMs = 1_800_000_000_000;

    private const long MaxFaultsMs = 120_000, MaxMsPerHeight = 120_000;
    private const int HeightsAfterFaults = 4;

    private readonly PriorityQueue<Action, long> _events = new();
    private readonly SimulatedNode[][] _copies;
    private Weather _weather = Weather.Perfect;
    private bool _faulty;
    private long _sequence;

    public Simulator(Scenario scenario)
    {
        (Scenario, Random, Checks) = (scenario, new Random(~scenario.Seed), new Checks(scenario));
        _copies = [.. Enumerable.Range(0, scenario.Keys).Select(CopiesOf)];
        Nodes = [.. _copies.SelectMany(static copies => copies)];
    }

    public Scenario Scenario { get; }

    public Random Random { get; }

    public Checks Checks { get; }

    public SimulatedNode[] Nodes { get; }

    public long NowMs { get; private set; }

    public Simulator Run()
    {
        _faulty = Scenario.HasFaults;
        if (_faulty)
            StartFaults();
        foreach (SimulatedNode node in Nodes)
            node.Start();
        while (_faulty && NowMs < MaxFaultsMs && Checks.Decided < Scenario.Heights - HeightsAfterFaults && Checks.Fork is null)
            RunNextEvent();
        if (_faulty)
            EndFaults();

        SimulatedNode[] honest = [.. Nodes.Where(static node => !node.IsTwin)];
        for (int target = Math.Max(Scenario.Heights, Checks.Decided + HeightsAfterFaults), next = 1; next <= target; next++)
        {
            if (!Reach(honest, next))
                break;
        }

        return this;
    }

    public void After(long delayMs, Action action) => _events.Enqueue(action, ((NowMs + delayMs) << 32) + _sequence++);

    /// <summary>Sends a batch of messages that are delivered together and in order.</summary>
    public void Send(SimulatedNode from, NodeId to, Message[] messages)
    {
        if (to == from.Id)
            return;
        foreach (SimulatedNode node in _copies[FakeSignatures.KeyOf(to)])
        {
            if (!Scenario.HasFaults)
                Traffic.Count(from, node, messages, Scenario.Keys);
            bool connected = NowMs >= from.CutOffUntilMs && _weather.Connects(from, node, messages[0]);
            if (!connected || Happens(_weather.LossPercent))
                continue;
            for (int copies = Happens(_weather.DuplicatePercent) ? 2 : 1; copies > 0; copies--)
                After(Random.Next(_weather.MinDelayMs, _weather.MaxDelayMs + 1), () => Deliver(from.Id, node, messages));
        }
    }

    /// <summary>
    /// Sometimes disconnects the first node that decides a block, and may also crash the other nodes. This is the worst moment for a fault,
    /// because no other node knows the decision yet.
    /// </summary>
    public void BeforeDeciding(SimulatedNode node, Decision decision)
    {
        if (!_faulty || (int)decision.Height <= Checks.Decided || !Happens(15))
            return;
        node.CutOffUntilMs = NowMs + Random.Next(2000, 12_000);
        if (Happens(50))
            After(0, () => CutPower(except: node));
    }

    public bool DrawsCrash() => _faulty && Happens(1);

    public long DrawBuildTime() => !Scenario.HasFaults ? 0 : Random.Next(_faulty && Happens(5) ? 4000 : 30);

    /// <summary>
    /// Returns a random delay until a node learns that a block is needed. Most heights need a block immediately, but some are idle for a
    /// while, and some nodes find out late.
    /// </summary>
    public long DrawWorkDelay(ulong height) =>
        !Scenario.HasFaults ? 0 : (FakeSignatures.Mix((ulong)Scenario.Seed, height) % 8 == 0 ? 3000 : 0) + Random.Next(500);

    public void CrashForAWhile(SimulatedNode node)
    {
        node.Crash();
        if (Scenario.IsForgetful(node.Key) && Happens(40))
            node.LoseRecord();

        // The last node keeps its journal, so that no decided block is lost everywhere.
        if (node != Nodes[^1] && node.Decided < Nodes[^1].Decided && Happens(20))
            node.Truncate(Random.Next(node.Decided + 1));
        After(Random.Next(Happens(70) ? 200 : 6000), node.Start);
    }

    private static void Deliver(NodeId from, SimulatedNode to, Message[] messages)
    {
        foreach (Message message in messages)
            to.Handle(new Input.Received(from, message));
    }

    private SimulatedNode[] CopiesOf(int key) =>
        Scenario.IsTwin(key) ? [new(this, key, false), new(this, key, true)] : [new(this, key, false)];

    private bool Reach(SimulatedNode[] nodes, int height)
    {
        long deadlineMs = NowMs + MaxMsPerHeight;
        foreach (SimulatedNode node in nodes)
        {
            while (node.Decided < height && Checks.Fork is null)
            {
                if (NowMs > deadlineMs || _events.Count == 0)
                {
                    Checks.Stall = $"Node {node.Key} did not decide height {height} within {MaxMsPerHeight} ms.";
                    return false;
                }

                RunNextEvent();
            }
        }

        return true;
    }

    private void RunNextEvent()
    {
        _events.TryDequeue(out Action? action, out long order);
        NowMs = order >> 32;
        action!();
    }

    private void StartFaults()
    {
        foreach (SimulatedNode node in Nodes)
        {
            // A faulty node that must become honest later does not misbehave, because it could never replace a vote that it had corrupted.
            node.Misbehaves = node.IsTwin && Scenario.Ending != TwinsEnding.OneTurnsHonest && Happens(40);
            node.ClockErrorMs = node.IsTwin && Happens(40) ? Random.Next(-5000, 5000) : Random.Next(-2, 3) * Scenario.SkewMs / 2;
        }

        ChangeWeather();
    }

    private void ChangeWeather()
    {
        if (!_faulty)
            return;
        _weather = Weather.Draw(Random);
        if (Happens(5))
            CutPower(except: null);
        else if (Happens(40) && Nodes[Random.Next(Nodes.Length)] is { IsUp: true } node)
            CrashForAWhile(node);
        After(Random.Next(500, 8000), ChangeWeather);
    }

    private void CutPower(SimulatedNode? except)
    {
        foreach (SimulatedNode node in Nodes.Where(node => _faulty && node.IsUp && node != except))
            CrashForAWhile(node);
    }

    private void EndFaults()
    {
        _faulty = false;
        Partition partition = Scenario.Ending == TwinsEnding.StillSplit ? Partition.Twins : Partition.None;
        _weather = new Weather(1, 100, 0, 0, partition, (ulong)Random.NextInt64());
        foreach (SimulatedNode node in Nodes)
        {
            node.CutOffUntilMs = 0;
            node.IsRetired = node.IsTwin && (Scenario.Ending == TwinsEnding.Silent || node.IsSecondCopy && partition == Partition.None);
            if (node.IsTwin && Scenario.Ending == TwinsEnding.OneTurnsHonest)
                node.ClockErrorMs = 0;
            if (node.IsRetired)
                node.Crash();
            node.Start();
        }
    }

    private bool Happens(int percent) => percent > 0 && Random.Next(100) < percent;
}
