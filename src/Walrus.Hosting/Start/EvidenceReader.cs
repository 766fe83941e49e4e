using Walrus.Core.Bcs;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Catalog;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Start;

/// <summary>Reads the <see cref="StartEvidence"/> from the options, the data folder, the disks and the ledger. Writes nothing.</summary>
internal sealed class EvidenceReader(ServerOptions options, TimeProvider time, CancellationToken cancellationToken)
{
    private readonly Takeover _takeover = new(options);
    private readonly RestoreDates _restores = new(options);

    private string Place => options.Journal switch
    {
        StorageKind.Postgres => "the database",
        StorageKind.Azure => "the blob storage",
        StorageKind.Memory => "memory",
        _ => StorageFactory.JournalFolder(options),
    };

    private string RecoveryCommand => $"walrus restore --from-disks --data {Quote(options.DataFolder ?? "")}"
        + (options.Disks is { } disks ? $" --disks {Quote(string.Join(',', disks))}" : "");

    /// <summary>Reads only the options and the markers.</summary>
    public StartEvidence ReadMarkers() => new(Place, RecoveryCommand, time.GetUtcNow())
    {
        LedgerWasRestored = options.LedgerWasRestored,
        TakesOver = options.TakesOver,
        DisksWereReplaced = options is { DisksWereReplaced: true, Disks: not null },
        IsCluster = options.IsCluster,
        HasSharedJournal = options.KeepsSharedJournal,
        Follows = options.Ledger is not null,
        OpensSlivers = _takeover.OpensSlivers,
        LastRestore = _restores.FindLastHandled(),
        IsGracePending = options.Data is { GracePending.IsSet: true },
        TookOver = options.Data is { TookOver.IsSet: true },
    };

    /// <summary>Also compares the slivers and signatures with the ledger. A server may be running meanwhile.</summary>
    /// <exception cref="OptionException">A restore has not finished, or a record in the data folder is damaged.</exception>
    /// <exception cref="IOException">The ledger cannot be read.</exception>
    public Task<StartEvidence> ReadLedgerAsync() => CompareAsync(copies: []);

    /// <summary>Reads everything, including the recovery copies and who else uses the slivers.</summary>
    /// <inheritdoc cref="ReadLedgerAsync" path="/exception"/>
    public async Task<StartEvidence> ReadAllAsync()
    {
        // An unreadable copy is skipped. The server compares it with the ledger before it writes to it.
        List<StoredCopy> copies = options.Ledger is null ? await StoredCopy.FindAllAsync(options, static _ => { }, cancellationToken) : [];
        StartEvidence evidence = await CompareAsync(copies);
        List<TraceEvidence> traces = [];
        foreach (TraceEvidence trace in evidence.Traces)
            traces.Add(evidence.OpensSlivers ? await FindOwnerAsync(trace) : trace);
        evidence = evidence with { Traces = traces, Takeovers = ListTakeovers(), NamesDatabase = _takeover.FindNamesDatabase() };
        return evidence.Copies.Any(static copy => copy.Names is not null) ? await AddNamesAsync(evidence, options.Data!.S3) : evidence;
    }

    private static string Quote(string path) => path.Contains(' ') ? $"\"{path}\"" : path;

    private async Task<StartEvidence> CompareAsync(List<StoredCopy> copies)
    {
        // Read the data before the ledger, so that the data cannot appear to be ahead of a ledger that is still growing.
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(options).ReadAsync(cancellationToken);
        await using ILedgerJournal? journal = new StorageFactory(options).FindJournal();
        Genesis? genesis = journal is null ? null : await LedgerFounding.FindAsync(journal, cancellationToken);
        RestoreNote? restore = LedgerStore.Of(options) is { } store ? await store.FindRestoreAsync(cancellationToken) : null;
        ulong? committeeHead = await FindCommitteeHeadAsync(journal, genesis);
        StartEvidence evidence = ReadMarkers() with { CommitteeOrders = committeeHead is not null };
        if (journal is null || genesis is null)
        {
            return evidence with
            {
                Traces = [.. traces.Select(static trace => new TraceEvidence(trace))],
                Copies = copies.ConvertAll(Describe),
                KeysOfNetwork = FindKeysOfNetwork(),
            };
        }

        List<CopyEvidence> compared = [];
        foreach (StoredCopy copy in copies)
            compared.Add(Describe(copy) with { IsAhead = !await copy.Mark.IsPartOfAsync(journal, cancellationToken) });
        evidence = evidence with
        {
            Network = NetworkId.Of(genesis),
            Restored = restore?.Time,
            AwaitsBlobs = restore?.Refill is { IsFinished: false },
            Copies = compared,
            Traces = await CompareAsync(traces, journal, committeeHead, restore?.Time),
        };
        return evidence.Ahead.Any()
            ? evidence with { End = (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header }
            : evidence;
    }

    private async Task<List<TraceEvidence>> CompareAsync(
        IReadOnlyList<LedgerTrace> traces, ILedgerJournal journal, ulong? committeeHead, DateTimeOffset? restored)
    {
        List<TraceEvidence> compared = [];
        foreach (LedgerTrace trace in traces)
        {
            bool isAhead = trace.Last is { } last && !(last.Height > committeeHead)
                && !await JournalBlocks.HasAsync(journal, last, cancellationToken);

            // A journal that was put back by hand has no time of its restore. Slivers that are ahead of it then count as older than the
            // restore only if the server has a data folder.
            bool predates = restored is null ? isAhead && options.Data is not null : isAhead || trace.Time < restored;
            compared.Add(new TraceEvidence(trace) { IsAhead = isAhead, PredatesRestore = predates });
        }

        return compared;
    }

    private async Task<TraceEvidence> FindOwnerAsync(TraceEvidence found)
    {
        found = found with { IsOfAnotherFolder = found.PredatesRestore && _takeover.IsOfAnotherFolder(found.Trace) };

        // Also check slivers that are ahead. A data folder that has used copies of the stores would mistake the originals for its own.
        if (found is { IsOfAnotherFolder: false, IsAhead: false })
            return found;
        return found with
        {
            RemoteUser = await _takeover.FindUserAsync([found.Trace], cancellationToken),
            IsLocked = found.Trace.Folder is { } folder && LedgerTraces.IsLocked(folder),
        };
    }

    /// <summary>Returns the journal's height if the committee orders the ledger. Otherwise returns null.</summary>
    private async Task<ulong?> FindCommitteeHeadAsync(ILedgerJournal? journal, Genesis? genesis)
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

    private CopyEvidence Describe(StoredCopy copy)
    {
        string entry = DiscardedCopies.EntryFor(copy.Mark);
        CopiedNames? names = options.Roles.HasFlag(ServerRoles.S3) && !options.IsCluster ? copy.Mark.Names : null;
        return new CopyEvidence(copy.Describe(), copy.Mark.Time, entry)
        {
            Run = copy.Mark.Stamp.Run,
            IsDiscarded = IsDiscarded(entry),
            Names = names is null || IsDiscarded(DiscardedCopies.EntryFor(names)) ? null : names,
        };
    }

    /// <summary>Reads the database after the copies, so that they cannot appear to be ahead of one that is in use.</summary>
    private async Task<StartEvidence> AddNamesAsync(StartEvidence evidence, string folder)
    {
        SnapshotState? state = S3Parts.PostgresOf(options) is null ? await CatalogVersion.FindStateAsync(folder) : null;
        return evidence with
        {
            Names = state is null ? null : CatalogVersion.Of(state),
            AreNamesRestored = state is { IsRestored: true },
            AreNamesDue = state is null && new RecoveredNames(folder).Exists,
        };
    }

    private bool IsDiscarded(string entry) => new DiscardedCopies(options.DataFolder!).Contains(entry);

    private DateTimeOffset[] ListTakeovers() => options.Ledger is not null
        ? []
        : [.. _restores.ListTakeovers().Where(takeover => !IsDiscarded(DiscardedCopies.EntryFor(takeover)))];

    private string? FindKeysOfNetwork() =>
        options is { GenesisFile: null, IsCluster: false, Journal: not StorageKind.Memory, Data: { Founding.IsSet: false, Keys: var keys } }
        && Directory.Exists(keys) && Directory.EnumerateFiles(keys, "*.key").Any() ? keys : null;
}
