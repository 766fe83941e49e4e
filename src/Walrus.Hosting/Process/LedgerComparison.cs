using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Process;

/// <summary>
/// Compares the ledger that the options name with the one that this process's data followed, before anything is opened for writing. By a ledger
/// that is not theirs the slivers of all blobs would be deleted, and a network founded instead would know none of them.
/// </summary>
internal sealed class LedgerComparison(ServerOptions options)
{
    private const string KeyPattern = "*.key";

    /// <summary>Returns whether to continue with a ledger that lacks blocks which the data followed, because the options say that it was restored.</summary>
    /// <exception cref="OptionException">The ledger is not that of the data. Nothing was changed.</exception>
    /// <exception cref="IOException">The ledger cannot be read.</exception>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        // Read the data first: a growing ledger then has at least the blocks that they followed.
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(options).ReadAsync(cancellationToken);
        await using ILedgerJournal? journal = OpenJournal();
        if (journal is null || await LedgerFounding.FindAsync(journal, cancellationToken) is not { } genesis)
        {
            RequireNew(traces);
            return false;
        }

        NetworkId network = NetworkId.Of(genesis);
        foreach (LedgerTrace trace in traces.Where(trace => trace.Last is { } last && last.Network != network))
            throw new OptionException($"The ledger in {Place} is that of network {network}, but {trace.Data} belong to network {trace.Last!.Network}. Nothing was changed.");
        List<LedgerTrace> ahead = [];
        foreach (LedgerTrace trace in traces)
        {
            if (trace.Last is { Height: > 0 } last && (await JournalBlocks.FindAsync(journal, last.Height, cancellationToken))?.Header != last)
                ahead.Add(trace);
        }

        if (ahead.Count == 0)
            return false;
        BlockHeader? end = (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header;
        if (!options.LedgerWasRestored)
            throw Refuse(ahead[0], end?.Height ?? 0);
        await ContinueFromAsync(end, ahead, cancellationToken);
        return true;
    }

    private string Place => options.Journal switch
    {
        StorageKind.Postgres => "the database",
        StorageKind.Azure => "the blob storage",
        StorageKind.Memory => "memory",
        _ => StorageFactory.JournalFolder(options),
    };

    /// <summary>The journal, to be read only; null when there can be nothing in it.</summary>
    private ILedgerJournal? OpenJournal() => options.Journal switch
    {
        StorageKind.Memory => null,
        // Opening a folder creates it, and `mv` would then put the restored one inside it.
        StorageKind.Local when !Directory.Exists(StorageFactory.JournalFolder(options)) => null,
        _ => new StorageFactory(options).CreateJournal(),
    };

    private void RequireNew(IReadOnlyList<LedgerTrace> traces)
    {
        if (traces is [LedgerTrace { Data: string data, Last: var last }, ..])
        {
            string whose = last is null ? "a network that is older" : $"network {last.Network}, whose ledger had {last.Height} blocks";
            throw new OptionException($"The ledger in {Place} is empty, but {data} belong to {whose}. Put its ledger back, or found a new network in another folder. Nothing was changed.");
        }

        if (options.DataFolder is { } folder && FoundsFromOptions && !FoundingNote.Exists(folder) && HasKeys(Path.Combine(folder, "keys")))
            throw new OptionException($"The ledger in {Place} is empty, but {Path.Combine(folder, "keys")} has the keys of a network. Put its ledger back, or found a new network in another folder. Nothing was changed.");
    }

    private bool FoundsFromOptions => options is { GenesisFile: null, IsCluster: false, Journal: not StorageKind.Memory };

    private static bool HasKeys(string folder) => Directory.Exists(folder) && Directory.EnumerateFiles(folder, KeyPattern).Any();

    private OptionException Refuse(LedgerTrace trace, ulong end)
    {
        ulong last = trace.Last!.Height;
        string what = end < last
            ? $"ends at block {end}, but {trace.Data} followed it to block {last}"
            : $"has another block {last} than the one that {trace.Data} followed";
        return new OptionException($"The ledger in {Place} {what}. Put the newer ledger back; if there is none, start once with --ledger-was-restored. Nothing was changed.");
    }

    /// <summary>Takes back what was noted and signed of blocks that the ledger lost.</summary>
    private async Task ContinueFromAsync(BlockHeader? end, List<LedgerTrace> ahead, CancellationToken cancellationToken)
    {
        if (options.DataFolder is { } data)
        {
            await using LocalCheckpointStore checkpoints = new(Path.Combine(data, "checkpoints"));
            await checkpoints.ForgetFromAsync(end?.Epoch ?? new Epoch(0));
            // Snapshots of lost blocks would be taken for newer than those to come.
            string snapshots = Path.Combine(data, "ledger", "snapshots");
            if (Directory.Exists(snapshots))
                Directory.Delete(snapshots, recursive: true);
        }

        // Last, so that a start that is cut short is refused and repeated.
        foreach (ILedgerBookmark bookmark in ahead.Select(static trace => trace.Bookmark).OfType<ILedgerBookmark>())
            await bookmark.WriteAsync(end is null ? default : BcsFormat.ToBytes(end), cancellationToken);
    }
}
