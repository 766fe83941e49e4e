using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Explorer;

/// <summary>A statistic's value at a past block and its current value.</summary>
/// <param name="Name">The name of the statistic.</param>
/// <param name="Then">The value at the past block.</param>
/// <param name="Now">The current value.</param>
internal sealed record PastFigure(string Name, string Then, string Now)
{
    /// <summary>Compares the network's past and current statistics.</summary>
    public static IReadOnlyList<PastFigure> Compare(LedgerFacts then, LedgerFacts now)
    {
        ArgumentNullException.ThrowIfNull(then);
        ArgumentNullException.ThrowIfNull(now);
        return
        [
            Of("Epoch", static ledger => Words.Number(ledger.Status.Epoch.Value)),
            Of("Nodes in the committee", static ledger => Words.Number(ledger.Current.Members.Count)),
            Of("Blobs", static ledger => Words.Number(ledger.Blobs)),
            Of("Used capacity", static ledger => Words.Bytes(ledger.Buckets[0].UsedCapacity)),
            Of("Total capacity", static ledger => Words.Bytes(ledger.Capacity)),
            Of("Epoch revenue", static ledger => Words.Wal(ledger.Buckets[0].Rewards)),
            Of("Stake", static ledger => Words.Wal(ledger.Nodes.Values.Aggregate(0UL, static (sum, node) => sum + node.Stake))),
            Of("Supply", static ledger => Words.Wal(ledger.Supply)),
            Of("Burned", static ledger => Words.Wal(ledger.Burned)),
            Of("Storage, per MiB per epoch", static ledger => Words.Price(ledger.Prices.Storage)),
            Of("Write, per MiB", static ledger => Words.Price(ledger.Prices.Write)),
        ];

        PastFigure Of(string name, Func<LedgerFacts, string> value) => new(name, value(then), value(now));
    }
}
