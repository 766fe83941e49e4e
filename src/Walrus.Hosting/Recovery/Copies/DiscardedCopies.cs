using Walrus.Hosting.Backups;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Lists the recovery copies and takeover files that the operator has discarded by going back to an older ledger. A takeover file records
/// that its disk was used to rebuild another data folder. A copy's disk may be read-only, so the list is stored in the data folder. The
/// server moves a discarded copy aside once the copy's disk is writable.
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
