using System.Text.Json;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Information;

/// <summary>Tests the commands that query the storage nodes directly.</summary>
public sealed class NodeQuestionTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    public async Task Blob_status_reports_missing_deletable_and_permanent_blobs()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("file", "what of it?"u8.ToArray());
        Assert.Contains("not stored", (await network.RunAsync("blob-status", "--file", file)).Out, StringComparison.Ordinal);
        (await network.RunAsync("store", file, "--wallet", wallet)).AssertDone();
        JsonElement deletable = (await network.RunAsync("blob-status", "--file", file, "--json")).Json();
        Assert.Equal(
            1,
            deletable.GetProperty("status").GetProperty("deletable").GetProperty("deletableCounts")
                .GetProperty("count_deletable_certified").GetInt32());
        string id = deletable.GetProperty("blobId").GetString()!;
        Assert.Contains("its owners can delete it", (await network.RunAsync("blob-status", "--blob-id", id)).Out, StringComparison.Ordinal);
        (await network.RunAsync("store", file, "--permanent", "--wallet", wallet)).AssertDone();
        JsonElement permanent = (await network.RunAsync("blob-status", "--blob-id", id, "--json", "--timeout", "30s")).Json();
        Assert.True(permanent.GetProperty("status").GetProperty("permanent").GetProperty("isCertified").GetBoolean());
        Assert.EndsWith("Z", permanent.GetProperty("estimatedExpiryTimestamp").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Blob_status_requires_a_blob_and_a_valid_timeout()
    {
        CliRun.Of("blob-status").AssertFails(2, "Use one of ID, --blob-id and --file.");
        CliRun.Of("blob-status", "--blob-id", new string('A', 43), "--timeout", "soon")
            .AssertFails(2, "Invalid value 'soon' for --timeout");
    }

    [Fact]
    public async Task Health_queries_the_whole_committee_or_the_selected_nodes()
    {
        WalrusNetwork live = await network.GetAsync();
        foreach (WalrusTestNode node in live.Nodes)
            await Until($"{node.Name} is active", async () => (await node.ReportAsync()).Status == "Active");

        JsonElement health = (await network.RunAsync("health", "--json", "--detail")).Json();
        Assert.Equal(4, health.GetProperty("healthInfo").GetArrayLength());
        JsonElement first = health.GetProperty("healthInfo")[0];
        Assert.Equal("Active", first.GetProperty("healthInfo").GetProperty("Ok").GetProperty("nodeStatus").GetString());
        string id = first.GetProperty("nodeId").GetString()!;
        Assert.Equal(
            id,
            Assert.Single((await network.RunAsync("health", "--node-ids", id, "--json")).Json().GetProperty("healthInfo").EnumerateArray())
                .GetProperty("nodeId").GetString());
        Assert.Equal(
            ["node-3", "node-2", "node-1", "node-0"], NamesOf((await network.RunAsync("health", "--sort-by", "name", "--desc")).Out));
        Assert.Equal(
            ["node-0", "node-1", "node-2", "node-3"],
            NamesOf((await network.RunAsync("health", "--active-set", "--concurrent-requests", "1")).Out));
        Assert.Equal("", first.GetProperty("networkPublicKey").GetString());
        CliRun.Of("health", "--active-set", "--committee")
            .AssertFails(2, "Use only one of --node-ids, --node-urls, --committee and --active-set.");
        (await network.RunAsync("health", "--node-ids", "0x5")).AssertFails(1, "is not in the committee");
    }

    [Fact]
    public async Task Health_shows_no_response_for_an_unreachable_node()
    {
        string[] ask = ["health", "--node-urls", "http://node-9.test"];
        CliRun text = await network.RunAsync(ask);
        text.AssertDone();
        Assert.Contains("no response", text.Out, StringComparison.Ordinal);
        JsonElement json = (await network.RunAsync([.. ask, "--json"])).Json().GetProperty("healthInfo")[0];
        Assert.Contains("refused", json.GetProperty("healthInfo").GetProperty("Err").GetString(), StringComparison.Ordinal);
    }

    private static IEnumerable<string> NamesOf(string table) =>
        table.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(static line => line.Split(' ')[0]);
}
