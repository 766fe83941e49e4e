using System.Diagnostics;
using Walrus.Client.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster;

/// <summary>Checks that startup reads only the end of the journal, and that fetching an old block reads only that block.</summary>
[Suite(Suite.Scale)]
[Needs(Tool.Postgres, Tool.Azurite)]
public sealed class LongHistoryTests(PostgresServer postgres)
{
    private const long Blocks = 200_000;

    // This is less than half of the journal's size, because even an empty block takes more than 200 bytes.
    private const long HalfOfJournal = Blocks * 100;

    [Theory]
    [InlineData(SharedJournal.Postgres)]
    [InlineData(SharedJournal.Azure)]
    public async Task Startup_and_block_lookups_do_not_read_the_whole_journal(SharedJournal kind)
    {
        await using AzuriteServer azurite = new();
        await using OldNetwork network = await OldNetwork.CreateAsync(kind, Blocks, postgres, azurite);
        // Disable the scrub, which would slowly read the whole journal.
        await network.StartAsync("--scrub-rate", "0");
        LedgerClient ledger = new(network.Gateway);
        for (ulong height = 1; height < Blocks; height += Blocks / 5)
            Assert.Equal(height, (await ledger.GetBlockAsync(height)).Header.Height);
        Assert.InRange(network.Link.Received, 1, HalfOfJournal);
    }
}

/// <summary>The long version of the test, which uses three million blocks and reports the latencies that users see.</summary>
[Suite(Suite.Scale)]
[Needs(Tool.Postgres, Tool.Redis)]
public sealed class LongHistoryCampaign(PostgresServer postgres, RedisServer redis)
{
    private const long Blocks = 3_000_000;
    private const int Looks = 20;

    [Theory]
    [InlineData(SharedJournal.Postgres, null)]
    [InlineData(SharedJournal.Postgres, 1 << 20)]
    [InlineData(SharedJournal.Azure, null)]
    public async Task Three_million_blocks_do_not_delay_startup(SharedJournal kind, int? bytesPerSecond)
    {
        await using AzuriteServer azurite = new();
        await using OldNetwork network = await OldNetwork.CreateAsync(kind, Blocks, postgres, azurite);
        network.Link.BytesPerSecond = bytesPerSecond;
        string place = bytesPerSecond is null ? $"{kind}" : $"{kind} behind a slow link";
        Timing.Report($"start on {place}", await network.StartAsync(), TimeSpan.FromSeconds(15));
        Timing.Report($"an old block on {place}", await LookAsync(new LedgerClient(network.Gateway)), TimeSpan.FromMilliseconds(50));
        await network.KillAsync();
        Timing.Report($"start after a kill on {place}", await network.StartAsync(), TimeSpan.FromSeconds(15));
        await new WalrusTestClient(network.Gateway).StoreAsync(new byte[1000], epochs: 5);
    }

    [Fact]
    public async Task Three_million_blocks_do_not_delay_orderer_failover()
    {
        await using ServerCluster cluster =
            await ServerCluster.StartAsync(new ClusterPlan(Membership.Redis, Nodes: 4, Shards: 100) { Blocks = Blocks }, postgres, redis);
        await new WalrusTestClient(cluster.Gateway(0)).StoreAsync(new byte[1000], epochs: 5);
        string orderer = (await cluster.FindOrdererAsync())!;
        int index = orderer[^1] - '0';
        bool isGateway = orderer.StartsWith("gateway", StringComparison.Ordinal);
        long killed = Stopwatch.GetTimestamp();
        await (isGateway ? cluster.KillGatewayAsync(index) : cluster.KillNodeAsync(index));
        await new WalrusTestClient(cluster.Gateway(isGateway ? 1 - index : 0)).StoreAsync(new byte[1001], epochs: 5);
        Timing.Report("take-over and a store", Stopwatch.GetElapsedTime(killed), TimeSpan.FromSeconds(10));
    }

    /// <summary>Returns the median time to fetch one of the earliest blocks.</summary>
    private static async Task<TimeSpan> LookAsync(LedgerClient ledger)
    {
        List<TimeSpan> times = [];
        for (ulong height = 1; height <= Looks; height++)
        {
            long began = Stopwatch.GetTimestamp();
            Block block = await ledger.GetBlockAsync(height);
            times.Add(Stopwatch.GetElapsedTime(began));
            Assert.Equal(height, block.Header.Height);
        }

        return times.Order().ElementAt(Looks / 2);
    }
}
