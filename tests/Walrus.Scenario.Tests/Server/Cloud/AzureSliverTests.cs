using System.Diagnostics;
using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Options;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Cloud;

/// <summary>Tests networks of four nodes whose slivers and journal are in Azure.</summary>
[Needs(Tool.Azurite)]
public sealed class AzureSliverTests : IAsyncDisposable
{
    private const string Slivers = "walrus-slivers";

    private readonly AzuriteServer _azurite = new();
    private readonly AzureTraffic _traffic = new();
    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly Dictionary<string, string> _environment = [];

    public async ValueTask DisposeAsync()
    {
        await _azurite.DisposeAsync();
        _traffic.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Storing_reading_and_challenging_a_1_MB_blob_needs_few_Azure_requests()
    {
        byte[] bytes = Bytes.Random(1, 1_000_000), other = Bytes.Random(2, 1_000_000);
        BlobId blob = default, second;
        await using (HostedServer first = await StartAsync(_data.Path, "--nodes", "4", "--epoch", OldNetwork.Epoch))
        {
            second = await StoreAsync(first, other);
            AzureRequest[] store = await _traffic.RecordAsync(async () => blob = await StoreAsync(first, bytes));
            AssertAtMost(4, "bundles of a store", store.Where(IsForBundle));
            AssertAtMost(16, "writes of a store", store.Where(static request => request.IsWrite));
        }

        await using HostedServer server = await StartAsync(_data.Path);
        AssertAtMost(12, "first read", await ReadAsync(server, blob, bytes));
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
        AzureRequest[] challenge = await _traffic.RecordAsync(() => PassChallengeAsync(server, blobs: 2));
        foreach (int node in Enumerable.Range(0, 4))
            AssertAtMost(2 * 4, "a node's challenge", challenge.Where(IsForBundle).Where(request => request.Names($"/node-{node}/")));

        SliverKey firstRow = new(second, new ShardIndex(second.RotationOffset(ServerOptions.DefaultShards)), Axis.Primary);
        int needed = Array.FindIndex(StoresOf(server), store => store.ContainsSliver(firstRow));
        await server.Services.GetRequiredService<NodeControls>().StopAsync(needed, CancellationToken.None);
        AssertAtMost(24, "first read with a node down", await ReadAsync(server, second, other));
    }

    [Fact]
    public async Task A_compact_blob_is_scrubbed_healed_and_read_with_a_node_down()
    {
        await using HostedServer server = await StartAsync(_data.Path, "--nodes", "4", "--epoch", OldNetwork.Epoch);
        CompactBlob blob = await CompactBlob.StoreAsync(server.Gateway, 1_000_000);
        await blob.AssertScrubHealsAsync(server.Services);
        await server.Services.GetRequiredService<NodeControls>().StopAsync(1, CancellationToken.None);
        await blob.AssertReadsAsync(server.Gateway);
    }

    [Fact]
    public async Task Slivers_of_release_1_1_are_read_challenged_healed_and_deleted()
    {
        using OldNetwork network = await OldNetwork.UnpackAsync("v5", OldNetwork.Azure);
        string account = await _azurite.GetConnectionStringAsync();
        await CloudCopy.LoadAsync(network.Cloud, account);
        await using HostedServer server = await StartAsync(network.Data, "--dev", "true");
        await OldBlobs.AssertReadsAsync(network, server.Gateway);
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
        await PassChallengeAsync(server, blobs: 5);

        int rotten = await StoresOf(server)[0].RotAsync(rate: 0.3, seed: 1);
        await server.Services.GetRequiredService<NodeControls>().ScrubAsync(0, CancellationToken.None);
        await Until("the scrub has found the damage", () => StoresOf(server)[0].GetStatistics().DamagedRecords == rotten);
        await Until("the node has healed", async () => (await RehearseAsync(server, node: 0)).Failing is []);
        Assert.Contains(await ListAsync(account), static name => name.Contains("/bundle/", StringComparison.Ordinal));

        using Ed25519Account owner = network.OpenKeys().Account(NetworkFounder.GatewayAccount);
        BlobObject deletable = server.Services.GetRequiredService<LedgerReplica>().Read(machine =>
            machine.OwnedObjects(owner.Address).Select(machine.FindBlobObject).First(static blob => blob?.Size == 15_000))!;
        string id = Convert.ToHexStringLower(deletable.BlobId.Bytes.ToArray());
        Assert.Contains(await ListAsync(account), IsOfBlob);
        await new AccountClient(new LedgerClient(server.Gateway), owner)
            .SubmitAsync(new TransactionBuilder().Add(new DeleteBlob(deletable.Id)));
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
        await Until("the blob has left Azure", async () => !(await ListAsync(account)).Exists(IsOfBlob));

        bool IsOfBlob(string name) => name.Contains(id, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_can_switch_to_its_own_account_only_after_its_slivers_are_copied()
    {
        await using AzuriteServer second = new();
        string[] accounts = await Task.WhenAll(_azurite.GetConnectionStringAsync(), second.GetConnectionStringAsync());
        await using (HostedServer first = await StartAsync(_data.Path, "--nodes", "4", "--shards", "10"))
            await StoreAsync(first, [1]);

        _environment["ConnectionStrings__blobs_node_2"] = accounts[1];
        string refusal = await HostedServer.RefusalAsync(Arguments(_data.Path), _environment);
        Assert.Contains("Copy walrus-slivers/node-2/", refusal, StringComparison.Ordinal);
        BlobContainerClient shared = new(accounts[0], Slivers), own = new(accounts[1], Slivers);
        await own.CreateAsync();
        foreach (string name in (await ListAsync(accounts[0])).Where(IsOfNode))
        {
            await own.UploadBlobAsync(name, (await shared.GetBlobClient(name).DownloadContentAsync()).Value.Content);
            await shared.DeleteBlobAsync(name);
        }

        await using HostedServer server = await StartAsync(_data.Path);
        await StoreAsync(server, [2]);
        Assert.Empty((await RehearseAsync(server, node: 2)).Failing);
        Assert.DoesNotContain(await ListAsync(accounts[0]), IsOfNode);
        Assert.Equal([true, true, true, true], (await ListAsync(accounts[1])).Select(IsOfNode));

        static bool IsOfNode(string name) => name.StartsWith("node-2/", StringComparison.Ordinal);
    }

    /// <summary>The node stores as many slivers per blob as it would in a network of four nodes. The blobs are not on the ledger.</summary>
    [Fact]
    [Suite(Suite.Scale)]
    [LinuxOnly]
    public async Task Restart_requests_and_memory_do_not_grow_with_the_blob_count()
    {
        (int fewRequests, long littleMemory) = await FillAndRestartAsync(from: 0, to: 2_000);
        (int requests, long memory) = await FillAndRestartAsync(from: 2_000, to: 20_000);
        Assert.InRange(requests, 1, 2 * fewRequests);
        Assert.InRange(memory, 1, 2 * littleMemory);

        await using HostedServer server = await StartAsync(_data.Path);
        long start = Stopwatch.GetTimestamp();
        Assert.Equal(40_000, await StoresOf(server)[0].DeleteShardAsync(new ShardIndex(0)));
        Timing.Report("dropping a shard of 20,000 blobs from the index", Stopwatch.GetElapsedTime(start), TimeSpan.FromSeconds(2));
    }

    private async Task<(int Requests, long Memory)> FillAndRestartAsync(int from, int to)
    {
        SliverPayload[] slivers = [.. Bytes.Keys(0, 150).Select(static key => new SliverPayload(key.Shard, key.Axis, new byte[8]))];
        await using (HostedServer server = await StartAsync(_data.Path, "--nodes", "1"))
        {
            AzureBundleStore store = StoresOf(server)[0];
            await Parallel.ForAsync(from, to, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (i, token) =>
            {
                BlobId blob = new(Bytes.Random(i, Bytes32.Length));
                await store.PutSliversAsync(blob, new byte[8], slivers, token);
                await store.SetEndAsync(blob, new Epoch(3), token);
            });
        }

        AzureRequest[] start = await _traffic.RecordAsync(async () =>
        {
            await using HostedServer server = await StartAsync(_data.Path);
            Assert.True(StoresOf(server)[0].GetStatistics() is { IndexRebuilds: 0 } held && held.Blobs == to);
        });
        await using ServerProcessHandle process = await ServerProcessHandle.StartAsync(Arguments(_data.Path), _environment, _ports.Gateway);
        using var running = Process.GetProcessById(process.Id);
        (int requests, long memory) = (start.Count(static request => request.Names(Slivers)), running.PeakWorkingSet64);
        TestContext.Current.TestOutputHelper!.WriteLine($"{to} blobs: {requests} requests at a restart, {memory >> 20} MiB");
        return (requests, memory);
    }

    private static bool IsForBundle(AzureRequest request) => request.Names("/bundle/");

    private static void AssertAtMost(int limit, string what, IEnumerable<AzureRequest> requests)
    {
        AzureRequest[] all = [.. requests];
        TestContext.Current.TestOutputHelper!.WriteLine($"{what}: {all.Length} requests");
        Assert.True(all.Length > 0 && all.Length <= limit, $"{what}:\n{string.Join('\n', all.AsEnumerable())}");
    }

    private static AzureBundleStore[] StoresOf(HostedServer server) =>
        [.. server.Services.GetRequiredService<LocalNodes>().All.Select(static node => (AzureBundleStore)node.Store)];

    /// <summary>Moves the clock from the start of an epoch to just before its end.</summary>
    private static async Task PassChallengeAsync(HostedServer server, int blobs)
    {
        using StringContent body = new($$"""{"seconds":{{730L * 24 * 3600 * 97 / 100}}}""");
        using HttpResponseMessage moved = await server.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), body);
        moved.EnsureSuccessStatusCode();
        LedgerReplica ledger = server.Services.GetRequiredService<LedgerReplica>();
        Assert.True(ledger.Read(static machine => !machine.Challenge.Rounds.IsEmpty && machine.RunningRound is null));
        Assert.Equal((ulong)blobs, ledger.Read(static machine => machine.EligibleBlobs));
        Assert.All(Enumerable.Range(0, 4), node => Assert.Equal(0, ledger.Read(machine => machine.CountUnproven($"node-{node}"))));
    }

    private static async Task<RehearsalReport> RehearseAsync(HostedServer server, int node) =>
        (await server.Services.GetRequiredService<NodeControls>().RehearseAsync(node, CancellationToken.None))!;

    private static async Task<List<string>> ListAsync(string account) =>
        await new BlobContainerClient(account, Slivers).GetBlobsAsync().Select(static blob => blob.Name)
            .Where(static name => !name.StartsWith("in-use/", StringComparison.Ordinal)).ToListAsync();

    private static async Task<BlobId> StoreAsync(HostedServer server, byte[] bytes)
    {
        BlobId blob = (await new WalrusTestClient(server.Gateway).StoreAsync(bytes, epochs: 10)).BlobId;
        await Until("every node has the blob", () => StoresOf(server).All(store => store.FindEnd(blob) is not null));
        return blob;
    }

    private async Task<AzureRequest[]> ReadAsync(HostedServer server, BlobId blob, byte[] expected)
    {
        WalrusTestClient client = new(server.Gateway);
        return Array.FindAll(await _traffic.RecordAsync(async () => Assert.Equal(expected, await client.ReadAsync(blob))), IsForBundle);
    }

    private IEnumerable<string> Arguments(string data, params string[] more) =>
        ServerProcessHandle.Arguments(_ports, data, ["--journal", "azure", "--slivers", "azure", .. more]);

    private async Task<HostedServer> StartAsync(string data, params string[] more)
    {
        _environment["ConnectionStrings__blobs"] = await _azurite.GetConnectionStringAsync();
        return await HostedServer.StartAsync(Arguments(data, more), _environment, azure: new AzureAccess { Configure = _traffic.Attach });
    }
}
