using Walrus.Ledger.Errors;

namespace Walrus.Runtime.Replication.Replica;

/// <content>Stopping at a block that only a later release can execute (control plane 8.5).</content>
internal sealed partial class LedgerReplica
{
    private volatile UpgradeRequiredException? _upgrade;

    /// <summary>
    /// The reason why this release cannot execute the next block, or null if it can. The state before that block stays readable.
    /// </summary>
    internal string? RequiredUpgrade => _upgrade is { } upgrade && upgrade.Height > Read(static machine => machine.Head.Height)
        ? upgrade.Message
        : null;

    /// <summary>
    /// Records that the next block needs a later release. The report is cleared if a block at that height is executed after all, so a
    /// forged block cannot make it permanent.
    /// </summary>
    internal void RecordUpgrade(UpgradeRequiredException upgrade)
    {
        _upgrade = upgrade;
        Announce();
    }

    /// <summary>
    /// Checks whether the rules of a later release are active. Call this before reading a block, because such blocks may not even decode.
    /// </summary>
    internal void CheckRules()
    {
        if (RequiredUpgrade is null && Read(static machine => machine.FindRequiredUpgrade()) is { } upgrade)
            RecordUpgrade(upgrade);
    }

    /// <summary>Waits until the replica has applied all journal entries, and throws if an entry requires a later release.</summary>
    /// <exception cref="IOException">This release cannot apply the entries.</exception>
    private async Task ReachJournalAsync(CancellationToken cancellationToken)
    {
        long head = await _journal.GetHeadAsync(cancellationToken);
        while (true)
        {
            Task moved = NextMove();
            if (HasReached(head))
                return;
            if (RequiredUpgrade is { } upgrade)
                throw new IOException(upgrade);
            _journal.Expect(head);
            await moved.WaitAsync(cancellationToken);
        }
    }
}
