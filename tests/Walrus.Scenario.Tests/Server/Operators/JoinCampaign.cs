using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Server.Operators;

/// <summary>Tests operators that join, lose their data folder, and leave.</summary>
[Suite(Suite.Operators)]
public sealed class JoinCampaign : IAsyncLifetime
{
    private const ulong Lead = 10_000;
    private static readonly TimeSpan ReplayLimit = TimeSpan.FromMinutes(20);

    private readonly HostedOperators _network = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    /// <summary>The first epoch has no snapshot, so the new operator replays every block.</summary>
    [Fact]
    public async Task A_new_operator_catches_up_on_ten_thousand_blocks_despite_two_disconnects()
    {
        await _network.FoundAsync(operators: 1, epoch: "24h");
        (HostedOperator founder, HostedOperator erin) = (_network.All[0], _network.Add());
        (BlobId old, byte[] bytes) = await founder.StoreAsync();
        StorageNode registered = await RegisterAsync(erin, founder);
        Assert.Equal((10_000_000_000, false), ((long)registered.Votes.NodeCapacity, registered.NetworkKey.IsEmpty));
        await AddBlocksAsync(founder, Lead);

        await erin.StartAsync();
        foreach (ulong height in new[] { Lead / 4, Lead / 2 })
        {
            await Until($"it has block {height}", () => erin.Height >= height, limit: ReplayLimit);
            erin.IsCutOff = true;
            await AssertCatchingUpAsync(erin, old);
            await Until("its download has broken off", () => !erin.Server.Services.GetRequiredService<DecisionFetcher>().IsBehind);
            erin.IsCutOff = false;
        }

        await Until("it has caught up", () => !erin.Ledger.MayBeOutdated, limit: ReplayLimit);
        Assert.Equal(bytes, await erin.ReadAsync(old));
        (BlobId fresh, bytes) = await erin.StoreAsync();
        Assert.Equal(bytes, await founder.ReadAsync(fresh));
        await erin.StopAsync();
    }

    /// <summary>Release 1.0.0 registered nodes without their network key.</summary>
    [Fact]
    public async Task A_server_that_starts_offline_registers_its_new_key_once_it_reaches_the_ledger()
    {
        await _network.FoundAsync(operators: 1, epoch: "24h");
        (HostedOperator founder, HostedOperator erin) = (_network.All[0], _network.Add());
        ReadOnlyMemory<byte> first = (await RegisterAsync(erin, founder)).NetworkKey;
        await erin.StartAsync();
        await Until("it has caught up", () => !erin.Ledger.MayBeOutdated);
        await erin.StopAsync();
        File.Delete(Path.Combine(erin.Keys, $"{erin.Name}.network.key"));

        erin.IsCutOff = true;
        await erin.StartAsync();
        await Until("it says that it cannot know", async () => (await erin.GetProblemsAsync()).Contains("ledger_unconfirmed"));
        erin.IsCutOff = false;
        await Until("the ledger has the new key", () => !FindNode(erin, founder).NetworkKey.Span.SequenceEqual(first.Span));
        await erin.StopAsync();
    }

    [Fact]
    public async Task A_wiped_operator_starts_from_a_snapshot_and_is_unavailable_while_disconnected()
    {
        HostedOperator wiped = _network.Add();
        wiped.HasS3 = true;
        await _network.FoundAsync(operators: 4, epoch: "40s");
        HostedOperator witness = _network.All[1];
        await new S3Probe(wiped.Data).SendAsync(HttpMethod.Put, "/bucket");
        await new S3Probe(wiped.Data).SendAsync(HttpMethod.Put, "/bucket/file", new byte[300_000]);
        await Until("all offer a snapshot", async () => (await Task.WhenAll(_network.All.Select(
            static each => each.GetAsync("/v1/ledger/snapshot")))).All(static answer => answer.Code == HttpStatusCode.OK));
        await wiped.WipeAsync();
        (BlobId blob, byte[] bytes) = await witness.StoreAsync();

        wiped.IsCutOff = true;
        await wiped.StartAsync();
        Assert.True(await JournalBlocks.FindFirstHeightAsync(wiped.Server.Services.GetRequiredService<ILedgerJournal>(), Cancel) > 1);
        S3Probe s3 = new(wiped.Data);
        await s3.SendAsync(HttpMethod.Get, "/bucket/file", expected: HttpStatusCode.ServiceUnavailable);
        await s3.SendAsync(HttpMethod.Put, "/another", expected: HttpStatusCode.ServiceUnavailable);
        foreach (string path in new[] { "/v1/ledger/info", "/v1/challenges/9", $"/v1/blobs/{blob}" })
            Assert.Contains("REPLICA_BEHIND", (await wiped.GetAsync(path)).Body, StringComparison.Ordinal);
        await Until("it says that it cannot know", async () => (await wiped.GetProblemsAsync()).Contains("ledger_unconfirmed"));

        wiped.IsCutOff = false;
        await Until("it has caught up", () => !wiped.Ledger.MayBeOutdated);
        Assert.Equal(bytes, await wiped.ReadAsync(blob));
        string refusal = await s3.SendAsync(HttpMethod.Get, "/bucket/file", expected: HttpStatusCode.ServiceUnavailable);
        Assert.Contains("walrus s3 restore", refusal, StringComparison.Ordinal);
        await HostedOperators.RunAsync("s3", "restore", "--data", wiped.Data);
        await s3.SendAsync(HttpMethod.Get, "/bucket/file");
        await Until("it votes again", async () => !(await wiped.GetProblemsAsync()).Contains("not_voting"), limit: ReplayLimit);
    }

    [Fact]
    public async Task Blobs_stay_stored_after_a_founding_operator_leaves()
    {
        await _network.FoundAsync(operators: 5, epoch: "20s");
        (HostedOperator leaver, HostedOperator witness) = (_network.All[0], _network.All[1]);
        (BlobId blob, byte[] bytes) = await leaver.StoreAsync();
        await leaver.RunAsync("node", "retire", leaver.Name, "--keys", leaver.Keys, "--yes");
        await Until(
            "the status no longer lists it", async () => (await witness.GetStatusAsync()).Nodes.All(node => node.Name != leaver.Name),
            limit: ReplayLimit);
        await leaver.StopAsync();
        Assert.Equal(bytes, await witness.ReadAsync(blob));
        await witness.StoreAsync();
    }

    private static StorageNode FindNode(HostedOperator of, HostedOperator at) =>
        at.Ledger.Read(machine => machine.Nodes().Single(node => node.Name == of.Name));

    private static async Task<StorageNode> RegisterAsync(HostedOperator newcomer, HostedOperator sponsor)
    {
        JsonElement accounts = await newcomer.InitAsync();
        string wallet = Path.Combine(sponsor.Keys, "gateway.account.key");
        foreach (string account in new[] { "nodeAccount", "gatewayAccount" })
            await sponsor.RunAsync("send-wal", "--wallet", wallet, "--to", $"{accounts.GetProperty(account)}", "--amount", "1000");
        JsonElement node = await sponsor.RunAsync("node", "register", "--keys", newcomer.Keys);
        await sponsor.RunAsync("stake", "--wallet", wallet, "--node-ids", $"{node.GetProperty("nodeId")}", "--amounts", "60000000");
        return FindNode(newcomer, sponsor);
    }

    private static async Task AddBlocksAsync(HostedOperator at, ulong count)
    {
        AccountSubmitter gateway = at.Server.Services.GetRequiredService<AccountSubmitters>().Operator;
        TransferWal payment = new(FindNode(at, at).Account, 1);
        for (ulong end = at.Height + count; at.Height < end;)
            await gateway.SubmitAsync(new TransactionBuilder().Add(payment), Cancel);
    }

    private static async Task AssertCatchingUpAsync(HostedOperator behind, BlobId blob)
    {
        Assert.Equal(["catching_up"], await behind.GetProblemsAsync());
        CommandRun status = await HostedCommand.RunAsync("status", "--url", behind.GatewayUrl);
        Assert.Matches(@"catching up, at block \d+ of 100\d\d", status.Out);
        Assert.DoesNotContain("redundancy", status.Out, StringComparison.Ordinal);
        foreach (string path in new[] { "/v1/ledger/info", $"/v1/blobs/{blob}" })
            Assert.Contains("REPLICA_BEHIND", (await behind.GetAsync(path)).Body, StringComparison.Ordinal);
    }
}
