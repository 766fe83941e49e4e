using Walrus.Core.Files;
using Walrus.Hosting.Files;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Lists the recovery copies that the operator discarded by restoring an older ledger or older names. The list is kept in the data
/// folder, because the sliver disks may be read-only. The server moves a discarded copy aside once its disk is writable.
/// </summary>
internal sealed class DiscardedCopies(string data)
{
    private readonly string _file = new DataFolder(data).DiscardedCopies;

    private string[] Entries => File.Exists(_file) ? File.ReadAllLines(_file) : [];

    public static string EntryFor(CopyMark mark) => $"copy {mark.Position} {Convert.ToHexStringLower(mark.Head.ComputeHash().ToArray())}";

    /// <summary>Returns the entry for a copy whose names are newer than the database that the operator has chosen.</summary>
    public static string EntryFor(CopiedNames names) => $"names {names.End.Log} {names.End.Length}";

    /// <summary>
    /// Returns the list entry for a takeover. A takeover is a restore from the disks, after which the previous ledger may no longer start.
    /// </summary>
    public static string EntryFor(DateTimeOffset takeover) => $"takeover {takeover.UtcTicks}";

    public bool Contains(string entry) => Entries.Contains(entry);

    public void Add(IReadOnlyCollection<string> entries)
    {
        if (entries.Count > 0)
            DurableFile.Replace(_file, string.Concat(Entries.Union(entries).Select(static entry => $"{entry}\n")));
    }
}
