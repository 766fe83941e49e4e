using System.Runtime.ExceptionServices;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Request = Walrus.Consensus.Messages.Request;

namespace Walrus.Runtime.Consensus;

/// <summary>The I/O operations of the consensus loop. Messages may be lost, and results are delivered as events.</summary>
internal interface IConsensusIo
{
    /// <summary>Returns whether the last request to a peer got no response, and nothing has been received from the peer since.</summary>
    bool IsUnreachable(NodeId peer);

    void RecordContact(NodeId peer);

    void SendMessage(Voter sender, NodeId to, byte[] message);

    void SendTransaction(Voter? sender, NodeId to, byte[] framed);

    /// <summary>Requests decisions from a peer. This always results in a <see cref="LoopEvent.Fetched"/> event.</summary>
    void Fetch(Voter? asker, NodeId peer, ulong from, bool wait);

    void Schedule(LoopEvent due, TimeSpan delay);

    /// <summary>Runs work outside the loop, one item at a time and in order.</summary>
    void Compute(Func<LoopEvent> work);

    /// <summary>Appends a decided block through this operator's journal writer, and returns the journal's head.</summary>
    Task<long> AppendDecidedAsync(ulong height, byte[] entry);
}

/// <summary>
/// Runs consensus for this process (consensus 2). Each iteration passes events to all local voters, syncs their records together, and then
/// executes their outputs. The loop has no threads or timers of its own, so a simulator can run it.
/// </summary>
/// <remarks>
/// Asynchronous code under a deterministic scheduler would not do, because the base library moves continuations to the thread pool.
/// </remarks>
internal sealed class ConsensusLoop(
    LoopEvents events, IConsensusIo io, LocalVoters voters, HeightWriter heights, TransactionPool pool, TransactionForwarder forwarder,
    DecisionFetcher fetcher, ConsensusMonitor monitor, LedgerReplica replica, NetworkClock clock)
{
    private const int EventsPerSync = 64, AbsentProposerMs = 100;
    private static readonly TimeSpan BusyPoll = TimeSpan.FromMilliseconds(100), Second = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time = clock.Underlying;
    private readonly Dictionary<NodeId, long> _rejectedAt = [];

    // The proposals whose blocks are being executed, at most one for each voter and sender.
    private readonly Dictionary<(Voter, NodeId From), Execution> _executions = [];
    private volatile HeightBlocks? _height;
    private long _tidiedAt;

    public bool IsRunning => _height is not null;

    public HeightBlocks Height => _height!;

    /// <summary>The delay until the next iteration if no event arrives.</summary>
    public TimeSpan Rest => heights.UntilEmptyBlock(atMost: pool.Count == 0 ? Second : BusyPoll) is { Ticks: > 0 } rest ? rest : BusyPoll;

    private HeightContext Context => Height.Context;

    private bool IsDecided => voters.All.Any(static voter => voter.HasDecided);

    private long Now => clock.WallMilliseconds;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await voters.LoadAsync(await heights.IsFirstAsync(cancellationToken), cancellationToken);
        await monitor.StartAsync(cancellationToken);
        await StartHeightAsync(cancellationToken);
        pool.Added = events.Wake;
    }

    public async Task TakeTurnAsync(CancellationToken cancellationToken)
    {
        if (Height.IsOver)
            await StartHeightAsync(cancellationToken);
        for (int i = 0; i < EventsPerSync && !IsDecided && events.Take() is { } next; i++)
            Handle(next);
        if (!IsDecided)
            fetcher.Continue(Context.Height, Verify);
        if (_time.GetElapsedTime(_tidiedAt) >= Second)
            Tidy();
        else if (voters.OfNodes.Any(static voter => voter.AwaitsLedger))
            voters.ApplyPermits();
        bool hasWork = OfferWork();

        Voter[] all = [.. voters.All];
        Output[][] outputs = await Task.WhenAll(all.Select(static voter => voter.TakeOutputsAsync()));
        foreach ((Voter voter, Output[] own) in all.Zip(outputs))
        {
            foreach (Output output in own)
                CarryOut(voter, output);
        }

        monitor.RecordRound(Height, voters.OfNodes, hasWork);
        IEnumerable<Output.Decide> decisions = outputs.SelectMany(static own => own).OfType<Output.Decide>();
        if (decisions.FirstOrDefault(output => output.Decision.Height == Context.Height) is { } decide)
        {
            await heights.AppendAsync(Height, decide.Decision, cancellationToken);
            await StartHeightAsync(cancellationToken);
        }
    }

    private async Task StartHeightAsync(CancellationToken cancellationToken)
    {
        pool.Settle();
        _executions.Clear();
        HeightBlocks height = await heights.NextAsync(voters.Follow, cancellationToken);
        foreach (Voter voter in voters.All)
            voter.StartHeight(height, Now);
        _height = height;
        events.Wake();
    }

    /// <summary>Runs once a second to drop old transactions, restart voters whose disk failed, and check for permits.</summary>
    private void Tidy()
    {
        _tidiedAt = _time.GetTimestamp();
        pool.Settle();
        foreach (Voter voter in voters.OfNodes.Where(static voter => voter.Validator is null))
            voter.StartHeight(Height, Now);
        voters.ApplyPermits();
    }

    /// <summary>Forwards transactions, and starts the round if there is anything to decide.</summary>
    private bool OfferWork()
    {
        forwarder.SendDue(Context.Validators);
        if (!pool.HasReady && heights.UntilEmptyBlock(atMost: Second) > TimeSpan.Zero)
            return false;
        // Do not start a round while catching up, because the node would otherwise start one at every old height.
        foreach (Voter voter in voters.Members.Where(voter => voter.Validator!.Status.IsIdle && !fetcher.IsBehind))
            voter.Handle(new Input.WorkPending(), Now);
        return true;
    }

    private void Handle(LoopEvent next)
    {
        switch (next)
        {
            case LoopEvent.Received(NodeId from, NodeId to, Message message):
                Receive(from, to, message);
                break;
            case LoopEvent.TimerFired fired when fired.Voter.Validator == fired.Validator:
                Fire(fired);
                break;
            case LoopEvent.Built(Voter voter, { } block):
                voter.Handle(block, Now);
                break;
            case LoopEvent.Executed(Voter voter, Output.ExecuteBlock request) when request.Proposal.Height == Context.Height:
                Resume(voter, request);
                break;
            case LoopEvent.FoundAhead(NodeId peer, ulong height):
                fetcher.RecordClaim(peer, height);
                Fetch(voters.Members.FirstOrDefault() ?? voters.Observer, peer);
                break;
            case LoopEvent.Fetched(NodeId peer, List<Decision> decisions):
                fetcher.Arrive(peer, decisions);
                break;
            case LoopEvent.Reached(TaskCompletionSource done):
                done.SetResult();
                break;
            case LoopEvent.Failed(Exception failure):
                ExceptionDispatchInfo.Throw(failure);
                break;
        }
    }

    private void CarryOut(Voter voter, Output output)
    {
        HeightBlocks height = Height;
        switch (output)
        {
            case Output.Schedule(TimerId timer, long delayMs):
                TimeSpan delay = TimeSpan.FromMilliseconds(AwaitsAbsentProposer(timer) ? AbsentProposerMs : delayMs);
                io.Schedule(new LoopEvent.TimerFired(voter, voter.Validator, timer), delay);
                break;
            case Output.Send(NodeId to, Request { Round: Request.DecisionsOnly }):
                Fetch(voter, to);
                break;
            case Output.Send(_, Request { Round: int round }) when FindExecution(voter, round) is not null:
                // Drop the request, because the requested block has already arrived and is being executed.
                break;
            case Output.Send(NodeId to, Message message):
                Send(voter, [to], message);
                break;
            case Output.Broadcast(Message message):
                Send(voter, Context.Validators.Members.Select(static member => member.Id), message);
                break;
            case Output.SendDecisions(NodeId to, _, _):
                // Send only the current height. The peer then sees that it is behind, and fetches the decisions itself.
                Send(voter, [to], new Request(Context.Height, Request.DecisionsOnly));
                break;
            case Output.BuildBlock request when request.Height == Context.Height:
                io.Compute(() => new LoopEvent.Built(voter, height.Build(request)));
                break;
            case Output.ExecuteBlock request when request.Proposal.Height == Context.Height:
                Execute(voter, height, request);
                break;
            case Output.DoubleVote evidence:
                monitor.RecordDoubleVote(evidence);
                break;
            case Output.Rejected(NodeId from, string reason) when !height.IsOver && replica.RequiredUpgrade is null:
                _rejectedAt[from] = _time.GetTimestamp();
                monitor.RecordRejected(from, reason);
                break;
        }
    }

    private void Receive(NodeId from, NodeId to, Message message)
    {
        io.RecordContact(from);
        bool isMuted = _rejectedAt.TryGetValue(from, out long at) && _time.GetElapsedTime(at) < Second;
        if (isMuted || voters.Find(to) is not { IsRunning: true } voter)
            return;
        fetcher.RecordClaim(from, message.Height);
        if (message is not Request { Round: Request.DecisionsOnly })
            voter.Handle(new Input.Received(from, message), Now);
        else if (message.Height > Context.Height)
            Fetch(voter, from);
    }

    private void Send(Voter sender, IEnumerable<NodeId> receivers, Message message)
    {
        if (sender is not { IsRunning: true, Node: not null })
            return;
        byte[]? bytes = null;
        foreach (NodeId to in receivers.Where(to => to != sender.Id))
        {
            if (voters.Find(to) is not null)
                events.Post(new LoopEvent.Received(sender.Id, to, message));
            else
                io.SendMessage(sender, to, bytes ??= MessageFormat.ToBytes(message));
        }
    }

    /// <summary>Executes a proposed block outside the loop, so that votes and timers are not blocked.</summary>
    private void Execute(Voter voter, HeightBlocks height, Output.ExecuteBlock request)
    {
        if (!_executions.TryAdd((voter, request.From), new Execution(request.Proposal.Round)))
            return;
        io.Compute(() =>
        {
            height.IsValid(request.Proposal.Block);
            return new LoopEvent.Executed(voter, request);
        });
    }

    private void Resume(Voter voter, Output.ExecuteBlock request)
    {
        _executions.Remove((voter, request.From), out Execution? execution);
        voter.Handle(new Input.Received(request.From, request.Proposal), request.ArrivedMs);
        if (execution?.Timeout is { } timeout)
            Handle(timeout);
    }

    /// <summary>
    /// Handles a timer. The propose timeout is deferred while the block is being executed, so that slow execution does not fail a timely
    /// proposal.
    /// </summary>
    private void Fire(LoopEvent.TimerFired fired)
    {
        if (IsProposeTimeout(fired.Timer) && FindExecution(fired.Voter, fired.Timer.Round) is { } execution)
            execution.Timeout = fired;
        else
            fired.Voter.Handle(new Input.TimerFired(fired.Timer), Now);
    }

    /// <summary>Returns the running execution of the block from a round's proposer, if any.</summary>
    private Execution? FindExecution(Voter voter, int round) =>
        _executions.GetValueOrDefault((voter, ProposerOf(round))) is { } execution && execution.Round == round ? execution : null;

    /// <summary>
    /// Returns whether the timer is waiting for an unreachable proposer. Such waits are shortened because a storage challenge has only
    /// seconds to open. Once every member has had a round, the full timeouts apply, so that a wrong guess cannot stall the ledger.
    /// </summary>
    private bool AwaitsAbsentProposer(TimerId timer) =>
        IsProposeTimeout(timer) && timer.Round < Context.Validators.Count && io.IsUnreachable(ProposerOf(timer.Round));

    private bool IsProposeTimeout(TimerId timer) =>
        timer is { Kind: TimerKind.Timeout, Step: Step.Propose } && timer.Height == Context.Height;

    private NodeId ProposerOf(int round) => Context.Validators.Members[Context.Rotation.ProposerOf(round)].Id;

    /// <summary>
    /// Fetches decisions from a peer. A process without a committee member fetches only if it writes its operator's journal; the other
    /// processes read that journal.
    /// </summary>
    private void Fetch(Voter asker, NodeId peer)
    {
        Voter? member = voters.Members.FirstOrDefault();
        if (voters.Find(peer) is null && (member is null ? asker == voters.Observer && replica.IsLed : asker == member))
            fetcher.Request(peer, Context.Height);
    }

    private bool Verify(NodeId from, Decision decision)
    {
        voters.Observer.Handle(new Input.Received(from, decision), Now);
        return voters.Observer.HasDecided;
    }

    private sealed class Execution(int round)
    {
        public int Round => round;

        /// <summary>The round's propose timeout, if it fired during the execution.</summary>
        public LoopEvent.TimerFired? Timeout { get; set; }
    }
}
