namespace Walrus.Runtime.Replication.Pruning;

/// <summary>Somebody's need for the blocks from a height on.</summary>
/// <param name="Holder">Who needs them, for use within a sentence, such as "a disk". Anybody can read it in the status.</param>
/// <param name="Height">The holder's last block. The journal keeps it, so that the holder can be compared with the ledger.</param>
internal sealed record JournalHold(string Holder, ulong Height)
{
    /// <summary>Whether only the operator can end the hold. It is then reported at once, and not after the usual wait.</summary>
    public bool NeedsOperator { get; init; }
}

/// <summary>
/// Lists bookmarks that the journal's first block must not pass. Every registered instance is asked every ten minutes,
/// and before a pruning.
/// </summary>
internal interface IJournalHolds
{
    /// <summary>How long an absent disk, process or follower holds the journal. After that, it starts from a snapshot.</summary>
    static readonly TimeSpan MaxAbsence = TimeSpan.FromDays(7);

    /// <summary>Lists the holds. If this throws, nothing is pruned.</summary>
    ValueTask<IReadOnlyList<JournalHold>> ListAsync(CancellationToken cancellationToken);
}
