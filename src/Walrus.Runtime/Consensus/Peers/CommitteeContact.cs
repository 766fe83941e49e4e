using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Peers;

/// <summary>
/// Determines whether this process has the committee's latest block, and why no blocks are being decided. A partitioned process and a
/// process on an idle network both receive no messages, so this class queries the members to tell the difference. It is thread-safe.
/// </summary>
internal sealed class CommitteeContact(
    LedgerReplica replica, CommitteeProbe probe, LocalVoters voters, DecisionFetcher fetcher, ConsensusMonitor monitor, LoopEvents events,
    NetworkClock clock) : BackgroundService
{
    /// <summary>The number of blocks by which a participating process may briefly lag.</summary>
    public const ulong UsualLag = 16;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), QuorumWait = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan SlowBlock = TimeSpan.FromSeconds(3), LostBlock = TimeSpan.FromSeconds(30);

    // Limits the query rate, so that anonymous requests for missing blobs cannot overload the members.
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(10), LongestPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectId, Task<ProbeResult>> _queued = [];
    private readonly Dictionary<ObjectId, Task> _lastAsked = [];
    private ulong _proven, _firstTarget = ulong.MaxValue;
    private (ulong Height, long Since) _undecided;
    private volatile Shortage? _shortage;

    /// <summary>The height of the last block that the committee is known to have decided.</summary>
    public ulong ProvenHeight => Volatile.Read(ref _proven);

    /// <summary>Whether this process has been up to date at some point since it started.</summary>
    public bool IsConfirmed => Head >= Volatile.Read(ref _firstTarget);

    /// <summary>Whether the latest responses showed that a quorum of members has only the genesis block.</summary>
    public bool HasNoBlocks { get; private set; }

    /// <summary>Whether this process is known to be behind by more than the usual lag.</summary>
    public bool IsBehind => ProvenHeight > Head + (IsConfirmed ? UsualLag : 0);

    /// <summary>Whether any member claims to have later blocks.</summary>
    public bool HearsOfLaterBlocks => fetcher.IsBehind;

    /// <summary>
    /// The reason why this process's transactions are not being decided, or null if none is known. The message is safe to show to any
    /// caller.
    /// </summary>
    public string? Halt => monitor.Waiting is var waiting && waiting < SlowBlock ? null
        : replica.JournalTrouble is not null ? "This operator cannot write its copy of the ledger. Use another operator's gateway."
        : _shortage is { } shortage && shortage.Head == Head ? shortage.Reason
        : waiting > LostBlock ? $"The ledger has stopped: the committee has not decided block {Head + 1} for {waiting.TotalSeconds:0} s."
        : null;

    private ulong Head => replica.Read(static machine => machine.Head.Height);

    public Voter? FindVoter(LocalNode node) => voters.OfNodes.FirstOrDefault(voter => voter.Node == node);

    /// <summary>Completes when this process has every block that was decided before the call.</summary>
    /// <exception cref="IOException">Too few members respond.</exception>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await voters.Ready.WaitAsync(cancellationToken);
        HeightClaims claims = await GatherClaimsAsync(cancellationToken);

        // Retry with backoff. Right after the switch to consensus, members respond before they have read their signing records, and members
        // that have lost their records respond in the same way for much longer. The delay stays short because callers wait only two
        // seconds.
        TimeSpan pause = Spacing;
        while (claims is { Target: null, HasQuorum: true })
        {
            await Task.Delay(pause, clock.Underlying, cancellationToken);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            claims = await GatherClaimsAsync(cancellationToken);
        }

        ulong target = claims.Target ?? throw new IOException("Too few members of the committee respond.");
        await replica.WaitForHeightAsync(target, Timeout.InfiniteTimeSpan, clock.Underlying, cancellationToken);
    }

    /// <summary>Records the results of probing all members that run in other processes.</summary>
    public void Record(IReadOnlyList<ProbeResult> results)
    {
        (List<Seat> seats, HeightClaims claims) = ReadSeats();
        List<(Seat Seat, string Why)> absent = [];
        foreach (Seat seat in seats)
        {
            ProbeResult? result = results.FirstOrDefault(result => result.Node.Id == seat.Node.Id);
            if (seat.Own is null)
                AddClaim(claims, seat, result?.Health);
            if (ExplainAbsence(seat, result) is { } why)
                absent.Add((seat, why));
        }

        Learn(claims);
        _shortage = FindShortage(seats.Sum(static seat => seat.Weight), absent);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitUntilCommitteeOrdersAsync(stoppingToken);
        await Task.WhenAll(RepeatAsync(FollowHeightAsync, stoppingToken), RepeatAsync(FollowVotersAsync, stoppingToken));
    }

    private static string? ExplainAbsence(Seat seat, ProbeResult? result) => (seat.Own, result) switch
    {
        ({ } own, _) => own is { CanVote: true, Node.Stopped: false } ? null : "does not vote",
        (_, { IsReachable: false }) => "does not respond",
        (_, { Health: { } health }) when health.Problems.Any(NodeHandicaps.StopsVotes) => "does not vote",
        _ => null,
    };

    private Shortage? FindShortage(int shards, List<(Seat Seat, string Why)> absent)
    {
        int voting = shards - absent.Sum(static member => member.Seat.Weight);
        if (ShardWeights.IsQuorum(voting, shards))
            return null;
        IEnumerable<string> causes = absent.Select(static member => $"{member.Seat.Node.Name} {member.Why}".AsName());
        string names = string.Join(", ", causes.Order(StringComparer.Ordinal));
        return new Shortage(
            Head, $"The ledger has stopped, or this operator is cut off: only {voting} of {shards} shards can vote, "
                + $"and a block needs more than two thirds ({names}).");
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> step, CancellationToken stopping)
    {
        using PeriodicTimer tick = new(Period, clock.Underlying);
        do
            await step(stopping);
        while (await tick.WaitForNextTickAsync(stopping));
    }

    private async Task FollowHeightAsync(CancellationToken stopping)
    {
        if (!IsConfirmed || IsBehind || fetcher.IsBehind)
            await GatherClaimsAsync(stopping);
    }

    private async Task FollowVotersAsync(CancellationToken stopping)
    {
        if (monitor.Waiting >= SlowBlock - Period)
            Record(await Task.WhenAll(ReadSeats().Seats.Where(static seat => seat.Own is null).Select(QueryAsync)).WaitAsync(stopping));
    }

    /// <summary>
    /// Collects the members' claims. It waits briefly for a quorum of responses, and then settles for responses from more than a third of
    /// the shards.
    /// </summary>
    private async Task<HeightClaims> GatherClaimsAsync(CancellationToken cancellationToken)
    {
        (List<Seat> seats, HeightClaims claims) = ReadSeats();
        Dictionary<Task, Seat> asked = claims.EndAt(Head + 1) ? [] : seats.Where(static seat => seat.Own is null).ToDictionary(AskAny);
        Task patience = Task.Delay(QuorumWait, clock.Underlying, CancellationToken.None);
        while (asked.Count > 0 && !claims.EndAt(Head + 1) && !(patience.IsCompleted && claims.Target is not null))
        {
            Task done = await Task.WhenAny(patience.IsCompleted ? asked.Keys : asked.Keys.Append(patience)).WaitAsync(cancellationToken);
            if (asked.Remove(done, out Seat? seat))
                AddClaim(claims, seat, (await (Task<ProbeResult>)done).Health);
        }

        Learn(claims);
        return claims;

        Task AskAny(Seat seat) => QueryAsync(seat);
    }

    /// <summary>Returns the members, and the claims of the members that run in this process.</summary>
    private (List<Seat> Seats, HeightClaims Claims) ReadSeats() => replica.Read(machine =>
    {
        List<Seat> seats = [.. machine.CurrentCommittee.Members.Select(
            member => new Seat(machine.FindNode(member.Node)!, member.Weight, voters.Find(member.Node.ToNodeId())))];
        HeightClaims claims = new(machine.Genesis.Shards);
        ulong head = machine.Head.Height;
        foreach (Seat seat in seats.Where(static seat => seat.Own is not null))
            claims.Add(new HeightClaim(seat.Weight, head, seat.Own!.VotedHeight is { } voted ? Math.Max(head, voted) : null));
        return (seats, claims);
    });

    /// <summary>Adds a member's claim from its health report.</summary>
    private void AddClaim(HeightClaims claims, Seat seat, NodeHealth? health)
    {
        if (health?.LatestCheckpointSequenceNumber is not { } decided)
            return;
        bool hasLostRecord = health.VotedHeight is null && health.Problems.Contains(Problems.NotVoting.Name);
        claims.Add(new HeightClaim(seat.Weight, decided, hasLostRecord ? null : Math.Max(decided, health.VotedHeight ?? 0)));
        if (decided > Head + 1)
            events.Post(new LoopEvent.FoundAhead(seat.Node.Id.ToNodeId(), decided + 1));
    }

    private void Learn(HeightClaims claims)
    {
        lock (_lock)
        {
            HasNoBlocks = claims.HasNoBlocks;
            // Let a quorum lower the proven height, because the members of an earlier committee may have lied about it.
            Volatile.Write(ref _proven, claims.HasQuorum ? claims.Proven : Math.Max(_proven, claims.Proven));

            ulong target = claims.Target ?? ulong.MaxValue;
            if (claims.IsTargetUndecided && target != _undecided.Height)
                _undecided = (target, clock.Underlying.GetTimestamp());
            bool isHalted = claims.IsTargetUndecided && clock.Underlying.GetElapsedTime(_undecided.Since) >= SlowBlock;
            Volatile.Write(ref _firstTarget, Math.Min(_firstTarget, isHalted ? target - 1 : target));
        }
    }

    /// <summary>
    /// Probes a member with a request that is sent after this call. Concurrent callers share the request, so each member has at most one in
    /// flight.
    /// </summary>
    private Task<ProbeResult> QueryAsync(Seat seat)
    {
        ObjectId id = seat.Node.Id;
        lock (_lock)
        {
            if (_queued.TryGetValue(id, out Task<ProbeResult>? next))
                return next;
            next = _queued[id] = QueryAfterAsync(_lastAsked.GetValueOrDefault(id));
            _lastAsked[id] = Task.WhenAll(next, Task.Delay(Spacing, clock.Underlying));
            return next;
        }

        async Task<ProbeResult> QueryAfterAsync(Task? previous)
        {
            await (previous ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            lock (_lock)
                _queued.Remove(id);
            return await probe.QueryAsync(seat.Node);
        }
    }

    private sealed record Seat(StorageNode Node, int Weight, Voter? Own);

    private sealed record Shortage(ulong Head, string Reason);
}
