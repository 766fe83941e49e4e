using Microsoft.Extensions.DependencyInjection;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Blobs;

/// <summary>This test takes over a minute, because Orleans uses the real clock to deactivate idle grains.</summary>
[Suite(Suite.Epochs)]
public sealed class IdleBlobGrainTests
{
    [Fact]
    public async Task The_grain_of_a_stored_blob_leaves_within_two_minutes()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10 });
        IManagementGrain management = network.Services(0).GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);

        await network.Client.StoreAsync(new byte[1000], epochs: 1);

        Assert.Equal(1, await CountAsync());
        await Until("the grain has left", async () => await CountAsync() == 0, limit: TimeSpan.FromMinutes(2));

        async Task<int> CountAsync() => (await management.GetSimpleGrainStatistics())
            .Where(static type => type.GrainType.Contains("BlobGrain", StringComparison.Ordinal)).Sum(static type => type.ActivationCount);
    }
}
