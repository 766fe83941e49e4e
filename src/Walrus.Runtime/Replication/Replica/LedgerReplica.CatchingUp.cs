using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.Joining;

namespace Walrus.Runtime.Replication.Replica;

/// <content>Catching up with the journal and, if another operator orders the ledger, with that operator.</content>
internal sealed partial class LedgerReplica
{
    // Other users' transactions can make a block slow to execute, which must not cause an upload to fail.
    private static readonly TimeSpan BusyLimit = TimeSpan.FromSeconds(15);

    internal Deadlines Deadlines => _clock?.Deadlines ?? Deadlines.Production;

    /// <summary>
    /// The service that copies another operator's blocks into the journal, or null if this operator writes its own blocks.
    /// </summary>
    internal LedgerCopier? Copier { get; set; }

    /// <summary>Whether blocks that the journal has lost can be fetched again from other operators.</summary>
    internal bool IsRefilled => Copier is not null || OrdersByCommittee;

    /// <summary>The health of copying another operator's blocks.</summary>
    internal LedgerCondition Copying { get; }

    /// <summary>Delays the nodes' deletions when others order the ledger. Null if this operator is the sole orderer.</summary>
    internal LedgerRetention? Retention { get => field ?? (OrdersByCommittee ? CommitteeRetention : null); set; }

    /// <summary>The retention policy that applies once the committee orders the ledger.</summary>
    internal LedgerRetention? CommitteeRetention { get; set; }

    /// <summary>Whether the committee decides the next block.</summary>
    internal bool OrdersByCommittee => _follower.OrdersByCommittee;

    /// <summary>
    /// A callback that waits for blocks that other operators may already have. It is null unless the committee orders the ledger.
    /// </summary>
    internal Func<CancellationToken, Task>? WaitForOthers { get; set; }

    /// <summary>Queries the members for the ledger's height. Null unless the committee orders the ledger.</summary>
    internal CommitteeContact? Contact { get => OrdersByCommittee ? field : null; set; }

    /// <summary>Whether the committee is known to be far ahead, which means that this state is outdated.</summary>
    internal bool IsBehind => Contact?.IsBehind == true;

    /// <summary>Whether the replica is behind, or has not been confirmed as up to date since startup.</summary>
    internal bool MayBeOutdated => Contact is { IsBehind: true } or { IsConfirmed: false };

    /// <summary>The reason why this process cannot read or write its journal, or null if the journal is working.</summary>
    internal string? JournalTrouble => RequiredUpgrade ?? Ordering.Trouble ?? Following.Trouble ?? Copying.Trouble;

    internal async Task WaitUntilCommitteeOrdersAsync(CancellationToken cancellationToken)
    {
        await _follower.CommitteeOrders.WaitAsync(cancellationToken);
        await WaitForPositionAsync(1, cancellationToken);
    }

    /// <summary>Records a verified checkpoint, and wakes the nodes that wait for one.</summary>
    internal void RecordSigned(ulong height)
    {
        if (Retention is not { } retention || height <= retention.SignedHeight)
            return;
        retention.SignedHeight = height;
        Announce();
    }

    /// <summary>
    /// Applies all entries that are currently durable, without a time limit. A follower also fetches the blocks of its contacts, if it can
    /// reach them. Request handlers should use <see cref="RequireCaughtUpAsync"/> instead.
    /// </summary>
    /// <exception cref="IOException">The journal cannot be read now.</exception>
    public Task CatchUpAsync(CancellationToken cancellation = default) => TryCatchUpAsync(cancellation);

    /// <summary>
    /// Ensures that the replica is up to date. Call it before responding with "not found". If it fails, the result is not known yet, and
    /// callers respond with 503 and <c>Retry-After</c>.
    /// </summary>
    /// <exception cref="LedgerBehindException">
    /// The replica did not catch up within one second, or two if it must query the committee.
    /// </exception>
    public Task RequireCaughtUpAsync(CancellationToken cancellation = default) =>
        RequireAsync(Contact, Contact is null ? Deadlines.CatchUp : Deadlines.CommitteeCatchUp, cancellation);

    /// <summary>
    /// Works like <see cref="RequireCaughtUpAsync"/>, but skips the round trip to the committee. Use it for writes, which the ledger
    /// validates anyway.
    /// </summary>
    internal Task RequireKnownBlocksAsync(CancellationToken cancellationToken) => MayBeOutdated
        ? RequireCaughtUpAsync(cancellationToken)
        : RequireAsync(committee: null, OrdersByCommittee && JournalTrouble is null ? BusyLimit : Deadlines.CatchUp, cancellationToken);

    /// <summary>
    /// Ensures that the state is recent enough to serve. Call it before responding with data from the state. A process that is merely
    /// partitioned keeps serving its data.
    /// </summary>
    /// <exception cref="LedgerBehindException">The state is outdated, or is only the initial state of a new process.</exception>
    internal Task RequireRecentAsync(CancellationToken cancellationToken) =>
        IsBehind || (MayBeOutdated && (Position <= EpochSnapshots.JoinedPosition || Contact is { HearsOfLaterBlocks: true }))
            ? RequireCaughtUpAsync(cancellationToken)
            : Task.CompletedTask;

    /// <summary>Completes when <see cref="RequireCaughtUpAsync"/> succeeds, however long that takes.</summary>
    internal async Task WaitUntilCurrentAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await RequireCaughtUpAsync(cancellationToken);
                return;
            }
            catch (LedgerBehindException)
            {
                // Retry without logging, because the health checks report the cause.
                await Task.Delay(PauseWhenUnreachable, _time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Completes when the replica has applied all entries that were durable at some point after the call. Journal failures are retried
    /// indefinitely.
    /// </summary>
    public async Task WaitUntilCaughtUpAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await CatchUpAsync(cancellation);
                return;
            }
            catch (IOException)
            {
                // Retry without logging, because the loop that follows the journal reports the failure.
                await Task.Delay(PauseWhenUnreachable, _time, cancellation);
            }
        }
    }

    private async Task RequireAsync(CommitteeContact? committee, TimeSpan wait, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(wait, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (!await TryCatchUpAsync(either.Token))
                throw new IOException(Trouble);
            if (committee is not null)
                await committee.ConfirmAsync(either.Token);
        }
        catch (Exception ex) when (ex is OperationCanceledException or IOException && !cancellationToken.IsCancellationRequested)
        {
            throw new LedgerBehindException(ex);
        }
    }

    private async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        await ReachJournalAsync(cancellationToken);
        if (WaitForOthers is { } others)
            await others(cancellationToken);
        return OrdersByCommittee || Copier is not { } copier || await copier.CatchUpAsync(cancellationToken);
    }
}
