using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Walrus.Consensus;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;
using Request = Walrus.Consensus.Request;

namespace Walrus.Grains.Consensus;

/// <summary>
/// Runs this process's part in ordering by the committee (consensus 2). One loop feeds all its voters, syncs their records together, and
/// then carries out their outputs. It rests until the ledger says that the committee orders.
/// </summary>
internal sealed class ConsensusLoop(
    LocalVoters voters, HeightKeeper heights, TransactionPool pool, PeerLinks links, DecisionSync sync, ConsensusWatch watch,
    CommitteeContact contact, ILedgerOrderer orderer, LedgerReplica replica, NetworkClock clock) : BackgroundService
{
    private const int EventsPerSync = 64, AbsentProposerMs = 100;
    private static readonly TimeSpan BusyPoll = TimeSpan.FromMilliseconds(100), Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DecisionWait = TimeSpan.FromMilliseconds(500);

    private readonly Channel<Action> _events = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });
    private readonly TimeProvider _time = clock.Underlying;
    private readonly Dictionary<NodeId, long> _rejectedAt = [];
    private volatile HeightBlocks? _height;
    private long _tidiedAt;
    private CancellationToken _stopping;

    public bool IsRunning => _height is not null;

    private HeightBlocks Height => _height!;

    private bool IsDecided => voters.All.Any(static voter => voter.HasDecided);

    private long Now => clock.WallMilliseconds;

    private IEnumerable<Voter> Members => voters.OfNodes.Where(static voter => voter is { IsRunning: true, IsMember: true });

    public NodeId? FindId(LocalNode node) => voters.OfNodes.FirstOrDefault(voter => voter.Node == node)?.Id;

    /// <summary>Hands a peer's messages to a node, and returns when it has handled them.</summary>
    public Task DeliverAsync(NodeId from, NodeId to, List<Message> messages)
    {
        TaskCompletionSource handled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        // One event for each, because a decision must be appended before the next message is looked at.
        foreach (Message message in messages)
            Post(() => Receive(from, to, message));
        Post(handled.SetResult);
        return handled.Task.WaitAsync(_stopping);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _stopping = stoppingToken;
        await replica.WaitUntilCommitteeOrdersAsync(stoppingToken);
        await voters.LoadAsync(await heights.IsFirstAsync(stoppingToken), stoppingToken);
        await watch.StartAsync(stoppingToken);
        await StartHeightAsync();
        (pool.Added, replica.WaitForOthers) = (Wake, WaitForDecisionAsync);
        contact.FoundAhead = peer => Post(() => Fetch(Members.FirstOrDefault() ?? voters.Observer, peer));
        await using ITimer alarm = _time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Task.Run(() => WakeOnBlocksAsync(stoppingToken), stoppingToken).Ignore();
        // A former follower has no writer for its journal yet.
        orderer.StartAsync(stoppingToken).Ignore();
        while (true)
        {
            await TakeTurnAsync();
            TimeSpan rest = heights.UntilEmptyBlock(atMost: pool.IsEmpty ? Second : BusyPoll);
            alarm.Change(rest > TimeSpan.Zero ? rest : BusyPoll, Timeout.InfiniteTimeSpan);
            await _events.Reader.WaitToReadAsync(stoppingToken);
        }
    }

    private async Task TakeTurnAsync()
    {
        if (Height.IsOver)
            await StartHeightAsync();
        for (int i = 0; i < EventsPerSync && !IsDecided && _events.Reader.TryRead(out Action? next); i++)
            next();
        if (_time.GetElapsedTime(_tidiedAt) >= Second)
            Tidy();
        bool hasWork = OfferWork();

        Voter[] all = [.. voters.All];
        Output[][] outputs = await Task.WhenAll(all.Select(static voter => voter.TakeOutputsAsync()));
        foreach ((Voter voter, Output[] own) in all.Zip(outputs))
        {
            foreach (Output output in own)
                CarryOut(voter, output);
        }

        watch.NoteRound(Height, voters.OfNodes, hasWork);
        IEnumerable<Output.Decide> decisions = outputs.SelectMany(static own => own).OfType<Output.Decide>();
        if (decisions.FirstOrDefault(output => output.Decision.Height == Height.Context.Height) is { } decide)
        {
            await heights.AppendAsync(Height, decide.Decision, _stopping);
            await StartHeightAsync();
        }
    }

    private async Task StartHeightAsync()
    {
        pool.Settle();
        HeightBlocks height = await heights.NextAsync(voters.AddRegistered, _stopping);
        foreach (Voter voter in voters.All)
            voter.StartHeight(height, Now);
        _height = height;
        Wake();
    }

    /// <summary>Once a second: drops old transactions, restarts voters whose disk failed, and looks for permits.</summary>
    private void Tidy()
    {
        _tidiedAt = _time.GetTimestamp();
        pool.Settle();
        foreach (Voter voter in voters.OfNodes.Where(static voter => voter.Validator is null))
            voter.StartHeight(Height, Now);
        voters.ApplyPermits();
    }

    /// <summary>Forwards this operator's transactions, and starts the round if there is anything to decide.</summary>
    private bool OfferWork()
    {
        NodeId proposer = (Members.FirstOrDefault() ?? voters.Observer).Validator!.Status.Proposer;
        foreach ((byte[] transaction, bool toAll) in pool.TakeDue(proposer))
        {
            foreach (NodeId to in (toAll ? Everyone() : [proposer]).Where(member => voters.Find(member) is null))
                links.SendTransaction(to, transaction);
        }

        if (!pool.HasReady && heights.UntilEmptyBlock(atMost: Second) > TimeSpan.Zero)
            return false;
        // A node that is catching up would start a round at every old height.
        foreach (Voter voter in Members.Where(voter => voter.Validator!.Status.IsIdle && !sync.IsBehind))
            voter.Handle(new Input.WorkPending(), Now);
        return true;
    }

    private void CarryOut(Voter voter, Output output)
    {
        switch (output)
        {
            case Output.Schedule(TimerId timer, long delayMs):
                FireAsync(voter, voter.Validator, timer, AwaitsAbsentProposer(timer) ? AbsentProposerMs : delayMs).Ignore();
                break;
            case Output.Send(NodeId to, Request { Round: Request.DecisionsOnly }):
                Fetch(voter, to);
                break;
            case Output.Send(NodeId to, Message message):
                Send(voter, [to], message);
                break;
            case Output.Broadcast(Message message):
                Send(voter, Everyone(), message);
                break;
            case Output.SendDecisions(NodeId to, _, _):
                // The peer fetches them when it sees this height.
                Send(voter, [to], new Request(Height.Context.Height, Request.DecisionsOnly));
                break;
            case Output.BuildBlock request when request.Height == Height.Context.Height && Height.Build(request) is { } built:
                Post(() => voter.Handle(built, Now));
                break;
            case Output.DoubleVote evidence:
                watch.NoteDoubleVote(evidence);
                break;
            case Output.Rejected(NodeId from, string reason) when !Height.IsOver:
                _rejectedAt[from] = _time.GetTimestamp();
                watch.NoteRejected(from, reason);
                break;
        }
    }

    /// <summary>
    /// A storage challenge has only seconds to open, which a wait for a member that is down would use up. Once every member has had a
    /// round, the full timeouts apply, so that a wrong guess cannot stall the ledger.
    /// </summary>
    private bool AwaitsAbsentProposer(TimerId timer) =>
        timer is { Kind: TimerKind.Timeout, Step: Step.Propose } && timer.Round < Height.Context.Validators.Count
        && links.IsUnreachable(Height.Context.Validators.Members[Height.Context.Rotation.ProposerOf(timer.Round)].Id);

    private void Receive(NodeId from, NodeId to, Message message)
    {
        links.NoteHeard(from);
        bool isMuted = _rejectedAt.TryGetValue(from, out long at) && _time.GetElapsedTime(at) < Second;
        if (isMuted || voters.Find(to) is not { IsRunning: true } voter)
            return;
        if (message is not Request { Round: Request.DecisionsOnly })
            voter.Handle(new Input.Received(from, message), Now);
        else if (message.Height > Height.Context.Height)
            Fetch(voter, from);
    }

    private void Send(Voter sender, IEnumerable<NodeId> receivers, Message message)
    {
        if (sender is not { IsRunning: true, Node: { } node })
            return;
        byte[]? bytes = null;
        foreach (NodeId to in receivers.Where(to => to != sender.Id))
        {
            if (voters.Find(to) is not null)
                Post(() => Receive(sender.Id, to, message));
            else
                links.SendMessage(node, sender.Id, to, bytes ??= MessageFormat.ToBytes(message));
        }
    }

    /// <summary>Without a member, only the process that writes its operator's journal follows. The others read that journal.</summary>
    private void Fetch(Voter asker, NodeId peer)
    {
        bool follows = !Members.Any();
        if (voters.Find(peer) is null && (follows ? asker == voters.Observer && replica.IsLed : asker == Members.First()))
            sync.Ask(peer, follows, ApplyAsync, _stopping);
    }

    private async Task<bool> ApplyAsync(NodeId from, Decision decision)
    {
        TaskCompletionSource<bool> verified = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            if (decision.Height == Height.Context.Height)
                voters.Observer.Handle(new Input.Received(from, decision), Now);
            verified.SetResult(voters.Observer.HasDecided);
        });
        if (!await verified.Task.WaitAsync(_stopping))
            return false;
        await replica.WaitForHeightAsync(decision.Height, Timeout.InfiniteTimeSpan, _time, _stopping);
        return true;
    }

    /// <summary>Another operator may have decided the block that is in the vote here, and have told its clients.</summary>
    private async Task WaitForDecisionAsync(CancellationToken cancellationToken)
    {
        const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing;
        while ((sync.IsBehind || contact.IsBehind) && !cancellationToken.IsCancellationRequested)
            await replica.NextMove().WaitAsync(BusyPoll, _time, cancellationToken).ConfigureAwait(Quietly);
        if (voters.OfNodes.Any(static voter => voter.HasSeenBlock))
            await replica.WaitForHeightAsync(Height.Context.Height, DecisionWait, _time, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task FireAsync(Voter voter, Validator? validator, TimerId timer, long delayMs)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(delayMs), _time, _stopping);
        Post(() =>
        {
            if (voter.Validator == validator)
                voter.Handle(new Input.TimerFired(timer), Now);
        });
    }

    private async Task WakeOnBlocksAsync(CancellationToken stopping)
    {
        for (Task moved = replica.NextMove(); ; Wake())
        {
            await moved.WaitAsync(stopping);
            moved = replica.NextMove();
        }
    }

    private IEnumerable<NodeId> Everyone() => Height.Context.Validators.Members.Select(static member => member.Id);

    private void Post(Action action) => _events.Writer.TryWrite(action);

    private void Wake() => Post(static () => { });
}
