using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Nodes;

/// <summary>Tests the commands that manage a storage node's lifecycle on the ledger.</summary>
public sealed class NodeLifeTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_can_register_change_its_URL_and_votes_and_retire()
    {
        (string node, string wallet) = await RegisterAsync("newcomer");
        string[] same = ["--node-id", node, "--wallet", wallet, "--json"];
        JsonElement moved = (await network.RunAsync(["node", "set-url", "--public-url", "http://elsewhere.test:1/", .. same])).Json();
        Assert.Equal(
            ("newcomer", "http://elsewhere.test:1"), (moved.GetProperty("nodeName").GetString(), moved.GetProperty("nodeUrl").GetString()));

        JsonElement voted =
            (await network.RunAsync(["node", "set-votes", "--storage-price", "300", "--node-capacity", "5GB", .. same])).Json();
        Assert.Equal(
            [300, 2000, 0, 5_000_000_000],
            new[] { "storagePrice", "writePrice", "readPrice", "nodeCapacity" }.Select(name => voted.GetProperty(name).GetInt64()));
        JsonElement later = (await network.RunAsync(["node", "set-votes", "--write-price", "7", .. same])).Json();
        Assert.Equal((300, 7), (later.GetProperty("storagePrice").GetInt64(), later.GetProperty("writePrice").GetInt64()));

        string[] retire = ["node", "retire", "--node-id", node, "--wallet", wallet];
        (await network.RunAsync(retire)).AssertFails(1, "not running in a terminal");
        Assert.Equal("kept     newcomer", (await network.RunAsync("n", retire)).Out.Trim());
        Assert.Equal("retired  newcomer", (await network.RunAsync([.. retire, "--yes"])).Out.Trim());
        (await network.RunAsync("stake", "--node-ids", node, "--amounts", "1", "--wallet", await network.CreateWalletAsync()))
            .AssertFails(1, "no longer accepts stakes (EPoolIsNotActive)");
    }

    [Fact]
    public async Task Invalid_node_operations_produce_helpful_errors()
    {
        (string node, _) = await RegisterAsync("explained");
        string other = await network.CreateWalletAsync();
        (await network.RunAsync("node", "set-url", "--node-id", node, "--public-url", "http://thief.test", "--wallet", other))
            .AssertFails(1, "belongs to another account (ENotOwner)");
        (await network.RunAsync("node", "retire", "--node-id", "0x5", "--wallet", other))
            .AssertFails(1, "There is no storage node 0x", "walrus info committee");
        string taken = _folder.Of("taken");
        string address = (await RunRegisterAsync("node-0", taken)).Error.Split("--to ")[1].Split(' ')[0];
        (await network.RunAsync("send-wal", "--to", address, "--amount", "1", "--wallet", other)).AssertDone();
        (await RunRegisterAsync("node-0", taken)).AssertFails(1, "another storage node has this name (ENameTaken)");
        CliRun.Of("node", "set-votes", "--node-id", node)
            .AssertFails(2, "Specify what to vote for: --storage-price, --write-price, --read-price or --node-capacity.");
        CliRun.Of("node", "set-url", "--node-id", node, "--public-url", "here").AssertFails(2, "Invalid value 'here' for --public-url");
    }

    [Fact]
    public async Task An_operator_can_delegate_commission_collection_and_voting()
    {
        (string node, string wallet) = await RegisterAsync("delegating");
        string other = await network.CreateWalletAsync();
        string address = (await network.RunAsync("balance", "--wallet", other, "--json")).Json().GetProperty("address").GetString()!;
        (await network.RunAsync("node-admin", "collect-commission", "--node-id", node, "--wallet", other))
            .AssertFails(1, "may not do this for the storage node (ENotAuthorized)");
        JsonElement passed = (await network.RunAsync(
            "node-admin", "set-commission-authorized", "--node-id", node, "--address", address, "--wallet", wallet, "--json")).Json();
        Assert.Equal(address, passed.GetProperty("address").GetString());
        Assert.Equal(
            "Collected: 0 WAL",
            (await network.RunAsync("node-admin", "collect-commission", "--node-id", node, "--wallet", other)).Out.Trim());

        (await network.RunAsync("node-admin", "set-governance-authorized", "--node-id", node, "--address", address, "--wallet", wallet))
            .AssertDone();
        string[] vote = ["node-admin", "vote-for-upgrade", "--node-id", node, "--digest", new string('a', 64), "--wallet"];
        (await network.RunAsync([.. vote, wallet])).AssertFails(1, "(ENotAuthorized)");
        (await network.RunAsync([.. vote, other])).AssertFails(1, "is not in the committee of this epoch (ENotInCommittee)");
        CliRun.Of("node-admin", "set-governance-authorized", "--node-id", node).AssertFails(2, "Use one of --address and --object.");
    }

    [Fact]
    public async Task A_committee_member_can_vote_for_an_upgrade_only_once()
    {
        string node = (await network.GetAsync()).Nodes[0].Id.ToString(), wallet = network.FindNodeWallet("node-0");
        string text = JsonSerializer.Serialize(new
        {
            wallet,
            command = new { nodeAdmin = new { command = new { voteForUpgrade = new { nodeId = node, digest = new string('b', 64) } } } },
        });
        Assert.Equal(new string('b', 64), (await network.RunAsync("json", text)).Json().GetProperty("digest").GetString());
        (await network.RunAsync("node-admin", "vote-for-upgrade", "--node-id", node, "--digest", new string('b', 64), "--wallet", wallet))
            .AssertFails(1, "has voted for this already (EDuplicateVote)");
    }

    /// <summary>
    /// Registers a node. The first attempt fails for lack of WAL, so this funds the account from the error message and retries.
    /// </summary>
    private async Task<(string Node, string Wallet)> RegisterAsync(string name)
    {
        string keys = _folder.Of(name);
        CliRun poor = await RunRegisterAsync(name, keys);
        poor.AssertFails(1, "has never received WAL", "walrus send-wal --to 0x");
        string address = poor.Error.Split("--to ")[1].Split(' ')[0];
        (await network.RunAsync("send-wal", "--to", address, "--amount", "1", "--wallet", await network.CreateWalletAsync())).AssertDone();
        JsonElement registered = (await RunRegisterAsync(name, keys, "--json")).Json();
        return (registered.GetProperty("nodeId").GetString()!, registered.GetProperty("wallet").GetString()!);
    }

    private Task<CliRun> RunRegisterAsync(string name, string keys, params string[] more) =>
        network.RunAsync(["node", "register", "--node-name", name, "--public-url",
            $"http://{name}.test", "--keys", keys, "--commission-rate", "500", .. more]);
}
