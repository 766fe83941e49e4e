using Walrus.Core.Files;

namespace Walrus.Ledger.Founding;

/// <summary>
/// Manages the marker file that lets a node vote in consensus without a record of its earlier signatures (consensus 7). The file is written
/// next to the node's keys when a key is created, or by <c>walrus operator allow-voting</c>. The node deletes the file once it has a
/// signing record, and backups omit the file.
/// </summary>
internal static class VotingPermit
{
    private static ReadOnlySpan<byte> FirstStart => "This node's key is new, so it may vote at its first start.\n"u8;

    public static string PathOf(string keysFolder, string node) => Path.Combine(keysFolder, $"{node}.may-vote");

    /// <summary>
    /// Writes the permit for a newly created key. This permit is valid only if the node has never run, because copies of the key folder
    /// also contain it.
    /// </summary>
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
