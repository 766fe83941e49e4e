using System.Text.Json;
using Walrus.Ledger.Networks;
using Walrus.System.Tests.Cluster.Operators;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>Four operators upgrade from release 1.6 one at a time under load, and then vote for a rule that they lack.</summary>
[Suite(Suite.Upgrades)]
[Needs(Tool.Hosts)]
public sealed class FeatureVoteCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Adopt = "walrus node adopt-rules --keys keys";

    private OperatorNetwork _network = null!;
    private Release _old = null!;

    private IReadOnlyList<OperatorHost> Operators => _network.Operators;

    public async ValueTask InitializeAsync() => _network = await OperatorNetwork.CreateAsync(output);

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Operators_upgrade_one_at_a_time_and_then_adopt_a_missing_rule()
    {
        _old = await Release.BuildPreviousAsync();
        await _network.FoundAsync(operators: 4, epoch: "40s", _old, WithoutBalancedBlobs);
        BlobLoad load = new(_network);
        string early = await StoreWithOldClientAsync(Operators[0], "early");
        using CancellationTokenSource ending = new();
        Task storing = load.RunAsync([Operators[0], Operators[3]], ending.Token);
        try
        {
            foreach (OperatorHost each in Operators.Take(3))
                await UpgradeAsync(each);
            await AssertOldReleaseTakesPartAsync(Operators[3]);
            await UpgradeAsync(Operators[3]);
            await VoteAsync();
        }
        finally
        {
            await ending.CancelAsync();
        }

        await storing;
        Assert.Null(await load.TryStoreAsync(Operators[1]));
        await load.ReadAllAsync(Operators[2]);
        await ReadWithOldClientAsync(Operators[0], early, "early");
        await ReadWithOldClientAsync(Operators[0], await StoreWithOldClientAsync(Operators[0], "late"), "late");
        await KeepWithOldClientAsync(Operators[0]);
        _network.Note($"{load}. {await Operators[1].RunAsync("walrus verify ledger $WALRUS_URL --genesis genesis.bin")}");
    }

    [Fact]
    public async Task The_command_of_release_1_6_works_on_a_new_network()
    {
        _old = await Release.BuildPreviousAsync();
        await _network.FoundAsync(operators: 4, epoch: "1h");
        await UntilFeesAsync();
        await ReadWithOldClientAsync(Operators[0], await StoreWithOldClientAsync(Operators[0], "new"), "new");
    }

    /// <summary>Makes the network one that release 1.4 could have founded. A genesis encodes a feature as an empty account.</summary>
    private static Genesis WithoutBalancedBlobs(Genesis genesis)
    {
        var mark = Assert.Single((genesis with { Accounts = [] }).With(Feature.BalancedBlobs).Accounts);
        return genesis with { Accounts = genesis.Accounts.Remove(mark) };
    }

    private async Task UpgradeAsync(OperatorHost each)
    {
        await each.Service!.StopAsync();
        each.Release = Release.Current;
        await each.StartAsync();
        string current = typeof(FeatureVoteCampaign).Assembly.GetName().Version!.ToString(fieldCount: 2);
        await _network.UntilAsync($"{each.Name} has stated its release", async () =>
        {
            JsonElement nodes = JsonElement.Parse(await each.RunAsync("curl -s $WALRUS_URL/v1/ledger/nodes"));
            return nodes.TryGetProperty("nodes", out JsonElement all) && all.EnumerateArray().Any(node =>
                node.GetProperty("name").GetString() == each.Name && node.GetProperty("release").GetString() == current);
        });
    }

    private async Task AssertOldReleaseTakesPartAsync(OperatorHost old)
    {
        ulong since = (await Operators[0].GetConsensusAsync()).Height;
        await _network.UntilAsync("the old release has proposed a block, and has taken one of the new", async () =>
        {
            ulong followed = (await old.Ledger.GetInfoAsync()).HeadHeight;
            var blocks = (await Operators[0].GetConsensusAsync()).RecentBlocks;
            string[] proposers = [.. from block in blocks where block.Height > since && block.Height <= followed select block.Proposer];
            return proposers.Contains(old.Name) && proposers.Any(name => name != old.Name);
        });
    }

    private async Task VoteAsync()
    {
        // A proposal expires at the end of its epoch, so vote when one begins, and again in the next if that took too long.
        await UntilNextEpochAsync();
        await _network.UntilAsync("the feature is on", async () =>
        {
            await AdoptAsync(Operators[0]);
            await Task.WhenAll(Operators.Skip(1).Take(2).Select(AdoptAsync));
            await UntilNextEpochAsync();
            return (await Operators[0].GetEventsAsync("ProtocolVersionUpdated")).Length == 1;
        });
        await UntilFeesAsync();
    }

    /// <summary>The command may fail only if the epoch ends meanwhile, which closes the proposals.</summary>
    private static async Task AdoptAsync(OperatorHost host)
    {
        const string Failed = "The command failed.";
        var epoch = (await host.Ledger.GetInfoAsync()).Epoch;
        string printed = await host.RunAsync($"{Adopt} 2>&1 || echo {Failed}");
        Assert.True(!printed.Contains(Failed, StringComparison.Ordinal) || (await host.Ledger.GetInfoAsync()).Epoch != epoch, printed);
    }

    private async Task UntilNextEpochAsync()
    {
        var epoch = (await Operators[0].Ledger.GetInfoAsync()).Epoch;
        await _network.UntilAsync("an epoch has begun", async () => (await Operators[0].Ledger.GetInfoAsync()).Epoch != epoch);
    }

    private Task UntilFeesAsync() =>
        _network.UntilAsync("fees are charged", async () => (await Operators[0].Ledger.GetInfoAsync()).Fees is not null);

    /// <summary>Stores a file with the old command-line tool, which signs the transactions itself with the gateway's key.</summary>
    private async Task<string> StoreWithOldClientAsync(OperatorHost at, string file)
    {
        string stored = await at.RunAsync($"""
            head -c 50000 /dev/urandom >{file}
            dotnet {_old.Command} store {file} --epochs 50 --permanent --wallet keys/gateway.account.key --json
            """);
        JsonElement result = JsonElement.Parse(stored)[0].GetProperty("blobStoreResult");
        return result.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
    }

    private Task<string> KeepWithOldClientAsync(OperatorHost at) => at.RunAsync($"""
        set -e
        mkdir site && echo kept >site/index.html
        dotnet {_old.Command} publish site --keep 1d --yes --wallet keys/gateway.account.key
        """);

    private Task<string> ReadWithOldClientAsync(OperatorHost at, string blob, string file) => at.RunAsync($"""
        set -e
        dotnet {_old.Command} read --out {file}.read -- {blob}
        cmp {file} {file}.read
        until curl -sf -o {file}.proof $WALRUS_URL/v1/ledger/proofs/blobs/{blob}; do sleep 1; done
        dotnet {_old.Command} verify proof {file}.proof --genesis genesis.bin --blob-id={blob}
        """);
}
