using System.Diagnostics;
using Walrus.Client.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Servers;
using Walrus.Testing;

namespace Walrus.Cluster.Tests;

/// <summary>A start and a look at an old block cost the end of the journal, or the one block: not the whole.</summary>
[Trait("Category", "Cluster")]
public sealed class LongHistoryTests(PostgresServer postgres, AzuriteServer azurite)
{
    private const long Blocks = 200_000;

    // A block without transactions has more than 200 bytes.
    private const long HalfOfJournal = Blocks * 100;

    [Theory]
    [InlineData(SharedJournal.Postgres)]
    [InlineData(SharedJournal.Azure)]
    public async Task A_process_reads_the_end_of_the_journal(SharedJournal kind)
    {
        await using OldNetwork network = await OldNetwork.CreateAsync(kind, Blocks, postgres, azurite);
        // The scrub reads all of it, at leisure.
        await network.StartAsync("--scrub-rate", "0");
        LedgerClient ledger = new(network.Gateway);
        for (ulong height = 1; height < Blocks; height += Blocks / 5)
            Assert.Equal(height, (await ledger.GetBlockAsync(height)).Header.Height);
        Assert.InRange(network.Link.Received, 1, HalfOfJournal);
    }
}

/// <summary>
/// The long form: three million blocks, and times as people wait for them. They hold on a machine with nothing else to do.
/// </summary>
[Trait("Category", "Campaign")]
public sealed class LongHistoryCampaign(PostgresServer postgres, RedisServer redis, AzuriteServer azurite, ITestOutputHelper output)
{
    private const long Blocks = 3_000_000;
    private const int Looks = 20;

    [Theory]
    [InlineData(SharedJournal.Postgres, null)]
    [InlineData(SharedJournal.Postgres, 1 << 20)]
    [InlineData(SharedJournal.Azure, null)]
    public async Task Three_million_blocks_keep_no_start_back(SharedJournal kind, int? bytesPerSecond)
    {
        await using OldNetwork network = await OldNetwork.CreateAsync(kind, Blocks, postgres, azurite);
        network.Link.BytesPerSecond = bytesPerSecond;
        Assert.InRange(Say("start", await network.StartAsync()).TotalSeconds, 0, 15);
        Assert.InRange(Say("look at an old block", await LookAsync(new LedgerClient(network.Gateway))).TotalMilliseconds, 0, 50);
        await network.KillAsync();
        Assert.InRange(Say("start after a kill", await network.StartAsync()).TotalSeconds, 0, 15);
        await new WalrusTestClient(network.Gateway).StoreAsync(new byte[1000], epochs: 5);
    }

    [Fact]
    public async Task Three_million_blocks_keep_no_successor_back()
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
        Assert.InRange(Say("take-over and a store", Stopwatch.GetElapsedTime(killed)).TotalSeconds, 0, 10);
    }

    /// <summary>The median time of a look at one of the first blocks.</summary>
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

    private TimeSpan Say(string what, TimeSpan time)
    {
        output.WriteLine($"{what}: {time.TotalSeconds:F3} s");
        return time;
    }
}
