using System.Security.Cryptography;
using Walrus.Client.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>Upgrades a network that one operator orders, and then enables committee ordering by a vote.</summary>
[Suite(Suite.Operators)]
[Needs(Tool.Hosts)]
public sealed class OrderingSwitchCampaign(ITestOutputHelper output)
{
    private static readonly string[] Options =
        ["--nodes", "4", "--shards", "20", "--epoch", "20s", "--node-base-port", $"{HostCluster.NodeBasePort}", "--dev", "false"];

    [Fact]
    public async Task Blobs_and_proofs_remain_valid_after_switching_to_committee_ordering()
    {
        string[] oldServer = ["dotnet", await ReleasedServer.BuildAsync(ReleasedServer.Release16)];
        await using OperatorNetwork network = await OperatorNetwork.CreateAsync(output);
        OperatorHost owner = await network.AddAsync();
        await owner.StartAsync(oldServer, Options);
        byte[] bytes = RandomNumberGenerator.GetBytes(300_000);
        BlobId blob = (await owner.Blobs.StoreAsync(bytes, epochs: 50, permanent: true)).BlobId;
        await SaveAsync(owner, "genesis.bin", BcsFormat.ToBytes(await owner.Ledger.GetGenesisAsync()));
        await SaveProofAsync(owner, blob, "old.proof");
        await owner.Service!.StopAsync();

        await owner.StartAsync(HostCluster.Server, Options);
        network.Note(await owner.RunAsync("walrus node set-parameter CommitteeOrdering 1 --keys data/keys"));
        await network.UntilAsync("the vote has taken effect", async () => (await owner.GetEventsAsync("ChangeExecuted"))
            .Any(static change => change.ToString().Contains("CommitteeOrdering", StringComparison.OrdinalIgnoreCase)));
        BlobLoad load = new(network);
        Assert.Null(await load.TryStoreAsync(owner));
        ConsensusBody consensus = await owner.GetConsensusAsync();
        Assert.InRange(consensus.RecentBlocks[0].Voters.Length, 3, 4);

        await owner.KillAsync();
        await owner.RestartAsync();
        Epoch epoch = (await owner.Ledger.GetInfoAsync()).Epoch;
        await network.UntilAsync("the committee has changed the epoch", async () => (await owner.Ledger.GetInfoAsync()).Epoch != epoch);
        Assert.Null(await load.TryStoreAsync(owner));
        await load.ReadAllAsync(owner);
        Assert.Equal(bytes, await owner.Blobs.ReadAsync(blob));
        await SaveProofAsync(owner, blob, "new.proof");
        network.Note(await owner.RunAsync($"""
            walrus verify proof old.proof --genesis genesis.bin --blob-id {blob}
            walrus verify proof new.proof --genesis genesis.bin --blob-id {blob} --min-height {consensus.Height}
            walrus verify ledger $WALRUS_URL --genesis genesis.bin
            """));
    }

    private static async Task SaveProofAsync(OperatorHost owner, BlobId blob, string file) =>
        await SaveAsync(owner, file, BcsFormat.ToBytes(await owner.Ledger.GetProofAsync(blob, new Epoch(0))));

    private static Task SaveAsync(OperatorHost owner, string file, byte[] bytes) =>
        File.WriteAllBytesAsync(Path.Combine(owner.Host.Folder, file), bytes);
}
