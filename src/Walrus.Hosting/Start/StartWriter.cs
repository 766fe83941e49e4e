using System.Globalization;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Start;

/// <summary>Makes the changes of a <see cref="StartPlan"/>.</summary>
internal sealed class StartWriter(ServerOptions options, StartEvidence evidence, CancellationToken cancellationToken)
{
    public async Task ApplyAsync(StartPlan plan)
    {
        foreach (StartChange change in plan.Changes.Order())
        {
            // Only the bookmarks are outside the data folder.
            if (change == StartChange.RewindBookmarks)
                await RewindBookmarksAsync();
            else if (options.Data is { } data)
                await ApplyAsync(change, plan, data);
        }
    }

    private async Task ApplyAsync(StartChange change, StartPlan plan, DataFolder data)
    {
        switch (change)
        {
            case StartChange.RememberTakeover:
                data.TookOver.Set();
                break;
            case StartChange.AcceptNamesDatabase:
                File.Delete(data.RestoredNames);
                break;
            case StartChange.DiscardCopies:
                new DiscardedCopies(data.Root).Add(plan.Discards);
                break;
            case StartChange.NoteGrace:
                data.GracePending.Set();
                break;
            case StartChange.ForgetLostBlocks:
                await ForgetLostBlocksAsync(data);
                break;
            case StartChange.RememberRestore:
                DurableFile.Replace(data.LastRestore, plan.LastRestore!.Value.ToString("O", CultureInfo.InvariantCulture));
                break;
            case StartChange.PauseMoves:
                data.DisksReplaced.Set();
                break;
        }
    }

    /// <summary>Removes the checkpoints and snapshots that refer to blocks that the ledger has lost.</summary>
    private async Task ForgetLostBlocksAsync(DataFolder data)
    {
        await using ILedgerJournal journal = new StorageFactory(options).CreateJournal();
        await new SnapshotFolders(data.Root).RollBackAsync(journal, cancellationToken);

        // The checkpoints go last, because they may be the only sign of the lost blocks.
        await using LocalCheckpointStore checkpoints = new(data.Checkpoints);
        await checkpoints.ForgetFromAsync(evidence.End?.Epoch ?? new Epoch(0));
    }

    private async Task RewindBookmarksAsync()
    {
        BlockHeader? end = evidence.End;
        LedgerTrace[] ahead = [.. evidence.Ahead.Select(static found => found.Trace)];
        BlockHeader[] toNote = [.. from trace in ahead where trace.Folder is not null || IsHostedElsewhere(trace) select trace.Last!];
        bool isNoted = end is not null && toNote.Length > 0 && new RewoundBookmarks(options).TrySave(toNote, end);
        foreach (LedgerTrace trace in ahead.Where(trace => trace.Bookmark is not null && !(isNoted && IsHostedElsewhere(trace))))
        {
            try
            {
                await trace.Bookmark!.WriteAsync(end is null ? default : BcsFormat.ToBytes(end), cancellationToken);
            }
            catch (Exception ex) when (isNoted && trace.Folder is not null && ex is IOException or UnauthorizedAccessException)
            {
                // The record in the data folder overrides this bookmark, and the health check reports the disk.
            }
        }
    }

    /// <summary>
    /// Returns whether another process hosts the node. That process must find the bookmark unchanged, or it would not detect the restore.
    /// </summary>
    private bool IsHostedElsewhere(LedgerTrace trace) => trace.AzureNode is not null && !evidence.OpensSlivers;
}
