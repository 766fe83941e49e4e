using Walrus.Client.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Support.Ledgers;

/// <summary>A network of four nodes that nobody hosts, for tests of the ledger alone.</summary>
internal static class SmallNetwork
{
    /// <summary>Its genesis, with the accounts and nodes of these keys.</summary>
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
