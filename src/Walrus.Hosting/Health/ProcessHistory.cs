using Walrus.Grains.History;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Health;

internal static class ProcessHistory
{
    /// <summary>Says where a server keeps its history, and when it was last restored. A ledger in memory has no lasting history.</summary>
    public static HistoryFolder Locate(ServerOptions options, TimeProvider time)
    {
        if (options.DataFolder is null || options.Journal == StorageKind.Memory)
            return new HistoryFolder();

        // The first start after a restore writes this file.
        FileInfo marker = new(new LedgerComparison(options).LastRestoreFile!);
        DateTimeOffset? restored = options.LedgerWasRestored ? time.GetUtcNow() : marker.Exists ? marker.LastWriteTimeUtc : null;
        return new HistoryFolder(options.DataFolder, restored);
    }
}
