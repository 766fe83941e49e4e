using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages.Testing;

/// <summary>Tests what a test can learn about its network.</summary>
public sealed class NetworkInsightTests
{
    [Fact]
    public async Task A_log_that_throws_and_a_node_that_is_not_registered_break_nothing()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Newcomers = 1, LikeProduction = true, Log = static _ => throw new InvalidOperationException("No test.") });
        await network.Walrus.StoreAsync(Bytes.Random(seed: 1, 100));
        await network.Clock.AdvanceEpochsAsync(1);

        await network.Nodes[0].StopAsync();

        Assert.Equal(0ul, (await network.GetChallengeAsync()).RewardOf(network.Nodes[4]));
    }

    [Theory]
    [InlineData(EncodingType.RS2)]
    [InlineData(EncodingType.Compact)]
    public async Task A_cheating_node_fails_its_proof_and_loses_its_reward(EncodingType encoding)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true });
        await network.Walrus.StoreAsync(Bytes.Random(seed: 1, 10_000), new() { Encoding = encoding });
        WalrusTestNode cheater = network.Nodes[3];
        await Assert.ThrowsAsync<InvalidOperationException>(() => network.GetChallengeAsync(new Epoch(1)));
        await network.Clock.AdvanceEpochsAsync(1);
        await cheater.InjectAsync(TestFault.Cheat);

        await network.Clock.AdvanceEpochsAsync(1);

        WalrusChallenge challenge = await network.GetChallengeAsync(), earlier = await network.GetChallengeAsync(new Epoch(1));
        Assert.Equal([cheater], challenge.Failed);
        Assert.Equal(network.Nodes.Except([cheater]), challenge.Passed);
        Assert.Equal([cheater], network.Nodes.Where(node => challenge.RewardOf(node) == 0));
        Assert.Equal(network.Nodes, earlier.Passed);
        Assert.NotEqual(0ul, earlier.RewardOf(cheater));
    }

    [Theory]
    [InlineData(EncodingType.RS2)]
    [InlineData(EncodingType.Compact)]
    public async Task A_blob_is_available_with_three_faulty_nodes_but_not_without_nodes(EncodingType encoding)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { LikeProduction = true });
        WalrusBlob blob = await network.Walrus.StoreAsync(Bytes.Random(seed: 2, 10_000), new() { Encoding = encoding });
        await network.Nodes[0].StopAsync();
        await network.Nodes[1].InjectAsync(TestFault.Lie);
        await network.Nodes[2].InjectAsync(TestFault.BitRot);

        await network.AssertAvailableAsync(blob.BlobId);

        foreach (WalrusTestNode node in network.Nodes)
            await node.StopAsync();
        await Assert.ThrowsAsync<WalrusAssertionException>(() => network.AssertAvailableAsync(blob.BlobId));
    }

    [Fact]
    public async Task The_log_goes_to_the_test_until_the_network_is_disposed()
    {
        ConcurrentQueue<string> log = new();
        ILogger ours;
        await using (WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Log = log.Enqueue }))
        {
            ILoggerFactory loggers = network.Services(0).GetRequiredService<ILoggerFactory>();
            Inform(ours = loggers.CreateLogger("Walrus.Node"), "early");
            Inform(loggers.CreateLogger("Orleans.Messaging"), "chatter");
            await network.Nodes[1].StopAsync();
        }

        Inform(ours, "late");

        Assert.Contains("Information silo 0 Walrus.Node: early", log);
        Assert.Contains("Test: node-1 stop", log);
        Assert.DoesNotContain(log, static entry => entry.Split(": ")[^1] is "late" or "chatter");

        static void Inform(ILogger logger, string text) =>
            logger.Log(LogLevel.Information, eventId: default, text, exception: null, static (state, _) => state);
    }

    [Fact]
    public async Task The_dashboard_is_served_on_request()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        WalrusBlob blob = await network.Walrus.StoreAsync("hello"u8.ToArray());
        Assert.Null((await network.ListenAsync()).Dashboard);

        using HttpClient browser = new() { BaseAddress = (await network.ListenAsync(withDashboard: true)).Dashboard };

        Assert.Contains("node-3", await browser.GetStringAsync("/nodes"), StringComparison.Ordinal);
        Assert.Contains($"{blob.BlobId}", await browser.GetStringAsync("/blobs"), StringComparison.Ordinal);
    }
}
