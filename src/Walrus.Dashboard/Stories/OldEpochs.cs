using Walrus.Dashboard.Watching;
using Walrus.Ledger.Events;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Replication.History;

namespace Walrus.Dashboard.Stories;

/// <summary>Adds to the dashboard's recent history what is needed to tell the story of an older epoch.</summary>
internal static class OldEpochs
{
    // A story also looks at the epochs around it, to say why a node left and when it lost its shards.
    private const uint Reach = 3;

    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public static async Task<EpochHistory> ReadAsync(EpochArchive archive, uint epoch, CancellationToken cancellationToken)
    {
        HistoryWriter writer = new();
        for (uint number = epoch - Math.Min(epoch, Reach); number <= epoch + Reach; number++)
        {
            if (await archive.FindEndAsync(number, cancellationToken) is not { } end)
                continue;
            foreach (LedgerEvent item in end.Rounds.Concat(end.Events))
                writer.Take(item, Views.Words.At(end.TimestampMs));
        }

        return writer.ToHistory(isWhole: false);
    }

    public static EpochHistory Including(this EpochHistory recent, EpochHistory old) => recent with
    {
        Epochs = [.. recent.Epochs.UnionBy(old.Epochs, static epoch => epoch.Number).OrderByDescending(static epoch => epoch.Number)],
        Challenges = [.. recent.Challenges.UnionBy(old.Challenges, static story => story.Epoch)],
    };
}
