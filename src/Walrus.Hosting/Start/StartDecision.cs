using Walrus.Hosting.Recovery.Copies;

namespace Walrus.Hosting.Start;

/// <summary>
/// Decides what a start does. With the wrong ledger, the nodes would delete their slivers and the server would overwrite its recovery
/// copies. So this function, which does no I/O, keeps these invariants:
/// <list type="number">
/// <item>A refusal changes nothing.</item>
/// <item>A network is founded only if no data belongs to another one.</item>
/// <item>Data of another network is refused, whatever the flags.</item>
/// <item>Data that is ahead of the ledger is accepted only after a restore, or with <c>--ledger-was-restored</c>.</item>
/// <item>The same goes for recovery copies that are ahead of S3's database.</item>
/// <item>Slivers of another data folder are opened only with <c>--take-over</c>, and never while a server uses them.</item>
/// </list>
/// </summary>
internal static class StartDecision
{
    private const string Unchanged = "Nothing was changed.";
    private const string KeepLedger = "To keep this ledger, start once with --ledger-was-restored.";

    public static StartPlan Decide(StartEvidence evidence)
    {
        if (FindRefusal(evidence) is { } refusal)
            return new StartPlan(StartKind.Refuse) { Refusal = refusal, LostByDatabase = FindLossOfDatabase(evidence) };

        bool isAhead = evidence.Ahead.Any();
        bool isFlagged = evidence.LedgerWasRestored && !IsNew(evidence);

        // A host that joins later also finds the note of a restore, but has no data that the restore affects.
        bool isAffected = evidence.AwaitsBlobs || evidence.Traces.Any(static trace => trace.PredatesRestore);
        bool beginsGrace = isAhead || isFlagged || (evidence.IsRestoreNew && isAffected);
        DateTimeOffset? lastRestore = FindLastRestore(evidence, isFlagged);
        string[] discards =
        [
            .. NewerTakeovers(evidence).Select(DiscardedCopies.EntryFor),
            .. NewerCopies(evidence).Select(static copy => copy.Entry),
            .. NewerNames(evidence).Select(static copy => DiscardedCopies.EntryFor(copy.Names!)),
        ];
        (StartChange Change, bool IsDue)[] changes =
        [
            (StartChange.RememberTakeover, evidence.TakesOver && evidence.Traces.Any(static trace => trace.IsOfAnotherFolder)),
            (StartChange.AcceptNamesDatabase, evidence.NamesDatabase is not null),
            (StartChange.DiscardCopies, discards is not []),
            (StartChange.NoteGrace, beginsGrace),
            (StartChange.ForgetLostBlocks, isAhead),
            (StartChange.RewindBookmarks, isAhead),
            (StartChange.RememberRestore, lastRestore != evidence.LastRestore),
            (StartChange.PauseMoves, evidence.DisksWereReplaced),
        ];
        StartKind kind = beginsGrace || evidence.IsGracePending ? StartKind.ContinueAfterRestore
            : IsNew(evidence) ? StartKind.Found
            : StartKind.Continue;
        return new StartPlan(kind)
        {
            Changes = [.. from change in changes where change.IsDue select change.Change],
            Discards = discards,
            LastRestore = lastRestore,
            LastCopiedRun = evidence.Copies.Select(static copy => copy.Run).DefaultIfEmpty().Max(),
            CopiedNames = evidence is { Names: null, AreNamesDue: false, LedgerWasRestored: false }
                ? FindLatestNames(evidence)?.Names!.Version
                : null,
        };
    }

    /// <summary>Returns the first reason to refuse the start, or null if there is none.</summary>
    public static string? FindRefusal(StartEvidence evidence)
    {
        if (evidence is { CommitteeOrders: true, LedgerWasRestored: true })
            return "--ledger-was-restored: the committee orders this ledger. Start without it, and this process catches up.";
        string? reason = evidence.Network is null
            ? FindLostLedger(evidence)
            : FindForeignData(evidence) ?? FindReplacedLedger(evidence) ?? FindOlderNames(evidence) ?? FindOlderLedger(evidence)
                ?? FindOtherOwner(evidence);
        reason ??= FindOtherNames(evidence);
        return reason is null ? null : $"{reason} {Unchanged}";
    }

    /// <summary>Describes a refusal because the database of a cluster is empty or older. Returns null for any other.</summary>
    private static string? FindLossOfDatabase(StartEvidence evidence)
    {
        if (!evidence.HasSharedJournal || evidence.CommitteeOrders)
            return null;
        if (evidence.Network is null)
            return FindLostLedger(evidence) is null ? null : "The database has no ledger, but this host has the data of one.";
        if ((FindForeignData(evidence) ?? FindReplacedLedger(evidence)) is not null || FindOlderLedger(evidence) is null)
            return null;
        string data = NewerCopies(evidence).FirstOrDefault()?.Description ?? evidence.Ahead.First().Trace.Data;
        return $"The ledger in the database lacks blocks of {data}. To go back on purpose, start once with --ledger-was-restored.";
    }

    /// <summary>The flag counts as a restore now. It is later than any before it, even if the clock has gone back.</summary>
    private static DateTimeOffset? FindLastRestore(StartEvidence evidence, bool isFlagged)
    {
        DateTimeOffset? known = evidence.IsRestoreNew ? evidence.Restored : evidence.LastRestore;
        return !isFlagged ? known : known >= evidence.Now ? RestoreDates.After(known.Value) : evidence.Now;
    }

    private static bool IsNew(StartEvidence evidence) => evidence is { Network: null, Follows: false, CommitteeOrders: false };

    /// <summary>
    /// Whether the operator has chosen this ledger over newer recovery copies. On a single server, a restore discards them itself. In a
    /// cluster it cannot, because they are on other hosts.
    /// </summary>
    private static bool MayDiscard(StartEvidence evidence) => evidence.LedgerWasRestored || (evidence.IsRestoreNew && evidence.IsCluster);

    private static bool ComparesCopies(StartEvidence evidence) => evidence is { Network: not null, CommitteeOrders: false };

    private static IEnumerable<DateTimeOffset> NewerTakeovers(StartEvidence evidence) =>
        evidence.Takeovers.Where(takeover => ComparesCopies(evidence) && !(evidence.Restored >= takeover));

    private static IEnumerable<CopyEvidence> NewerCopies(StartEvidence evidence) =>
        evidence.Copies.Where(copy => ComparesCopies(evidence) && copy is { IsAhead: true, IsDiscarded: false });

    /// <summary>Returns the copy from which a recovery of this ledger would take the names. Others may have missed a restore.</summary>
    private static CopyEvidence? FindLatestNames(StartEvidence evidence) => evidence.Copies
        .Where(static copy => copy is { IsAhead: false, Names: not null })
        .MaxBy(static copy => copy.Names!, CopiedNames.ByAge);

    private static IEnumerable<CopyEvidence> NewerNames(StartEvidence evidence) => evidence.Copies.Where(copy =>
        ComparesCopies(evidence) && copy is { IsAhead: false, Names.Version: { } copied } && evidence.Names?.IsBefore(copied) == true);

    /// <summary>The server never restores a copy by itself, because the real ledger may be on a disk that is not mounted.</summary>
    private static string? FindLostLedger(StartEvidence evidence)
    {
        const string Advice = "Put its ledger back, or found a new network in another folder.";
        string empty = $"The ledger in {evidence.Place} is empty, but";
        string where = evidence.IsCluster ? "on the host with the highest block, with its options" : "with the server's options";
        return evidence switch
        {
            { CommitteeOrders: true } => null,
            { Copies: [var longest, ..] } =>
                $"{empty} there is {longest.Description}. Put the ledger back. If it is lost, run `{evidence.RecoveryCommand}` {where}.",
            { Traces: [{ Trace: { Last: { } last } trace }, ..] } =>
                $"{empty} {trace.Data} belong to network {last.Network}, whose ledger had {last.Height} blocks. {Advice}",
            { Traces: [{ Trace: var trace }, ..] } => $"{empty} {trace.Data} belong to an older network. {Advice}",
            { KeysOfNetwork: { } keys } => $"{empty} {keys} has the keys of a network. {Advice}",
            _ => null,
        };
    }

    private static string? FindForeignData(StartEvidence evidence) =>
        evidence.Traces.FirstOrDefault(found => found.Trace.Last is { } last && last.Network != evidence.Network)?.Trace is { } foreign
            ? $"The ledger in {evidence.Place} belongs to network {evidence.Network}, but {foreign.Data} belong to network "
                + $"{foreign.Last!.Network}."
            : null;

    private static string? FindReplacedLedger(StartEvidence evidence) =>
        !MayDiscard(evidence) && NewerTakeovers(evidence).ToList() is [var time, ..]
            ? $"This ledger was replaced on {time:u}, when another one was rebuilt from these disks. Start with that one. {KeepLedger}"
            : null;

    /// <summary>SQLite silently drops the commits after a damaged one. The server would then overwrite the copies that have them.</summary>
    private static string? FindOlderNames(StartEvidence evidence)
    {
        if (evidence.AreNamesRestored || FindLatestNames(evidence) is not { } latest || !NewerNames(evidence).Contains(latest))
            return null;

        // S3 never serves a database that is older than the newest snapshot, so the flag would discard the copies for nothing.
        bool canBeKept = evidence.Names!.Snapshot >= latest.Names!.Version!.Snapshot;
        if (canBeKept && evidence.LedgerWasRestored)
            return null;
        return $"S3's database lacks changes of {latest.Description}. Put the newer database back, or run `{evidence.RecoveryCommand} "
            + $"--replace`.{(canBeKept ? " To keep this database, start once with --ledger-was-restored." : "")}";
    }

    private static string? FindOlderLedger(StartEvidence evidence)
    {
        CopyEvidence[] copies = MayDiscard(evidence) ? [] : [.. NewerCopies(evidence)];
        TraceEvidence[] ahead = evidence.LedgerWasRestored || evidence.IsRestoreNew ? [] : [.. evidence.Ahead];
        if (FindAbsentDisk(evidence, copies, ahead) is { } missed)
            return missed;
        if (copies is [var copy, ..])
        {
            return $"The ledger lacks blocks of {copy.Description}. Put the newer ledger back, or run `{evidence.RecoveryCommand} "
                + $"--replace`. If the copy is from another server, rename its folder. {KeepLedger}";
        }

        if (ahead is not [{ Trace: var trace }, ..])
            return null;
        (ulong end, ulong last) = (evidence.End?.Height ?? 0, trace.Last!.Height);
        string what = end < last
            ? $"ends at block {end}, but {trace.Data} followed it to block {last}"
            : $"has a different block {last} from the one that {trace.Data} followed";
        return $"The ledger in {evidence.Place} {what}. Put the newer ledger back; if there is none, start once with "
            + "--ledger-was-restored.";
    }

    /// <summary>
    /// Explains the case that only disks are ahead, with blocks from before a restore that the server has gone on from. The advice names
    /// every flag that the next start needs.
    /// </summary>
    private static string? FindAbsentDisk(StartEvidence evidence, CopyEvidence[] copies, TraceEvidence[] ahead)
    {
        bool hasMissedRestore = !evidence.IsRestoreNew
            && copies.All(copy => copy.Time < evidence.Restored)
            && ahead.All(found => found.Trace.Folder is not null && found.Trace.Time < evidence.Restored);
        if (!hasMissedRestore || (copies.FirstOrDefault()?.Description ?? ahead.FirstOrDefault()?.Trace.Data) is not { } data)
            return null;
        string flags = FindUnclaimed(evidence) is null ? "--ledger-was-restored" : "--ledger-was-restored --take-over";
        return $"The ledger lacks blocks of {data}. That disk has missed the last restore. Start once with {flags}, which keeps this "
            + "ledger, and sets a newer copy aside.";
    }

    /// <summary>Refuses slivers that may still belong to the original server, if this server is a restored copy.</summary>
    private static string? FindOtherOwner(StartEvidence evidence)
    {
        if (evidence.Traces.FirstOrDefault(static found => found.RemoteUser is not null) is { } used)
            return $"{used.RemoteUser}. To practice a restore, leave out its connection strings.";
        if (FindUnclaimed(evidence) is { } other)
            return Takeover.Explain(other.Trace.Data);
        return evidence.Traces.FirstOrDefault(static found => found.IsLocked) is { } locked
            ? $"A running server uses {locked.Trace.Data}. Stop it first."
            : null;
    }

    private static TraceEvidence? FindUnclaimed(StartEvidence evidence) =>
        evidence.TakesOver || evidence.TookOver ? null : evidence.Traces.FirstOrDefault(static found => found.IsOfAnotherFolder);

    private static string? FindOtherNames(StartEvidence evidence) =>
        evidence is { TakesOver: false, NamesDatabase: var (restored, configured) } && restored != configured
            ? $"This data folder was restored without {configured}, which may hold the S3 names of another server. If they belong to this "
                + "one, add --take-over. To practice a restore, leave out the connection strings."
            : null;
}
