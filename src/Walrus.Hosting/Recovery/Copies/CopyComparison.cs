using Walrus.Hosting.Options;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>Compares the recovery copies with the ledger at startup, before anything is changed.</summary>
internal sealed class CopyComparison(ServerOptions options, List<StoredCopy> copies)
{
    private readonly List<string> _toDiscard = [];

    private DiscardedCopies Discarded => new(options.DataFolder!);

    private string Command => options.Disks is { } disks
        ? $"walrus restore --from-disks --data {Quote(options.DataFolder!)} --disks {Quote(string.Join(',', disks))}"
        : $"walrus restore --from-disks --data {Quote(options.DataFolder!)}";

    /// <summary>
    /// Reads each recovery copy's <c>CopyMark</c>, which records where the copy ends. Skips unreadable copies. The server compares a
    /// skipped copy with the ledger later, before it writes to that copy.
    /// </summary>
    public static async Task<CopyComparison> ReadAsync(ServerOptions options, CancellationToken cancellationToken) =>
        new(options, options.Ledger is null ? await StoredCopy.FindAllAsync(options, static _ => { }, cancellationToken) : []);

    /// <summary>
    /// Throws if a recovery copy exists, so that a server with an empty ledger does not replace the old network with a new one. The server
    /// never restores the copy automatically, because the real ledger may still exist on a disk that is not mounted.
    /// </summary>
    public void RequireNone(string place)
    {
        if (copies is not [var longest, ..])
            return;
        string where = options.IsCluster ? "on the host with the highest block, with its options" : "with the server's options";
        throw new OptionException(
            $"The ledger in {place} is empty, but there is {longest.Describe()}. Put the ledger back. If it is lost, run "
            + $"`{Command}` {where}. Nothing was changed.");
    }

    /// <summary>
    /// Throws if the server's ledger is outdated. That is the case if a recovery copy is newer, or if the operator has since restored
    /// another data folder from these disks.
    /// </summary>
    /// <param name="restored">The time at which the ledger was restored, if it was.</param>
    /// <param name="isNewRestore">Whether this is the first start since that restore.</param>
    public async Task CheckAsync(ILedgerJournal journal, DateTimeOffset? restored, bool isNewRestore, CancellationToken cancellationToken)
    {
        // An older ledger is accepted if the operator passes --ledger-was-restored. It is also accepted at a cluster's first start after a
        // restore. Newer copies are expected then, because the restore command cannot discard them on other hosts.
        bool isDeliberate = options.LedgerWasRestored || (isNewRestore && options.IsCluster);
        foreach (DateTimeOffset takeover in ListTakeovers().Where(takeover => !(restored >= takeover)))
        {
            RefuseOrDiscard(
                DiscardedCopies.EntryFor(takeover),
                $"This ledger was replaced on {takeover:u}, when another one was rebuilt from these disks. Start with that one.");
        }

        foreach (StoredCopy copy in copies)
        {
            if (await copy.Mark.IsPartOfAsync(journal, cancellationToken))
                continue;
            string advice = copy.Mark.Time < restored && !isNewRestore
                ? "That disk has missed the last restore, so rename that folder."
                : $"Put the newer ledger back, or run `{Command} --replace`. If the copy is from another server, rename its folder.";
            RefuseOrDiscard(DiscardedCopies.EntryFor(copy.Mark), $"The ledger lacks blocks of {copy.Describe()}. {advice}");
        }

        void RefuseOrDiscard(string entry, string reason)
        {
            if (Discarded.Contains(entry))
                return;
            if (!isDeliberate)
                throw new OptionException($"{reason} To keep this ledger, start once with --ledger-was-restored. Nothing was changed.");
            _toDiscard.Add(entry);
        }
    }

    /// <summary>
    /// Updates <c>DiscardedCopies</c> with what the operator has chosen to discard. Call this after all checks have passed.
    /// </summary>
    public void Accept()
    {
        if (_toDiscard.Count > 0)
            Discarded.Add(_toDiscard);
    }

    private static string Quote(string path) => path.Contains(' ') ? $"\"{path}\"" : path;

    private static DateTimeOffset? FindTakeover(RecoveryFolder folder)
    {
        try
        {
            return folder.FindTakeover();
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // Ignore this disk. The other disks record the same restore time, and the server reports unreadable disks elsewhere.
            return null;
        }
    }

    private IEnumerable<DateTimeOffset> ListTakeovers() =>
        options.Ledger is null ? RecoveryFolder.List(options).Select(FindTakeover).OfType<DateTimeOffset>() : [];
}
