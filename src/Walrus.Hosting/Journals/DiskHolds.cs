using Walrus.Core.Bcs;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Bookmarks;

namespace Walrus.Hosting.Journals;

/// <summary>Reads the bookmarks beside this process's slivers. A disk that cannot be read keeps the one that it had last.</summary>
internal sealed class DiskHolds(ServerOptions options, ProcessParts parts, KnownBookmarks known) : IJournalHolds
{
    public async ValueTask<IReadOnlyList<JournalHold>> ListAsync(CancellationToken cancellationToken)
    {
        foreach ((string store, ILedgerBookmark bookmark) in ListBookmarks())
        {
            if (await ReadAsync(bookmark, cancellationToken) is { IsEmpty: false } place)
                known.NoteDisk(store, BcsFormat.FromBytes<BlockHeader>(place.Span).Height);
        }

        return known.ListDisks();
    }

    private IEnumerable<(string Store, ILedgerBookmark Bookmark)> ListBookmarks() => parts.Disks is { } disks
        ? from disk in disks.All.ToArray()
          where disk is { Absence: null, Failure: null, Monitor.IsHung: false }
          from hosted in parts.Nodes
          let store = DiskFolders.Store(disk.Folder, hosted.Node.Name)
          select (store, (ILedgerBookmark)new LocalLedgerBookmark(store))
        : parts.Nodes.Select(hosted => (hosted.Node.Name, new StorageFactory(options).CreateBookmark(hosted.Node.Name)));

    private async Task<ReadOnlyMemory<byte>?> ReadAsync(ILedgerBookmark bookmark, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(() => bookmark.ReadAsync(cancellationToken).AsTask(), cancellationToken)
                .WaitAsync(options.Hardware.HangTimeout, cancellationToken);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or TimeoutException)
        {
            // The disk's own check reports the fault.
            return null;
        }
    }
}
