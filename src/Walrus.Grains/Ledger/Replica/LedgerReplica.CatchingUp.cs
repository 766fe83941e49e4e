namespace Walrus.Grains.Ledger;

/// <content>Catching up with the journal and, if another operator orders the ledger, with that operator.</content>
public sealed partial class LedgerReplica
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(1);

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
    /// <exception cref="LedgerBehindException">It has not caught up within a second.</exception>
    public async Task RequireCaughtUpAsync(CancellationToken cancellation = default)
    {
        using CancellationTokenSource limit = new(CatchUpLimit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            if (!await TryCatchUpAsync(either.Token))
                throw new IOException(Trouble);
        }
        catch (Exception behind) when (behind is OperationCanceledException or IOException && !cancellation.IsCancellationRequested)
        {
            throw new LedgerBehindException(behind);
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

    private async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        await WaitForPositionAsync(await _journal.GetHeadAsync(cancellationToken), cancellationToken);
        if (WaitForOthers is { } others)
            await others(cancellationToken);
        return OrdersByCommittee || Copier is not { } copier || await copier.CatchUpAsync(cancellationToken);
    }
}
