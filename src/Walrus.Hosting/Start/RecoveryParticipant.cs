using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Pruning;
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
        /// <summary>The recovery copy that has the records, or null if they are in memory.</summary>
        public StoredCopy? Copy { get; init; }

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
        HeldRecords held = new(From: 0, copy.Mark.Position, copy.Mark.Block) { First = await copy.GetFirstAsync(cancellationToken) };
        return new Source(held, from => copy.ReadJournalAsync(from)) { Copy = copy };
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

    private static async Task AppendAsync(ILedgerJournal journal, long head, Source source, CancellationToken cancellationToken)
    {
        if (head > 0 && await journal.FindAsync(head - 1, cancellationToken) is { } last)
        {
            ReadOnlyMemory<byte> own = await source.Read(last.Position).FirstAsync(cancellationToken);
            if (!own.Span.SequenceEqual(last.Bytes.Span))
                throw new InvalidDataException($"The database's entry {last.Position} differs from this host's.");
        }

        KeptJournal missing = new(source.ReadRecords(head), ILedgerJournal.Whole, AsyncEnumerable.Empty<ReadOnlyMemory<byte>>());
        await missing.AppendToAsync(journal, static _ => { }, cancellationToken);
    }

    /// <summary>Continues a journal that ends before a pruned copy begins. Its own records go, as they have on the hosts.</summary>
    private static async Task ReplaceAsync(ILedgerJournal journal, long head, StoredCopy copy, CancellationToken cancellationToken)
    {
        await using ILedgerJournal own = copy.OpenJournal();
        if (await JournalBlocks.FindLastAsync(journal, cancellationToken) is { Header: var last }
            && !await DroppedBlocks.MayIncludeAsync(own, last, cancellationToken))
        {
            throw new InvalidDataException(
                $"The database's block {last.Height} is not of this host's ledger. To give up its history, use an empty database.");
        }

        KeptJournal kept = await CopiedJournal.ReadAsync(copy, cancellationToken);
        await (kept with { Records = kept.Records.Skip(head == 0 ? 0 : 1) }).AppendToAsync(journal, static _ => { }, cancellationToken);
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
                if (source.Held.Replace(head))
                    await ReplaceAsync(journal, head, source.Copy!, cancellationToken);
                else if (source.Held.Extend(head))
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
