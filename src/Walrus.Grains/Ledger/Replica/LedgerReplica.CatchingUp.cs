using Walrus.Grains.Consensus;

namespace Walrus.Grains.Ledger;

/// <content>Catching up with the journal and, if another operator orders the ledger, with that operator.</content>
public sealed partial class LedgerReplica
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(1), CommitteeLimit = TimeSpan.FromSeconds(2);

    // Strangers can make a block slow, and that must not fail a store.
    private static readonly TimeSpan BusyLimit = TimeSpan.FromSeconds(15);

    /// <summary>Copies another operator's blocks into the journal; null if this operator writes its own.</summary>
    internal LedgerCopier? Copier { get; set; }

    /// <summary>Whether blocks that the journal has lost come back from other operators.</summary>
    internal bool IsRefilled => Copier is not null || OrdersByCommittee;

    /// <summary>How copying goes.</summary>
    internal LedgerCondition Copying { get; }

    /// <summary>Delays what nodes delete by a ledger that others order; null if this operator orders alone.</summary>
    internal LedgerRetention? Retention { get => field ?? (OrdersByCommittee ? CommitteeRetention : null); set; }

    /// <summary>The retention that applies once the committee orders.</summary>
    internal LedgerRetention? CommitteeRetention { get; set; }

    /// <summary>Whether the committee decides the next block.</summary>
    internal bool OrdersByCommittee => _follower.OrdersByCommittee;

    /// <summary>Waits for blocks that other operators may have already; null unless the committee orders.</summary>
    internal Func<CancellationToken, Task>? WaitForOthers { get; set; }

    /// <summary>Asks the members how far the ledger is; null unless the committee orders.</summary>
    internal CommitteeContact? Contact { get => OrdersByCommittee ? field : null; set; }

    /// <summary>Whether the committee is known to be far ahead, so that this state is history.</summary>
    internal bool IsBehind => Contact?.IsBehind == true;

    /// <summary>Whether it is behind, or has not been able to rule that out since its start.</summary>
    internal bool MayBeOutdated => Contact is { IsBehind: true } or { IsConfirmed: false };

    /// <summary>Why this process cannot read or write its journal; null if it can.</summary>
    internal string? JournalTrouble => RequiredUpgrade ?? Ordering.Trouble ?? Following.Trouble ?? Copying.Trouble;

    internal async Task WaitUntilCommitteeOrdersAsync(CancellationToken cancellationToken)
    {
        await _follower.CommitteeOrders.WaitAsync(cancellationToken);
        await WaitForPositionAsync(1, cancellationToken);
    }

    /// <summary>Records a verified checkpoint, and wakes the nodes that wait for one.</summary>
    internal void NoteSigned(ulong height)
    {
        if (Retention is not { } retention || height <= retention.SignedHeight)
            return;
        retention.SignedHeight = height;
        Announce();
    }

    /// <summary>
    /// Applies what is durable now, however long that takes. A follower also takes what its contacts have, if it can reach them.
    /// Request handlers use <see cref="RequireCaughtUpAsync"/>.
    /// </summary>
    /// <exception cref="IOException">The journal cannot be read now.</exception>
    public Task CatchUpAsync(CancellationToken cancellation = default) => TryCatchUpAsync(cancellation);

    /// <summary>
    /// Call this before answering "not found".
    /// If it fails, the answer is "not known yet", which callers answer with 503 and <c>Retry-After</c>.
    /// </summary>
    /// <exception cref="LedgerBehindException">It has not caught up within a second, or two if it has to ask the committee.</exception>
    public Task RequireCaughtUpAsync(CancellationToken cancellation = default) =>
        RequireAsync(Contact, Contact is null ? CatchUpLimit : CommitteeLimit, cancellation);

    /// <summary>
    /// As <see cref="RequireCaughtUpAsync"/>, but saves the round trip to the committee. For writes, which the ledger checks anyway.
    /// </summary>
    internal Task RequireKnownBlocksAsync(CancellationToken cancellationToken) => MayBeOutdated
        ? RequireCaughtUpAsync(cancellationToken)
        : RequireAsync(committee: null, OrdersByCommittee && JournalTrouble is null ? BusyLimit : CatchUpLimit, cancellationToken);

    /// <summary>Call this before answering with what the state has. A process that is merely cut off keeps serving that.</summary>
    /// <exception cref="LedgerBehindException">The state is history, or only what a new process begins with.</exception>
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
                // The health checks report why.
                await Task.Delay(PauseWhenUnreachable, _time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Completes when the replica has applied what was durable at some moment since the call, however often the journal fails.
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
                // The loop that follows the journal reports this.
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
        catch (Exception behind) when (behind is OperationCanceledException or IOException && !cancellationToken.IsCancellationRequested)
        {
            throw new LedgerBehindException(behind);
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
