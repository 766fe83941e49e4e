using Walrus.Core.Files;

namespace Walrus.Ledger.Founding;

/// <summary>
/// A file beside a node's keys that lets it vote although it has no signing record (consensus 7). It is written with a new key, or by
/// <c>walrus operator allow-voting</c>. The node deletes it once it has a record, and backups omit it.
/// </summary>
internal static class VotingPermit
{
    public static string PathOf(string keysFolder, string node) => Path.Combine(keysFolder, $"{node}.may-vote");

    public static void Write(string keysFolder, string node)
    {
        string path = PathOf(keysFolder, node);
        if (!File.Exists(path))
            DurableFile.Create(path, "This node may vote without a signing record, once. Do not back up this file.\n"u8);
    }
}
