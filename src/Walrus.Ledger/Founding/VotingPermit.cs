using Walrus.Core.Files;

namespace Walrus.Ledger.Founding;

/// <summary>
/// A file beside a node's keys that lets it vote although it has no signing record (consensus 7). It is written with a new key, or by
/// <c>walrus operator allow-voting</c>. The node deletes it once it has a record, and backups omit it.
/// </summary>
internal static class VotingPermit
{
    private static ReadOnlySpan<byte> FirstStart => "This node's key is new, so it may vote at its first start.\n"u8;

    public static string PathOf(string keysFolder, string node) => Path.Combine(keysFolder, $"{node}.may-vote");

    /// <summary>Writes the permit for a new key. Copies of the folder include it, so it is valid only if the node has never run.</summary>
    public static void WriteForNewKey(string keysFolder, string node) => Replace(PathOf(keysFolder, node), FirstStart);

    public static void Write(string keysFolder, string node) =>
        Replace(PathOf(keysFolder, node), "This node may vote without a signing record, once. Do not back up this file.\n"u8);

    public static bool IsForNewKey(string path) => FirstStart.SequenceEqual(File.ReadAllBytes(path));

    private static void Replace(string path, ReadOnlySpan<byte> text)
    {
        if (File.Exists(path))
            File.Delete(path);
        DurableFile.Create(path, text);
    }
}
