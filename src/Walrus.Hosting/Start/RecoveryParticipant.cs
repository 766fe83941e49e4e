using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Start;

/// <summary>What a process knows about itself, in addition to its files.</summary>
/// <param name="Loss">Why it needs a recovery, or null.</param>
internal sealed record ParticipantState(bool IsRunning, string? Loss)
{
    public string? Failure { get; init; }

    /// <inheritdoc cref="HostAnswer.Doubt"/>
    public string? Doubt { get; init; }

    /// <summary>The newest records that it has in memory, the oldest first.</summary>
    public IReadOnlyList<JournalRecord> Tail { get; init; } = [];

    public CommitMark? Mark { get; init; }

    /// <summary>The counts in S3's database, which may name processes that this one has not heard of.</summary>
    public CommitMark? StoredMark { get; init; }

    public byte[]? Founding { get; init; }
}

/// <summary>
/// Answers the calls of <c>walrus cluster recover</c> for a process that runs or waits to start. It describes the copies of the ledger that
/// the process has, and appends them to the database's journal when asked.
/// </summary>
internal sealed class RecoveryParticipant(ServerOptions options, RecoveryBoard board)
{
    // A gateway that has made no commit for this long is taken to be retired.
    private static readonly TimeSpan GatewayMemory = TimeSpan.FromDays(7);

    private readonly string _run = RandomNumberGenerator.GetHexString(16);
    private string? _answered;

    /// <summary>Records on a disk or in memory, which can be read from a position on.</summary>
    private sealed record Source(HeldRecords Held, Func<long, IAsyncEnumerable<ReadOnlyMemory<byte>>> Read)
    {
        /// <summary>The frames with which a pruned copy begins.</summary>
        public IAsyncEnumerable<ReadOnlyMemory<byte>> Beginning { get; init; } = AsyncEnumerable.Empty<ReadOnlyMemory<byte>>();

        public IAsyncEnumerable<JournalRecord> ReadRecords(long from) =>
            Read(from).Select((bytes, index) => new JournalRecord(from + index, bytes));
    }

    /// <summary>Returns whether a call is new, and comes from a holder of the cluster's secret.</summary>
    public bool IsDue(HostCall call) => call.Id != _answered && call.Proof == HostCall.Prove(call.Id, options.ClusterSecret);

    public async Task AnswerAsync(HostCall call, ParticipantState state, CancellationToken cancellationToken)
    {
        List<StoredCopy> copies = options.KeepsSharedJournal ? await FindCopiesAsync(cancellationToken) : [];
        Source[] onDisks = await Task.WhenAll(copies.Select(copy => SourceOfAsync(copy, cancellationToken)));
        Source[] sources = [.. onDisks, .. SourcesOf(state.Tail)];
        string? failure = call.Appender == _run ? await TryAppendAsync(sources, cancellationToken) : state.Failure;
        CommitMark? mark = state.IsRunning ? state.Mark : await FindSavedMarkAsync();
        IReadOnlyList<LedgerTrace> traces = options.KeepsSharedJournal ? await new LedgerTraces(options).ReadAsync(cancellationToken) : [];
        BlockHeader?[] blocks = [.. traces.Select(static trace => trace.Last), .. sources.Select(HeaderOf)];
        BlockHeader? followed = blocks.MaxBy(static block => block?.Height);
        byte[]? founding = state.Founding ?? copies.FirstOrDefault()?.Mark.Founding;
        HostAnswer answer = new(call.Id, _run, options.HostName)
        {
            IsRunning = state.IsRunning,
            Loss = state.Loss,
            Failure = failure,
            Doubt = state.Doubt,
            Nodes = [.. DiskFolders.ListStores(options).Select(static store => Path.GetFileName(store)).Distinct()],
            Members = [.. ListNodes(founding), .. ListGateways(mark).Union(ListGateways(state.StoredMark))],
            UsesJournal = options.KeepsSharedJournal,
            Records = [.. sources.Select(static source => source.Held)],
            Digests = await ListDigestsAsync(sources, call.Positions, cancellationToken),
            Followed = followed is null ? null : BcsFormat.ToBytes(followed),
            Mark = mark?.ToJson(),
            Founding = founding,
            LatestDate = FindLatestDate(traces, mark),
        };
        await board.AnswerAsync(answer, cancellationToken);
        _answered = call.Id;
    }

    private static BlockHeader HeaderOf(Source source) => BcsFormat.FromBytes<BlockHeader>(source.Held.Block);

    private static async Task<Source> SourceOfAsync(StoredCopy copy, CancellationToken cancellationToken)
    {
        KeptJournal kept = await CopiedJournal.ReadAsync(copy, cancellationToken);
        HeldRecords held = new(From: 0, copy.Mark.Position, copy.Mark.Block) { First = kept.First };
        return new Source(held, from => copy.ReadJournalAsync(from)) { Beginning = kept.Beginning };
    }

    private static Source[] SourcesOf(IReadOnlyList<JournalRecord> tail)
    {
        if (tail.Reverse().Select(static record => BlockOutline.Of(record.Bytes)).OfType<BlockOutline>().FirstOrDefault() is not { } last)
            return [];
        HeldRecords held = new(tail[0].Position, tail[^1].Position + 1, BcsFormat.ToBytes(last.Header));
        return [new Source(held, from => tail.Skip((int)(from - held.From)).Select(static record => record.Bytes).ToAsyncEnumerable())];
    }

    private static IEnumerable<string> ListGateways(CommitMark? mark) =>
        from row in mark?.Processes ?? CommitMark.Empty.Processes
        where mark!.FindLastTime() - DateTimeOffset.FromUnixTimeMilliseconds(row.Value.Last.Time) < GatewayMemory
        select row.Key;

    private static async Task<RecordDigest[]> ListDigestsAsync(Source[] sources, long[] positions, CancellationToken cancellationToken)
    {
        List<RecordDigest> digests = [];
        foreach (Source source in sources)
        {
            foreach (long position in positions.Where(source.Held.Has))
                digests.Add(RecordDigest.Of(new JournalRecord(position, await source.Read(position).FirstAsync(cancellationToken))));
        }

        return [.. digests.Distinct()];
    }

    /// <summary>Continues the journal with a source's records, or with its snapshot if the journal ends before that.</summary>
    private static async Task AppendAsync(ILedgerJournal journal, long head, Source source, CancellationToken cancellationToken)
    {
        bool replaces = source.Held.Replace(head);
        if (head > 0 && await journal.FindAsync(replaces ? 0 : head - 1, cancellationToken) is { } shared)
        {
            ReadOnlyMemory<byte> own = await source.Read(shared.Position).FirstAsync(cancellationToken);
            if (!own.Span.SequenceEqual(shared.Bytes.Span))
                throw new InvalidDataException($"The database's entry {shared.Position} differs from this host's.");
        }

        KeptJournal missing = new(source.ReadRecords(head), ILedgerJournal.Whole, source.Beginning);
        if (replaces)
        {
            await RequireSameEpochsAsync(journal, source, cancellationToken);
            IAsyncEnumerable<JournalRecord> genesis = source.ReadRecords(0).Take(head == 0 ? 1 : 0);
            missing = new KeptJournal(genesis.Concat(source.ReadRecords(source.Held.First)), source.Held.First, source.Beginning);
        }

        await missing.AppendToAsync(journal, static _ => { }, cancellationToken);
    }

    /// <summary>The source has dropped the journal's last records, but its hand-overs still name the block that ended each epoch.</summary>
    private static async Task RequireSameEpochsAsync(ILedgerJournal journal, Source source, CancellationToken cancellationToken)
    {
        ulong end = (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header.Height ?? 0;
        BlockHeader? signed = await source.Beginning.Part(BeginningPart.Handovers)
            .Select(static frame => BcsFormat.FromBytes<CommitteeHandover>(frame.Span).Checkpoint.Header)
            .LastOrDefaultAsync(header => header.Height <= end, cancellationToken);
        Block? stored = signed is null ? null : await JournalBlocks.FindAsync(journal, signed.Height, cancellationToken);
        if (stored is not null && stored.Header != signed)
        {
            throw new InvalidDataException(
                $"The database's block {stored.Header.Height} differs from this host's. To give up its history, use an empty database.");
        }
    }

    /// <summary>Returns why the records could not be appended, or null.</summary>
    private async Task<string?> TryAppendAsync(Source[] sources, CancellationToken cancellationToken)
    {
        try
        {
            await using ILedgerJournal journal = new StorageFactory(options).CreateJournal();
            foreach (Source source in sources.OrderBy(static source => source.Held.From))
            {
                long head = await journal.AcquireWriterAsync(cancellationToken);
                if (source.Held.Extend(head))
                    await AppendAsync(journal, head, source, cancellationToken);
            }

            return null;
        }
        catch (Exception ex) when (ex is IOException or StorageException or InvalidDataException or UnauthorizedAccessException)
        {
            return ServerFailure.Explain(ex);
        }
    }

    /// <summary>Leaves out a copy that cannot be read, or that the operator has given up.</summary>
    private async Task<List<StoredCopy>> FindCopiesAsync(CancellationToken cancellationToken) =>
        (await StoredCopy.FindAllAsync(options, static _ => { }, cancellationToken))
        .FindAll(copy => !new DiscardedCopies(options.DataFolder!).Contains(DiscardedCopies.EntryFor(copy.Mark)));

    private IEnumerable<string> ListNodes(byte[]? founding)
    {
        if (options.Data?.Committee is var file && File.Exists(file))
            return File.ReadAllLines(file);
        if (founding is null || options.ClusterSecret is not { } secret)
            return [];
        return SealedFounding.TryOpen(secret, founding)?.Genesis.Nodes.Select(static node => node.Name) ?? [];
    }

    private async Task<CommitMark?> FindSavedMarkAsync() =>
        options.SharesNames ? await CommitGuard.ReadSavedAsync(new StorageFactory(options).CreateMarkBookmark()) : null;

    private DateTimeOffset FindLatestDate(IReadOnlyList<LedgerTrace> traces, CommitMark? mark)
    {
        RestoreDates restores = new(options);
        DateTimeOffset[] dates =
        [
            restores.FindLastHandled() ?? default, .. restores.ListTakeovers(), .. traces.Select(static trace => trace.Time),
            DateTimeOffset.FromUnixTimeMilliseconds(mark?.Generation ?? 0),
        ];
        return dates.Max();
    }
}
