using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// One run of an operator's process. It runs the real loop, pool, inbox, fetcher, voters, writer and replica on the operator's disks. It
/// simulates one thread for the loop and one for blocks, and both consume virtual time.
/// </summary>
internal sealed class SimulatedProcess : IConsensusIo, IDisposable
{
    private const int TurnMs = 1;

    private readonly SimulatedOperator _owner;
    private readonly Simulator _world;
    private readonly FakeBls _bls = new();
    private readonly Meters _meters = new();
    private readonly LoopEvents _events = new();
    private readonly Queue<Func<LoopEvent>> _work = new();
    private readonly JournalWriter _writer;
    private readonly ConsensusLoop _loop;
    private readonly LocalVoters _voters;
    private readonly ConsensusInbox _inbox;
    private readonly CommitteeBlocks _blocks;
    private readonly HealthRegistry _registry;
    private long _turnBeganAt, _loopFreeAtMs, _nextTurnAtMs = long.MaxValue;
    private bool _isComputing, _isOver;

    public SimulatedProcess(SimulatedOperator owner, Simulator world)
    {
        (_owner, _world) = (owner, world);
        NetworkClock clock = new(world.Time);
        LedgerFounding founding = new(world.Genesis, new RememberingAggregateVerifier(_bls)) { Options = new() { Possession = _bls } };
        ConsensusDependencies parts = new() { Device = new(() => owner.Records), Signer = _bls };
        Replica = new LedgerReplica(owner.Journal, founding, clock);
        _writer = Done(Replica.LeadAsync(founding, default));
        _writer.StopLeading();
        Pool = new TransactionPool(Replica, clock, Simulator.Options);
        _blocks = new CommitteeBlocks(_writer, Replica, Pool, clock);
        _registry = new HealthRegistry(world.Time, _meters, NullLogger<HealthRegistry>.Instance);
        EvidenceLog evidence = new(parts, NullLogger<EvidenceLog>.Instance);
        Watch = new(Replica, Pool, evidence, _registry, clock, _meters, NullLogger<ConsensusMonitor>.Instance);
        _voters = new(parts, new LocalNodes([owner.Node]), founding, Replica, clock, NullLogger<LocalVoters>.Instance);
        DecisionArchive archive = new(owner.Journal, Replica, clock);
        HeightWriter heights = new(Replica, Pool, archive, Watch, this, clock, Simulator.Options);
        Fetcher = new DecisionFetcher(this, _voters, clock);
        _loop = new(_events, this, _voters, heights, Pool, new(Pool, _voters, this, clock), Fetcher, Watch, Replica, clock);
        _inbox = CreateInbox(world.Time);
        Done(_loop.StartAsync(default));
        PlanTurn(0);
    }

    public LedgerReplica Replica { get; }

    public TransactionPool Pool { get; }

    public ConsensusMonitor Watch { get; }

    public DecisionFetcher Fetcher { get; }

    /// <summary>
    /// The longest time that one iteration has blocked votes and timers, excluding iterations that commit a decided block.
    /// </summary>
    public long LongestTurnMs { get; private set; }

    /// <summary>The time that the current iteration has taken so far. Its messages are sent after this delay.</summary>
    private long TurnSoFarMs => _bls.SpentMs - _turnBeganAt;

    public static void Done(Task task)
    {
        Assert.True(task.IsCompleted, "The simulated code must not wait.");
        task.GetAwaiter().GetResult();
    }

    public static T Done<T>(Task<T> task)
    {
        Done((Task)task);
        return task.Result;
    }

    public T Read<T>(Func<LedgerMachine, T> query) => Replica.Read(query);

    /// <summary>Creates an inbox whose long polls time out on the given clock.</summary>
    public ConsensusInbox CreateInbox(TimeProvider time) =>
        new(_loop, _events, _voters, Pool, new DecisionArchive(_owner.Journal, Replica, new NetworkClock(time)), Replica);

    public Task<SubmissionReply> Submit(SignedTransaction signed)
    {
        Task<SubmissionReply> reply = Pool.SubmitAsync(signed, fence: null);
        Assert.InRange(Pool.Fullness, 0, 1);
        PlanTurn(0);
        return reply;
    }

    public void ReceiveMessages(NodeId from, byte[] body)
    {
        PeerCredential sender = new(from.ToObjectId(), _owner.Id.ToObjectId(), default, new Bytes32(SHA256.HashData(body)));
        _inbox.ReceiveMessagesAsync(sender, body);
        PlanTurn(0);
    }

    public void ReceiveTransactions(byte[] body)
    {
        _inbox.ReceiveTransactions(body);
        PlanTurn(0);
    }

    public byte[] Serve(ulong from) => Done(_inbox.Decisions.ServeAsync(from, default)).ToArray();

    public bool IsUnreachable(NodeId peer) => _world.IsRefusing(peer);

    public void RecordContact(NodeId peer)
    {
        // The simulator already knows which peers are down.
    }

    public void SendMessage(Voter sender, NodeId to, byte[] message) =>
        _world.Send(_owner, to, TurnSoFarMs, process => process.ReceiveMessages(sender.Id, message));

    public void SendTransaction(Voter? sender, NodeId to, byte[] framed) =>
        _world.Send(_owner, to, TurnSoFarMs, process => process.ReceiveTransactions(framed));

    public void Fetch(Voter? asker, NodeId peer, ulong from, bool wait) => _world.Fetch(_owner, peer, from, body =>
        Post(new LoopEvent.Fetched(peer, [.. MessageFormat.ReadAll(body, ConsensusLimits.BatchItems).OfType<Decision>()])));

    public void Schedule(LoopEvent due, TimeSpan delay) => _world.Time.After((long)delay.TotalMilliseconds + TurnSoFarMs, () => Post(due));

    public void Compute(Func<LoopEvent> work)
    {
        _work.Enqueue(work);
        _world.Time.After(TurnSoFarMs, ComputeNext);
    }

    public Task<long> AppendDecidedAsync(ulong height, byte[] entry)
    {
        long head = Done(_blocks.AppendAsync(height, entry));
        Done(Replica.TakeTurnAsync(default));
        _world.RecordBlock(Read(static machine => machine.Head));
        return Task.FromResult(head);
    }

    public void Dispose()
    {
        _isOver = true;
        Done(_writer.DisposeAsync().AsTask());
        Replica.Dispose();
        _meters.Dispose();
    }

    private void Post(LoopEvent next)
    {
        _events.Post(next);
        PlanTurn(0);
    }

    private void ComputeNext()
    {
        if (_isOver || _isComputing || !_work.TryDequeue(out Func<LoopEvent>? work))
            return;
        long before = _bls.SpentMs;
        LoopEvent result = work();
        _isComputing = true;
        _world.Time.After(_bls.SpentMs - before + TurnMs, () =>
        {
            _isComputing = false;
            Post(result);
            ComputeNext();
        });
    }

    private void PlanTurn(long delayMs)
    {
        long atMs = Math.Max(_world.Time.NowMs + delayMs, _loopFreeAtMs);
        if (atMs >= _nextTurnAtMs)
            return;
        _nextTurnAtMs = atMs;
        _world.Time.After(atMs - _world.Time.NowMs, () =>
        {
            if (!_isOver && _nextTurnAtMs == atMs)
                TakeTurn();
        });
    }

    private void TakeTurn()
    {
        ulong height = _loop.Height.Context.Height;
        _turnBeganAt = _bls.SpentMs;
        Done(_loop.TakeTurnAsync(default));
        if (_loop.Height.Context.Height == height)
            LongestTurnMs = Math.Max(LongestTurnMs, TurnSoFarMs);
        _loopFreeAtMs = _world.Time.NowMs + TurnSoFarMs + TurnMs;
        _nextTurnAtMs = long.MaxValue;
        PlanTurn(_events.IsEmpty ? (long)_loop.Rest.TotalMilliseconds : 0);
    }
}
