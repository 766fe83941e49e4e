using Walrus.Core.Bcs;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Founding;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Stores;

/// <summary>Finds out which ledger a process's data belongs to, without changing anything.</summary>
internal sealed class LedgerTraces(ServerOptions options)
{
    private const string SegmentPattern = "*.slivers", LockFile = "lock";
    private const int SegmentHeaderLength = 64;

    /// <summary>Returns a trace for each piece of data that belongs to a ledger or shows that a ledger existed.</summary>
    public async Task<IReadOnlyList<LedgerTrace>> ReadAsync(CancellationToken cancellationToken)
    {
        List<LedgerTrace> traces = options.Slivers == StorageKind.Azure
            ? await OfAzureAsync(cancellationToken)
            : await OfFoldersAsync(cancellationToken);
        if (await OfCheckpointsAsync(cancellationToken) is { } signed)
            traces.Add(signed);
        ILedgerBookmark note = new StorageFactory(options).CreateSignedBookmark();
        if (await TraceAsync($"the signatures in {options.DataFolder}", note, static () => false, cancellationToken) is { } own)
            traces.Add(own);
        ILedgerBookmark followed = new StorageFactory(options).CreateFollowedBookmark();
        if (await TraceAsync($"the files in {options.DataFolder}", followed, static () => false, cancellationToken) is { } state)
            traces.Add(state);
        return traces;
    }

    /// <summary>Whether a running node holds one of the sliver folders.</summary>
    public bool IsAnySliverFolderLocked() => DiskFolders.ListStores(options).Any(IsLocked);

    /// <summary>Whether a running node holds this sliver folder.</summary>
    public static bool IsLocked(string folder)
    {
        try
        {
            if (File.Exists(Path.Combine(folder, LockFile)))
                new LocalDevice(folder).Lock(LockFile).Dispose();
            return false;
        }
        catch (DeviceLockedException)
        {
            return true;
        }
        catch (IOException)
        {
            // A failed or read-only disk has no writer, and must not prevent a backup.
            return false;
        }
    }

    private async Task<List<LedgerTrace>> OfFoldersAsync(CancellationToken cancellationToken)
    {
        List<LedgerTrace> traces = [];
        if (options.Slivers != StorageKind.Local)
            return traces;
        RewoundBookmarks rewound = new(options);
        foreach (string store in DiskFolders.ListStores(options))
        {
            try
            {
                LocalLedgerBookmark bookmark = new(store);
                if (await TraceAsync($"the slivers in {store}", bookmark, () => HoldsAnything(store), cancellationToken) is { } trace)
                    traces.Add(trace with { Folder = store, Last = trace.Last is { } last ? rewound.Correct(last) : null });
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                // One node's disk is unreadable. That node will not open either, which ServerProcess reports.
            }
        }

        return traces;
    }

    /// <summary>Reads the bookmarks of this process's nodes from Azure. The container may also hold the data of other nodes.</summary>
    private async Task<List<LedgerTrace>> OfAzureAsync(CancellationToken cancellationToken)
    {
        List<LedgerTrace> traces = [];
        RewoundBookmarks rewound = new(options);
        IEnumerable<string> nodes = options.HostsOneNode
            ? [options.NodeName ?? NetworkFounder.NodeName(options.NodeIndex!.Value)]
            : Enumerable.Range(0, options.Nodes ?? ServerOptions.DefaultNodes).Select(NetworkFounder.NodeName);
        foreach (string node in nodes.Where(HasAccount))
        {
            ILedgerBookmark bookmark = new StorageFactory(options).CreateBookmark(node);
            string data = $"the slivers of {node} in the blob storage";
            if (await TraceAsync(data, bookmark, static () => false, cancellationToken) is { } trace)
                traces.Add(trace with { AzureNode = node, Last = trace.Last is { } last ? rewound.Correct(last) : null });
        }

        return traces;
    }

    /// <summary>
    /// Returns whether this process should check a node's storage account. A dedicated account is checked only by the node's own host.
    /// </summary>
    private bool HasAccount(string node) => options.AzureSettings.FindAccount(node) is null
        ? options.AzureConnection is not null
        : options.Roles.HasFlag(ServerRoles.Node) && (options.HostsOneNode || options.ClusterSecret is null);

    private async Task<LedgerTrace?> OfCheckpointsAsync(CancellationToken cancellationToken)
    {
        string? folder = options.Data?.Checkpoints;
        if (!Directory.Exists(folder))
            return null;
        await using LocalCheckpointStore checkpoints = new(folder);
        return await checkpoints.FindNewestAsync(cancellationToken) is { } newest
            ? new LedgerTrace($"the checkpoints in {folder}", BcsFormat.FromBytes<Checkpoint>(newest).Header)
            : null;
    }

    private static async Task<LedgerTrace?> TraceAsync(
        string data, ILedgerBookmark bookmark, Func<bool> holdsAnything, CancellationToken cancellationToken)
    {
        if (await bookmark.ReadAsync(cancellationToken) is not { } place)
            return holdsAnything() ? new LedgerTrace(data, null, bookmark) : null;
        // An empty bookmark was left by an in-memory ledger, which no longer exists.
        return place.IsEmpty ? null : new LedgerTrace(data, BcsFormat.FromBytes<BlockHeader>(place.Span), bookmark);
    }

    private static bool HoldsAnything(string store) =>
        Directory.EnumerateFiles(store, SegmentPattern).Any(static file => new FileInfo(file).Length > SegmentHeaderLength);
}

/// <summary>Evidence of the ledger to which some of this process's data belongs.</summary>
/// <param name="Data">A description of the data for use within a sentence, such as "the slivers in …".</param>
/// <param name="Last">
/// The last block that is known to have been applied to the data, or null if the release that wrote the data did not record it.
/// </param>
/// <param name="Bookmark">The bookmark that records that block, or null if it comes from a signed checkpoint.</param>
internal sealed record LedgerTrace(string Data, BlockHeader? Last, ILedgerBookmark? Bookmark = null)
{
    /// <summary>The time of the last block, or the earliest time if that is unknown.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds((long)(Last?.TimestampMs ?? 0));

    /// <summary>The store's folder, for slivers on a disk.</summary>
    public string? Folder { get; init; }

    /// <summary>The node's name, for slivers in Azure.</summary>
    public string? AzureNode { get; init; }
}
