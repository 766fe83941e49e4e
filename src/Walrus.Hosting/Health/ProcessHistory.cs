using Walrus.Grains.History;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Health;

internal static class ProcessHistory
{
    /// <summary>Says where a server keeps its history, and when it was last restored. A ledger in memory has no lasting history.</summary>
    public static HistoryFolder Locate(ServerOptions options)
    {
        if (options.Data is not { } data || options.Journal == StorageKind.Memory)
            return new HistoryFolder();

        // The first start after a restore writes this file.
        FileInfo marker = new(data.LastRestore);
        return data.History with { LastRestore = marker.Exists ? marker.LastWriteTimeUtc : null };
    }
}
