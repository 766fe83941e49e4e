using Walrus.Hosting.Backups;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Lists the items that the operator has discarded by restoring an older ledger. An item is either a recovery copy, or a record that the
/// data folder was rebuilt from the disks. The list is kept in the data folder, because the disks may be read-only. The server moves a
/// discarded copy aside once the copy's disk is writable.
/// </summary>
internal sealed class DiscardedCopies(string data)
{
    private readonly string _file = Path.Combine(data, "discarded-copies");

    private string[] Entries => File.Exists(_file) ? File.ReadAllLines(_file) : [];

    public static string EntryFor(CopyMark mark) => $"copy {mark.Position} {Convert.ToHexStringLower(mark.Head.ComputeHash().ToArray())}";

    public static string EntryFor(DateTimeOffset takeover) => $"takeover {takeover.UtcTicks}";

    public bool Contains(string entry) => Entries.Contains(entry);

    public void Add(IReadOnlyCollection<string> entries)
    {
        if (entries.Count > 0)
            LocalLedgerStore.Replace(_file, string.Concat(Entries.Union(entries).Select(static entry => $"{entry}\n")));
    }
}
