using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Replication.Pruning;

namespace Walrus.Hosting.Journals;

/// <summary>
/// Holds the journal while the data folder has no room for a pruning, which first needs a second copy of the state and then a new
/// beginning. A trial that filled the disk would stop the server, and would do so again after each start.
/// </summary>
internal sealed class RoomHold(DataFolder data, IDiskHardware hardware) : IJournalHolds
{
    public ValueTask<IReadOnlyList<JournalHold>> ListAsync(CancellationToken cancellationToken)
    {
        // A store that is being loaded takes up to twice its size until its files are merged.
        long needed = 2 * Measure(data.State) + Measure(data.EpochSnapshots);
        JournalHold hold = new("free space in the data folder", Height: 0) { NeedsOperator = true };
        return new(hardware.Measure(data.Root).Free < needed ? [hold] : []);
    }

    private static long Measure(string folder) => Directory.Exists(folder)
        ? new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Exists ? file.Length : 0)
        : 0;
}
