using System.Globalization;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Process;

/// <summary>
/// Compares the configured ledger with the ledger that this process's data belongs to, before anything is opened for writing. With the
/// wrong ledger, the nodes would delete all slivers, and a newly founded network would not know any of the blobs.
/// </summary>
internal sealed class LedgerComparison(ServerOptions options)
{
    private const string KeyPattern = "*.key";

    private readonly Takeover _takeover = new(options);

    /// <summary>
    /// The result of the comparison: the ledger's last block, any data that refers to later blocks, and the time of a restore that this
    /// process has not handled yet.
    /// </summary>
    private sealed record Outcome(BlockHeader? End, List<LedgerTrace> Ahead, DateTimeOffset? NewRestore)
    {
        /// <summary>The data that was last updated before the ledger was restored. Empty if the ledger was never restored.</summary>
        public List<LedgerTrace> FromBeforeRestore { get; init; } = [];
    }

    /// <summary>
    /// Returns whether the process continues with a restored ledger, which is missing blocks that the process had already applied.
    /// </summary>
    /// <exception cref="OptionException">The data belongs to a different ledger. Nothing was changed.</exception>
    /// <exception cref="IOException">The ledger cannot be read.</exception>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        CopyComparison copies = await CopyComparison.ReadAsync(options, cancellationToken);
        Outcome outcome = await CompareAsync(copies, recovers: true, cancellationToken);
        await CheckTakeoverAsync(outcome, cancellationToken);
        _takeover.CheckNames();
        copies.Accept();
        if (outcome.Ahead.Count > 0)
            await ContinueFromAsync(outcome.End, outcome.Ahead, cancellationToken);

        // A restore permits missing blocks only once. If an old copy of the ledger is put back later, it is rejected again.
        if (outcome.NewRestore is { } time && LastRestoreFile is { } file)
            DurableFile.Replace(file, time.ToString("O", CultureInfo.InvariantCulture));
        return outcome.Ahead.Count > 0;
    }

    /// <summary>Checks that this process's stored slivers and signatures belong to the configured ledger. Changes nothing.</summary>
    public Task CheckAsync(CancellationToken cancellationToken) => CompareAsync(copies: null, recovers: false, cancellationToken);

    private async Task<Outcome> CompareAsync(CopyComparison? copies, bool recovers, CancellationToken cancellationToken)
    {
        // Read the data before the ledger, so that the data cannot appear to be ahead of a ledger that is still growing.
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(options).ReadAsync(cancellationToken);
        await using ILedgerJournal? journal = OpenJournal();
        if (recovers && journal is LocalLedgerJournal local && await local.IsHeadLaggingAsync(cancellationToken))
            await RecoverAsync(local, cancellationToken);

        Genesis? genesis = journal is null ? null : await LedgerFounding.FindAsync(journal, cancellationToken);
        DateTimeOffset? restored = LedgerStore.Of(options) is { } store ? await store.FindRestoreAsync(cancellationToken) : null;
        DateTimeOffset? newRestore = restored is { } time && await IsNewRestoreAsync(time, cancellationToken) ? restored : null;
        ulong? refilledFrom = await FindCommitteeHeadAsync(journal, genesis, cancellationToken);
        if (refilledFrom is not null && options.LedgerWasRestored)
            throw new OptionException(
                "--ledger-was-restored: the committee orders this ledger. Start without it, and this process catches up.");
        if (journal is null || genesis is null)
        {
            if (refilledFrom is null)
                RequireNew(traces, copies);
            return new Outcome(End: null, [], NewRestore: null);
        }

        NetworkId network = NetworkId.Of(genesis);
        if (traces.FirstOrDefault(trace => trace.Last is { } last && last.Network != network) is { } foreign)
        {
            throw new OptionException(
                $"The ledger in {Place} belongs to network {network}, but {foreign.Data} belong to network {foreign.Last!.Network}. "
                + "Nothing was changed.");
        }

        if (copies is not null && refilledFrom is null)
            await copies.CheckAsync(journal, restored, isNewRestore: newRestore is not null, cancellationToken);

        List<LedgerTrace> ahead = [];
        ulong first = await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken);
        foreach (LedgerTrace trace in traces)
        {
            if (trace.Last is { } last && last.Height >= first && !(last.Height > refilledFrom)
                && (await JournalBlocks.FindAsync(journal, last.Height, cancellationToken))?.Header != last)
                ahead.Add(trace);
        }

        BlockHeader? end = ahead.Count == 0 ? null : (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header;
        if (ahead.Count > 0 && !options.LedgerWasRestored && newRestore is null)
            throw Refuse(ahead[0], end?.Height ?? 0);
        return new Outcome(end, ahead, newRestore) { FromBeforeRestore = [.. traces.Where(IsFromBeforeRestore)] };

        // A manually restored journal has no restore marker. In that case, slivers that are ahead of the journal count as older than the
        // restore only if the server has a data folder.
        bool IsFromBeforeRestore(LedgerTrace trace) => restored is { } moment
            ? ahead.Contains(trace) || (long)(trace.Last?.TimestampMs ?? 0) < moment.ToUnixTimeMilliseconds()
            : ahead.Contains(trace) && options.DataFolder is not null;
    }

    /// <summary>Rejects slivers that may still belong to the original server, if this server is a restored copy.</summary>
    private async Task CheckTakeoverAsync(Outcome outcome, CancellationToken cancellationToken)
    {
        if (!_takeover.OpensSlivers)
            return;
        List<LedgerTrace> others = outcome.FromBeforeRestore.FindAll(_takeover.IsOfAnotherFolder);

        // A data folder that has used copies of the stores would mistake the originals for its own.
        List<LedgerTrace> suspects = [.. others.Union(outcome.Ahead)];
        if (await _takeover.FindUserAsync(suspects, cancellationToken) is { } user)
            throw new OptionException($"{user}. To practice a restore, leave out its connection strings. Nothing was changed.");
        if (others.Count > 0 && !_takeover.IsAllowed)
            throw new OptionException($"{Takeover.Explain(others[0].Data)} Nothing was changed.");
        if (suspects.Find(static trace => trace.Folder is { } folder && LedgerTraces.IsLocked(folder)) is { } locked)
            throw new OptionException($"A running server uses {locked.Data}. Stop it first. Nothing was changed.");
        if (others.Count > 0)
            _takeover.Remember();
    }

    /// <summary>
    /// Opens the journal for writing, which repairs it after a power failure. Before that repair, readers may miss the last entries, or
    /// even the genesis.
    /// </summary>
    private static async Task RecoverAsync(LocalLedgerJournal journal, CancellationToken cancellationToken)
    {
        try
        {
            await journal.AcquireWriterAsync(cancellationToken);
        }
        catch (JournalLockedException)
        {
            // Another process is the writer, and is in the middle of an append.
        }
    }

    /// <summary>
    /// Returns the journal's height if the committee orders the ledger, in which case other operators can supply later blocks. Otherwise
    /// returns null.
    /// </summary>
    private async Task<ulong?> FindCommitteeHeadAsync(ILedgerJournal? journal, Genesis? genesis, CancellationToken cancellationToken)
    {
        ulong height = 0;
        long head = genesis is null ? 0 : await journal!.GetHeadAsync(cancellationToken);
        for (long position = head - 1; position > 0 && height == 0; position--)
        {
            JournalRecord record = (await journal!.FindAsync(position, cancellationToken))!.Value;
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended last)
                continue;
            height = last.Block.Header.Height;
            if (!last.Seal.IsEmpty)
                return height;
        }

        genesis ??= options.GenesisFile is { } file ? await OptionFiles.ReadGenesisAsync(file, cancellationToken) : null;
        return genesis?.Parameters.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1)) == true ? height : null;
    }

    /// <summary>Returns whether this is the first startup since the <c>walrus restore</c> at the given time.</summary>
    private async Task<bool> IsNewRestoreAsync(DateTimeOffset restored, CancellationToken cancellationToken)
    {
        string? text = File.Exists(LastRestoreFile) ? await File.ReadAllTextAsync(LastRestoreFile, cancellationToken) : null;
        return !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset seen) || seen < restored;
    }

    private string? LastRestoreFile => options.Data?.LastRestore;

    private string Place => options.Journal switch
    {
        StorageKind.Postgres => "the database",
        StorageKind.Azure => "the blob storage",
        StorageKind.Memory => "memory",
        _ => StorageFactory.JournalFolder(options),
    };

    /// <summary>Opens the journal for reading, or returns null if it is known to be empty.</summary>
    private ILedgerJournal? OpenJournal() => options.Journal switch
    {
        StorageKind.Memory => null,
        // Opening the journal would create its folder, and a later `mv` would then move the restored folder inside it.
        StorageKind.Local when !Directory.Exists(StorageFactory.JournalFolder(options)) => null,
        _ => new StorageFactory(options).CreateJournal(),
    };

    private void RequireNew(IReadOnlyList<LedgerTrace> traces, CopyComparison? copies)
    {
        copies?.RequireNone(Place);
        if (traces is [LedgerTrace { Data: string data, Last: var last }, ..])
        {
            string whose = last is null ? "an older network" : $"network {last.Network}, whose ledger had {last.Height} blocks";
            throw new OptionException($"The ledger in {Place} is empty, but {data} belong to {whose}. "
                + "Put its ledger back, or found a new network in another folder. Nothing was changed.");
        }

        if (options.Data is { } folder && FoundsFromOptions && !folder.Founding.IsSet && HasKeys(folder.Keys))
            throw new OptionException($"The ledger in {Place} is empty, but {folder.Keys} has the keys of a network. "
                + "Put its ledger back, or found a new network in another folder. Nothing was changed.");
    }

    private bool FoundsFromOptions => options is { GenesisFile: null, IsCluster: false, Journal: not StorageKind.Memory };

    private static bool HasKeys(string folder) => Directory.Exists(folder) && Directory.EnumerateFiles(folder, KeyPattern).Any();

    private OptionException Refuse(LedgerTrace trace, ulong end)
    {
        ulong last = trace.Last!.Height;
        string what = end < last
            ? $"ends at block {end}, but {trace.Data} followed it to block {last}"
            : $"has a different block {last} from the one that {trace.Data} followed";
        return new OptionException(
            $"The ledger in {Place} {what}. Put the newer ledger back; if there is none, start once with --ledger-was-restored. "
                + "Nothing was changed.");
    }

    /// <summary>Rolls back the bookmarks, checkpoints and snapshots that refer to blocks that the ledger has lost.</summary>
    private async Task ContinueFromAsync(BlockHeader? end, List<LedgerTrace> ahead, CancellationToken cancellationToken)
    {
        options.Data?.GracePending.Set();
        if (options.DataFolder is { } data)
        {
            await using LocalCheckpointStore checkpoints = new(new DataFolder(data).Checkpoints);
            await checkpoints.ForgetFromAsync(end?.Epoch ?? new Epoch(0));
            await using ILedgerJournal journal = OpenJournal()!;
            await new SnapshotFolders(data).RollBackAsync(journal, cancellationToken);
        }

        // Rewind the bookmarks last, so that the next start repeats these steps if this one is interrupted.
        BlockHeader[] toNote = [.. from trace in ahead where trace.Folder is not null || IsHostedElsewhere(trace) select trace.Last!];
        bool isNoted = end is not null && toNote.Length > 0 && new RewoundBookmarks(options).TrySave(toNote, end);
        foreach (LedgerTrace trace in ahead.Where(trace => trace.Bookmark is not null && !(isNoted && IsHostedElsewhere(trace))))
        {
            try
            {
                await trace.Bookmark!.WriteAsync(end is null ? default : BcsFormat.ToBytes(end), cancellationToken);
            }
            catch (Exception refused) when (isNoted && trace.Folder is not null && refused is IOException or UnauthorizedAccessException)
            {
                // The record in the data folder overrides this bookmark, and the health check reports the disk.
            }
        }
    }

    /// <summary>
    /// Returns whether another process hosts the node. That process must find the bookmark unchanged, or it would not detect the restore.
    /// </summary>
    private bool IsHostedElsewhere(LedgerTrace trace) => trace.AzureNode is not null && !_takeover.OpensSlivers;
}
