using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Support.Ledgers;

/// <summary>A network of four nodes that are not running, for tests that need only the ledger.</summary>
internal static class SmallNetwork
{
    /// <summary>Creates the genesis, with accounts and nodes derived from the specified keys.</summary>
    public static Genesis Found(KeyRing keys) => NetworkFounder.Found(
        new NetworkPlan
        {
            Shards = 10,
            Epoch = TimeSpan.FromHours(1),
            NodeUrls = [.. Enumerable.Range(0, 4).Select(static index => new Uri($"http://node-{index}.test"))],
            Capacity = 1L << 40,
            Development = true,
        },
        keys);
}
