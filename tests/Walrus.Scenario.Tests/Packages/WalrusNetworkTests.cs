using System.Diagnostics;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages;

[Collection("One at a time")]
public sealed class WalrusNetworkTests(ITestOutputHelper output)
{
    [Theory, InlineData(TestFault.Kill, "stop"), InlineData(TestFault.Partition, "partition"),
        InlineData(TestFault.Lie, "lie"), InlineData(TestFault.BitRot, "bit-rot")]
    public async Task AssertAvailable_fails_and_reports_the_seed_when_all_nodes_are_faulty(TestFault fault, string logged)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Seed = 4711 });
        BlobId blob = await StoreAsync(network, 1);
        await network.Nodes[0].InjectAsync(fault);

        WalrusAssertionException failure = await Assert.ThrowsAsync<WalrusAssertionException>(() => network.AssertAvailableAsync(blob));

        Assert.EndsWith(
            $"Seed = 4711, Nodes = 1, Shards = 10; epoch 1; faults: node-0 {logged}.", failure.Message, StringComparison.Ordinal);
        await network.Nodes[0].HealAsync();
        await network.AssertAvailableAsync(await StoreAsync(network, 2));
    }

    [Fact]
    public async Task A_node_that_cheats_fails_its_challenge()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        await StoreAsync(network, 1);
        await network.Nodes[1].InjectAsync(TestFault.Cheat);

        await network.Clock.AdvanceEpochsAsync(1);

        ChallengeSettled settled = network.Ledger.Read(machine => machine.Events(machine.FirstRetainedEvent, 1000))
            .Select(entry => entry.Body).OfType<ChallengeSettled>().Single();
        Assert.Equal(network.Nodes[1].Id, Assert.Single(settled.Members, member => !member.Unproven.IsEmpty).Node);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task The_clock_moves_only_after_a_restarted_node_has_recovered_what_it_missed()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        await network.Nodes[1].StopAsync();
        await StoreAsync(network, 1);
        await network.Nodes[1].StartAsync();

        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(0, (await network.Nodes[1].ReportAsync()).Backlog);
        await network.Clock.AdvanceEpochsAsync(1);
        Assert.Empty((await network.GetChallengeAsync()).Failed);
    }

    [Fact]
    public async Task Injected_faults_depend_on_the_seed_and_a_blob_survives_three_faults()
    {
        string[] plans = await Task.WhenAll(new ulong[] { 7, 7, 8 }.Select(async seed =>
        {
            await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Seed = seed });
            BlobId blob = await StoreAsync(network, 1);
            IReadOnlyList<(WalrusTestNode Node, TestFault Fault)> plan = await network.InjectFaultsAsync(3);
            await network.AssertAvailableAsync(blob);
            return string.Join(' ', plan.Select(item => (item.Node.Index, item.Fault)));
        }));

        Assert.Equal(plans[0], plans[1]);
        Assert.NotEqual(plans[0], plans[2]);
    }

    [Fact]
    [Suite(Suite.Epochs)]
    public async Task Twenty_concurrent_networks_do_not_interfere_with_each_other()
    {
        WalrusNetwork[] networks = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Task.Run(() => WalrusNetwork.StartAsync())));
        BlobId[] blobs = await Task.WhenAll(networks.Select(StoreAsync));
        await networks[0].Clock.AdvanceEpochsAsync(1);

        await Task.WhenAll(networks.Select(async (network, index) =>
        {
            await using (network)
            {
                await network.Nodes[index % 10].InjectAsync(index < 10 ? TestFault.Kill : TestFault.Partition);
                await network.AssertAvailableAsync(blobs[index]);
                await Assert.ThrowsAsync<WalrusAssertionException>(() => network.AssertAvailableAsync(blobs[(index + 1) % 20]));
                await network.AssertConservedAsync();
                Assert.Equal(index == 0 ? 2u : 1u, network.Clock.Read().Epoch.Value);
            }
        }));
    }

    [Fact]
    [Suite(Suite.Epochs)]
    public async Task Fifty_timed_stores_and_reads_return_the_stored_bytes()
    {
        List<WalrusNetwork> networks = [];
        List<BlobId> blobs = [];
        double start = await MeasureAsync("start", 3, async _ => networks.Add(await WalrusNetwork.StartAsync()));
        double store = await MeasureAsync("store", 50, async index => blobs.Add(await StoreAsync(networks[0], index)));
        double read = await MeasureAsync("read", 50, async index =>
        {
            await using Stream content = await networks[0].Walrus.OpenReadAsync(blobs[index]);
            using MemoryStream bytes = new();
            await content.CopyToAsync(bytes);
            Assert.Equal(CreateContent(index), bytes.ToArray());
        });
        await Task.WhenAll(networks.Select(network => network.DisposeAsync().AsTask()));

        Timing.Report("the start of a test network", TimeSpan.FromMilliseconds(start), TimeSpan.FromSeconds(3));
        Timing.Report("a store in a test network", TimeSpan.FromMilliseconds(store), TimeSpan.FromMilliseconds(50));
        Timing.Report("a read in a test network", TimeSpan.FromMilliseconds(read), TimeSpan.FromMilliseconds(10));
    }

    private static async Task<BlobId> StoreAsync(WalrusNetwork network, int seed) =>
        (await network.Walrus.StoreAsync(new MemoryStream(CreateContent(seed)))).BlobId;

    private static byte[] CreateContent(int seed)
    {
        byte[] bytes = new byte[1024];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Returns the time of the fastest run in milliseconds, because that run is least affected by background activity.</summary>
    private async Task<double> MeasureAsync(string name, int runs, Func<int, Task> run)
    {
        double[] times = new double[runs];
        for (int index = 0; index < runs; index++)
        {
            long start = Stopwatch.GetTimestamp();
            await run(index);
            times[index] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        }

        output.WriteLine($"{name}: first {times[0]:F1} ms, median {times.Order().ElementAt(runs / 2):F1} ms, best {times.Min():F1} ms");
        return times.Min();
    }
}
