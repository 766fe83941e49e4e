using System.Text;
using Walrus.Gateway.Development;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.Server;
using Walrus.Testing;

namespace Walrus.Network.Tests;

/// <summary>Contains one test for each main use of the product. These are the only fast tests that start their own network.</summary>
public sealed class EndToEndTests
{
    private static readonly WalrusNetworkOptions Small = new() { Nodes = 4, Shards = 4 };
    private static readonly byte[] Bytes = Content.Of(seed: 1, length: 100_000);

    [Fact]
    public async Task A_blob_that_was_stored_over_HTTP_is_read_while_a_node_lies()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Small);
        WalrusBlob blob = await network.Walrus.StoreAsync(Bytes);

        await network.Nodes[0].InjectAsync(TestFault.Lie);

        Assert.Equal(Bytes, await network.Gateway.GetByteArrayAsync($"/v1/blobs/{blob.BlobId}"));
    }

    [Fact]
    public async Task An_S3_object_of_either_encoding_is_read_while_a_node_is_stopped()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Small);
        TestBucket full = await network.CreateBucketAsync("first", "full");
        TestBucket compact = await network.CreateBucketAsync("second", "compact");
        await full.PutSizesAsync(200_000);
        await compact.PutSizesAsync(200_000);

        await network.Nodes[0].StopAsync();

        await full.AssertSizesAsync("full", 200_000);
        await compact.AssertSizesAsync("compact", 200_000);
    }

    [Fact]
    public async Task An_epoch_passes_with_a_challenge_that_only_the_cheating_node_fails()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Small);
        await NodeMonitor.EventuallyAllAttestAsync(network);
        await NodeMonitor.StoreAsync(network, Bytes.Length);
        await network.Nodes[1].InjectAsync(TestFault.Cheat);

        await network.Clock.AdvanceEpochsAsync(1);

        var events = network.Ledger.Read(static machine => machine.Events(machine.FirstRetainedEvent, 1000));
        ChallengeSettled settled = Assert.Single(events.Select(static entry => entry.Body).OfType<ChallengeSettled>());
        Assert.Equal(network.Nodes[1].Id, Assert.Single(settled.Members, static member => !member.Unproven.IsEmpty).Node);
        Assert.Equal(2u, network.Clock.Read().Epoch.Value);
    }

    [Fact]
    public async Task A_wiped_node_heals_and_serves_its_slivers_again()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Small);
        StoredBlob blob = Assert.Single(await NodeMonitor.StoreAsync(network, Bytes.Length));

        await network.Nodes[2].InjectAsync(new NodeFault(NodeFaultKind.Wipe));

        await NodeMonitor.EventuallyHoldsAsync(network, 2, blob.BlobId);
        await NodeMonitor.AssertServesAsync(network, 2, blob.BlobId);
    }

    [Fact]
    public async Task A_restarted_server_still_has_its_blobs_and_objects()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string[] options = ["--nodes", "4", "--shards", "4", "--s3-port", $"{FreePorts.Take()}"];
        string text = Convert.ToBase64String(Bytes);
        await using HostedServer first = await HostedServer.StartAsync(ports, data.Path, options);
        StoredBlob blob = await new WalrusTestClient(first.Gateway).StoreAsync(Bytes);
        S3Probe s3 = new(data.Path);
        await s3.SendAsync(HttpMethod.Put, "/bucket");
        await s3.SendAsync(HttpMethod.Put, "/bucket/key", Encoding.ASCII.GetBytes(text));

        await first.StopAsync();
        await using HostedServer second = await HostedServer.StartAsync(ports, data.Path, options);

        Assert.Equal(Bytes, await second.Gateway.GetByteArrayAsync($"/v1/blobs/{blob.BlobId}"));
        Assert.Equal(text, await s3.SendAsync(HttpMethod.Get, "/bucket/key"));
    }
}
