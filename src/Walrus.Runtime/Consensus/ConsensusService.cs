using Microsoft.Extensions.Hosting;
using Walrus.Consensus.Committees;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus;

/// <summary>
/// Runs the <see cref="ConsensusLoop"/> in a real process, once the ledger has switched to ordering by the committee. If the loop fails,
/// this service fails too, which stops the process.
/// </summary>
internal sealed class ConsensusService(
    ConsensusLoop loop, LoopEvents events, ConsensusIo io, LocalVoters voters, DecisionFetcher fetcher, CommitteeContact contact,
    ILedgerOrderer orderer, LedgerReplica replica, NetworkClock clock) : BackgroundService
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100), DecisionWait = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = clock.Underlying;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitUntilCommitteeOrdersAsync(stoppingToken);
        io.Stopping = stoppingToken;
        await loop.StartAsync(stoppingToken);
        replica.WaitForOthers = WaitForDecisionAsync;
        io.Run(() => WakeOnBlocksAsync(stoppingToken));
        // Start the orderer, because a process that followed another operator until now has no journal writer yet.
        io.Run(() => orderer.StartAsync(stoppingToken));
        await using ITimer alarm = _time.CreateTimer(_ => events.Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            while (true)
            {
                await loop.TakeTurnAsync(stoppingToken);
                alarm.Change(loop.Rest, Timeout.InfiniteTimeSpan);
                await events.WaitAsync(stoppingToken);
            }
        }
        finally
        {
            events.Close();
        }
    }

    /// <summary>
    /// Waits for the block that is being voted on, because another operator may already have decided it and told its clients.
    /// </summary>
    private async Task WaitForDecisionAsync(CancellationToken cancellationToken)
    {
        const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing;
        while ((fetcher.IsBehind || contact.IsBehind) && !cancellationToken.IsCancellationRequested)
            await replica.NextMove().WaitAsync(Poll, _time, cancellationToken).ConfigureAwait(Quietly);
        if (voters.OfNodes.Any(static voter => voter.HasSeenBlock))
            await replica.WaitForHeightAsync(loop.Height.Context.Height, DecisionWait, _time, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task WakeOnBlocksAsync(CancellationToken stopping)
    {
        for (Task moved = replica.NextMove(); ; events.Wake())
        {
            await moved.WaitAsync(stopping);
            moved = replica.NextMove();
        }
    }
}

/// <summary>Implements the consensus loop's networking, timers, background work and journal access for a real process.</summary>
internal sealed class ConsensusIo(PeerLinks links, LoopEvents events, IGrainFactory grains, NetworkClock clock) : IConsensusIo
{
    private Task _lastWork = Task.CompletedTask;

    public CancellationToken Stopping { get; set; }

    public bool IsUnreachable(NodeId peer) => links.IsUnreachable(peer);

    public void RecordContact(NodeId peer) => links.RecordContact(peer);

    public void SendMessage(Voter sender, NodeId to, byte[] message) => links.Send(sender, to, "v1/consensus/messages", message);

    public void SendTransaction(Voter? sender, NodeId to, byte[] framed) => links.Send(sender, to, "v1/consensus/transactions", framed);

    public void Fetch(Voter? asker, NodeId peer, ulong from, bool wait) =>
        Run(async () => events.Post(new LoopEvent.Fetched(peer, await links.FetchDecisionsAsync(asker, peer, from, wait, Stopping))));

    public void Schedule(LoopEvent due, TimeSpan delay) => Run(async () =>
    {
        await Task.Delay(delay, clock.Underlying, Stopping);
        events.Post(due);
    });

    public void Compute(Func<LoopEvent> work)
    {
        Task before = _lastWork;
        _lastWork = RunAsync(async () =>
        {
            await before;
            events.Post(work());
        });
    }

    public Task<long> AppendDecidedAsync(ulong height, byte[] entry) =>
        grains.GetGrain<IDecidedBlocks>(0).AppendDecidedAsync(height, entry);

    /// <summary>Runs work outside the loop, and posts any failure to the loop.</summary>
    public void Run(Func<Task> work) => _ = RunAsync(work);

    private Task RunAsync(Func<Task> work) => Task.Run(async () =>
    {
        try
        {
            await work();
        }
        catch (Exception exception)
        {
            if (!Stopping.IsCancellationRequested)
                events.Post(new LoopEvent.Failed(exception));
        }
    });
}
