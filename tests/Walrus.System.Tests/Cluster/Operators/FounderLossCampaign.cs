using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Support.Hosts;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>
/// Checks that seven independent operators survive a simultaneous crash, a partition of three of them, and the loss of the founder.
/// </summary>
/// <remarks>This test runs alone, because its short epochs leave only 1.5 s for a challenge to open.</remarks>
[Suite(Suite.Operators)]
[CollectionDefinition(nameof(FounderLossCampaign), DisableParallelization = true), Collection(nameof(FounderLossCampaign))]
[Needs(Tool.Hosts)]
public sealed class FounderLossCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private OperatorNetwork _network = null!;
    private BlobLoad _load = null!;

    private OperatorHost[] Founders => [.. _network.Operators.Take(7)];

    private OperatorHost[] Survivors => Founders[2..];

    /// <summary>An operator that is never cut off or erased.</summary>
    private OperatorHost Witness => Founders[2];

    public async ValueTask InitializeAsync() => _load = new BlobLoad(_network = await OperatorNetwork.CreateAsync(output));

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task The_network_keeps_working_after_its_founder_is_lost()
    {
        await _network.FoundAsync(operators: 7, epoch: "150s");
        await Task.WhenAll(Founders.Select(at => UntilStoredAsync(at, $"{at.Name} has stored a blob")));
        using CancellationTokenSource ending = new();
        Task load = _load.RunAsync([Founders[0], Founders[3]], ending.Token);
        try
        {
            await KillAllAsync();
            await CutOffThreeAsync();
            await EraseTwoAsync();
            uint erasedIn = (await Witness.Ledger.GetInfoAsync()).Epoch.Value;
            OperatorHost eighth = await JoinAsync();
            await VoteEarlyAsync(eighth);
            await AssertNewcomerProposesAsync(eighth);
            await AssertEpochsGoOnAsync(erasedIn + 1);
            await UntilStoredAsync(eighth, $"{eighth.Name} has stored a blob");
        }
        finally
        {
            await ending.CancelAsync();
        }

        await load;
        _network.Note($"{_load}.");
        await _load.ReadAllAsync(_network.Operators[^1]);
        await AssertOneLedgerAsync([.. _network.Operators.Skip(2)]);
    }

    private async Task KillAllAsync()
    {
        await Task.WhenAll(Founders.Select(static each => each.KillAsync()));
        Task restart = Task.WhenAll(Founders.Select(static each => each.RestartAsync()));
        Task resuming = MeasureResumingAsync("the restart of all seven", targetSeconds: 30);
        await restart;
        _network.Note("All seven are ready again.");
        await resuming;
    }

    private async Task CutOffThreeAsync()
    {
        await Task.WhenAll(Founders[4..].Select(away => HostNetwork.CutAsync(away.Host, _network.Hosts.Hosts)));
        _network.Note("Three operators are cut off.");
        Task<Exception?> store = _load.TryStoreAsync(Witness);
        await _load.ReadAllAsync(Founders[1]);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, Assert.IsType<WalrusRequestException>(await store).Code);
        await _network.UntilAsync("the stall is reported", async () =>
            (await Witness.RunAsync("curl -s $WALRUS_URL/health")).Contains("ledger_stalled", StringComparison.Ordinal));
        await _network.Hosts.HealAsync();
        await MeasureResumingAsync("the return of the three", targetSeconds: 30);
    }

    /// <summary>Erases two operators. Their hosts drop all packets, which takes longer to detect than a refused connection.</summary>
    private async Task EraseTwoAsync()
    {
        await Task.WhenAll(Founders[..2].Select(async erased =>
        {
            await HostNetwork.CutAsync(erased.Host, _network.Hosts.Hosts.Where(static host => host.Name != "client"));
            await erased.KillAsync();
            await erased.Host.RunAsync("rm -r ./*");
        }));
        await MeasureResumingAsync("the loss of the founder and one more", targetSeconds: 10);
        await _load.ReadAllAsync(Survivors[^1]);
    }

    private async Task<OperatorHost> JoinAsync()
    {
        OperatorHost eighth = await _network.AddAsync();
        await HostNetwork.CutAsync(eighth.Host, Founders[..2].Select(static erased => erased.Host));
        JsonElement accounts = JsonElement.Parse(await eighth.InitAsync());
        OperatorNetwork.Copy("genesis.bin", Witness, eighth);
        await Witness.RunAsync($"""
            walrus send-wal --wallet keys/gateway.account.key --to {accounts.GetProperty("nodeAccount")} --amount 1000
            walrus send-wal --wallet keys/gateway.account.key --to {accounts.GetProperty("gatewayAccount")} --amount 1000
            """);
        string registered = await eighth.RunAsync(
            $"walrus node register --node-name {eighth.Name} --public-url {eighth.NodeUrl} --keys keys --url {Witness.GatewayUrl} --json");
        string node = JsonElement.Parse(registered).GetProperty("nodeId").GetString()!;
        Task starting = eighth.StartAsync();
        await RunAsync(Survivors, $"walrus stake --wallet keys/gateway.account.key --node-ids {node} --amounts 60000000");
        await starting;
        _network.Note($"{eighth.Name} is ready.");
        return eighth;
    }

    /// <summary>Votes in the first half of an epoch, because a proposal closes at its end.</summary>
    private async Task VoteEarlyAsync(OperatorHost eighth)
    {
        await _network.UntilAsync(
            "there is time for a vote", async () => (await Witness.Ledger.GetInfoAsync()).EpochState != "NextSelected");
        string proposed = await Survivors[0].RunAsync("walrus node set-parameter ChallengeWindows 512 --propose --keys keys --json");

        // Once the newcomer has shards, the other survivors alone may lack a quorum.
        bool isMember = (await Witness.Ledger.GetInfoAsync()).Members.Any(member => member.Name == eighth.Name);
        OperatorHost[] voters = isMember ? [.. Survivors[1..], eighth] : Survivors[1..];
        await RunAsync(voters, $"walrus node vote {JsonElement.Parse(proposed).GetProperty("proposal")} --keys keys");
    }

    private async Task AssertNewcomerProposesAsync(OperatorHost eighth)
    {
        await _network.UntilAsync($"{eighth.Name} has shards", async () =>
            (await Witness.Ledger.GetInfoAsync()).Members.Any(member => member.Name == eighth.Name && member.Shards.Length > 0));
        await _network.UntilAsync($"a block of {eighth.Name} is decided", async () =>
            (await Witness.GetConsensusAsync()).RecentBlocks.Any(block => block.Proposer == eighth.Name));
    }

    /// <summary>Checks the challenge and rewards of an epoch that began after the loss, and that the vote took effect.</summary>
    private async Task AssertEpochsGoOnAsync(uint epoch)
    {
        await _network.UntilAsync($"epoch {epoch} is paid", async () => await FindAsync("EpochRewardsPaid") is not null);
        JsonElement paid = (await FindAsync("EpochRewardsPaid"))!.Value, settled = Assert.NotNull(await FindAsync("ChallengeSettled"));
        _network.Note($"{settled}\n{paid}");
        await RecordChallengeStepsAsync();
        LedgerInfo info = await Witness.Ledger.GetInfoAsync();
        foreach (OperatorHost survivor in Survivors)
        {
            string node = info.Members.Single(member => member.Name == survivor.Name).Node.ToString();
            Assert.Empty(RowOf(settled, "members", node).GetProperty("unproven").EnumerateArray());
            Assert.NotEqual(0UL, NumberOf(RowOf(paid, "rewards", node), "amount"));
        }

        Assert.Equal(2, settled.GetProperty("members").EnumerateArray().Count(static member => NumberOf(member, "proven") == 0));
        await _network.UntilAsync("the vote has taken effect", async () => (await Witness.GetEventsAsync("ChangeExecuted"))
            .Any(static change => change.ToString().Contains("ChallengeWindows", StringComparison.OrdinalIgnoreCase)));

        async Task<JsonElement?> FindAsync(string kind) => (await Witness.GetEventsAsync(kind))
            .Where(fields => NumberOf(fields, "epoch") == epoch).Select(static fields => (JsonElement?)fields).SingleOrDefault();
    }

    /// <summary>Logs the block timestamps, which show which step of a missed challenge was too late.</summary>
    private async Task RecordChallengeStepsAsync()
    {
        string[] kinds = ["EpochChangeDone", "ChallengeNonceRevealed", "ChallengeOpened", "ChallengeAnswersCommitted"];
        LedgerEventPage page = await Witness.Ledger.GetEventsAsync(from: 0, limit: 1000, kinds);
        foreach (IGrouping<ulong, LedgerEventAnswer> block in page.Events.GroupBy(static step => step.Height))
        {
            ulong dateMs = (await Witness.Ledger.GetBlockAsync(block.Key)).Header.TimestampMs;
            string steps = string.Join(", ", block.CountBy(static step => step.Kind).Select(static kind => $"{kind.Value} {kind.Key}"));
            _network.Note($"Block {block.Key} of {DateTimeOffset.FromUnixTimeMilliseconds((long)dateMs):HH:mm:ss.fff} has {steps}.");
        }
    }

    private async Task AssertOneLedgerAsync(OperatorHost[] operators)
    {
        ulong height = (await Task.WhenAll(operators.Select(static each => each.Ledger.GetInfoAsync())))
            .Min(static info => info.HeadHeight);
        byte[] expected = BcsFormat.ToBytes(await Witness.Ledger.GetBlockAsync(height));
        foreach (OperatorHost each in operators)
        {
            Assert.Equal(expected, BcsFormat.ToBytes(await each.Ledger.GetBlockAsync(height)));
            Assert.Empty((await each.GetConsensusAsync()).DoubleVotes);
        }

        foreach (ConsensusMemberBody member in (await Witness.GetConsensusAsync()).Members)
            _network.Note($"{member}");
        _network.Note(await Witness.RunAsync("walrus verify ledger $WALRUS_URL --genesis genesis.bin"));
    }

    private async Task MeasureResumingAsync(string cause, int targetSeconds)
    {
        long started = Stopwatch.GetTimestamp();
        await UntilStoredAsync(Witness, $"stores resumed after {cause}");
        Timing.Report($"stores resume after {cause}", Stopwatch.GetElapsedTime(started), TimeSpan.FromSeconds(targetSeconds));
    }

    private Task UntilStoredAsync(OperatorHost at, string what) =>
        _network.UntilAsync(what, async () => await _load.TryStoreAsync(at) is null);

    private Task RunAsync(OperatorHost[] operators, string command) =>
        Task.WhenAll(operators.Select(async each => _network.Note($"{each.Name}$ {command}\n{await each.RunAsync(command)}")));

    private static JsonElement RowOf(JsonElement fields, string table, string node) =>
        fields.GetProperty(table).EnumerateArray().Single(row => row.GetProperty("node").GetString() == node);

    private static ulong NumberOf(JsonElement fields, string name) =>
        ulong.Parse(fields.GetProperty(name).ToString(), CultureInfo.InvariantCulture);
}
