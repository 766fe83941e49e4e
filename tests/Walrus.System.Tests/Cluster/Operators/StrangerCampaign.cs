using System.Diagnostics;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>
/// Runs four operators as real processes while a <see cref="Stranger"/> performs all of its attacks at once. The threat model requires
/// a limit on new connections in front of the nodes. These tests have no such limit, so the attacker paces its own connections.
/// </summary>
[Suite(Suite.Strangers)]
[CollectionDefinition(nameof(StrangerCampaign), DisableParallelization = true), Collection(nameof(StrangerCampaign))]
[Needs(Tool.Hosts)]
public sealed class StrangerCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private const ulong Quarter = Genesis.Supply / 4;

    private static readonly TimeSpan Attack = TimeSpan.FromMinutes(10), FirstMinute = TimeSpan.FromMinutes(1);

    private OperatorNetwork _network = null!;

    private OperatorHost Witness => _network.Operators[0];

    public async ValueTask InitializeAsync() => _network = await OperatorNetwork.CreateAsync(output);

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task An_attacker_with_a_thousand_WAL_cannot_block_writes_epochs_or_challenges()
    {
        await _network.FoundAsync(operators: 4, epoch: "200s");
        BlobLoad before = new(_network), during = new(_network);
        ulong atStart = await GetFundsAsync();
        await _network.UntilAsync("twenty blobs are stored", async () =>
            await before.TryStoreAsync(Witness) is null && before.Times.Count >= 20);
        ulong atAttack = await GetFundsAsync();
        using Stranger stranger = new(_network);
        using Ed25519Account payer = _network.Operators[3].LoadGatewayAccount();
        await stranger.FundAsync(payer, wal: 1000);
        double funds = await stranger.GetBalanceAsync();
        await stranger.RegisterDustAsync();

        long began = Stopwatch.GetTimestamp();
        using CancellationTokenSource ending = new(Attack);
        Task attack = stranger.RunAsync(maxFee: Stranger.Wal / 10, ending.Token);
        Task storing = during.RunAsync([Witness], ending.Token);
        (long killed, long back) = await RestartAsync(_network.Operators[2]);
        await Task.WhenAll(attack, storing);

        double spent = funds - await stranger.GetBalanceAsync();
        _network.Note($"The stranger spent {spent:F0} WAL. {during}. {(await Witness.Ledger.GetInfoAsync()).Fees}");
        _network.Note($"On average, a store cost {(atStart - atAttack) / (ulong)before.Times.Count} FROST before, "
            + $"and {(atAttack - await GetFundsAsync()) / (ulong)during.Times.Count} FROST under attack.");
        Assert.Equal(0, during.Failures);
        TimeSpan usual = Median(before.Times.Skip(5).Select(static it => it.Took));
        var later = during.Times.Where(it => Stopwatch.GetElapsedTime(began, it.Ended) > FirstMinute).ToList();
        ReportSlowdown("after the first minute", [.. later.Select(static it => it.Took)], usual);
        ReportSlowdown("with all operators up", [.. from it in later where it.Ended < killed || it.Ended > back select it.Took], usual);
        await during.ReadAllAsync(_network.Operators[2]);
        await AssertNothingIsLostAsync();
    }

    [Fact]
    public async Task A_rich_operator_cannot_outbid_the_extension_of_an_expiring_blob()
    {
        Release old = await Release.BuildPreviousAsync();
        await _network.FoundAsync(operators: 4, epoch: "1h", change: genesis => Enrich(genesis, _network.Operators[3]));
        await _network.UntilAsync("the network stores", async () => await new BlobLoad(_network).TryStoreAsync(Witness) is null);
        ObjectId first = (await Witness.Blobs.StoreAsync(new byte[1000], epochs: 1)).Object!.Value;
        ObjectId second = (await Witness.Blobs.StoreAsync(new byte[1001], epochs: 1)).Object!.Value;
        using Stranger rich = new(_network);
        using Ed25519Account payer = _network.Operators[3].LoadGatewayAccount(), owner = Witness.LoadGatewayAccount();
        await rich.FundAsync(payer, Quarter / Stranger.Wal);
        await rich.RegisterDustAsync();

        using CancellationTokenSource ending = new();
        Task attack = rich.RunAsync(maxFee: 100_000 * Stranger.Wal, ending.Token);
        try
        {
            await _network.UntilAsync("a store costs more than the default offer", async () =>
                (await Witness.Ledger.GetInfoAsync()).Fees is { } fees && fees.StoreFee.Value > 4 * fees.DefaultMaxFee.Value);
            await ExtendAsync("this release", () =>
                new AccountClient(Witness.Ledger, owner).SubmitAsync(new TransactionBuilder().Add(new ExtendBlob(first, 1))));
            Witness.Release = old;
            await ExtendAsync("the command of 1.6", () =>
                Witness.RunAsync($"walrus extend --blob-obj-id {second} --epochs-extended 1 --wallet keys/gateway.account.key"));
        }
        finally
        {
            await ending.CancelAsync();
            await attack;
        }
    }

    private static TimeSpan Median(IEnumerable<TimeSpan> times) => times.Order().ElementAt(times.Count() / 2);

    private static void ReportSlowdown(string when, TimeSpan[] times, TimeSpan usual)
    {
        Timing.Report($"the median store {when}, against {usual.TotalMilliseconds:F0} ms before", Median(times) / usual, target: 3);
        Timing.Report($"the slowest store {when}", times.Max() / usual, target: 3);
        Timing.Report($"of {times.Length} stores {when}, those over three times slower", times.Count(took => took > 3 * usual), target: 0);
    }

    /// <summary>Takes a quarter of all WAL out of the nodes' stakes, in equal parts, and gives it to one operator.</summary>
    private static Genesis Enrich(Genesis genesis, OperatorHost rich)
    {
        using Ed25519Account gateway = rich.LoadGatewayAccount();
        return genesis with
        {
            Nodes = [.. genesis.Nodes.Select(node => node with { Stake = node.Stake - (Quarter / (ulong)genesis.Nodes.Length) })],
            Accounts = [.. genesis.Accounts.Select(it => it.Address == gateway.Address ? it with { Balance = it.Balance + Quarter } : it)],
        };
    }

    /// <summary>Returns the balance of the witness's gateway account, in FROST.</summary>
    private async Task<ulong> GetFundsAsync()
    {
        using Ed25519Account gateway = Witness.LoadGatewayAccount();
        return (await Witness.Ledger.GetAccountAsync(gateway.Address)).Balance;
    }

    /// <summary>
    /// Extends a blob by one epoch and checks the cost: 100 FROST for the storage, plus a smaller fee at the floor price.
    /// </summary>
    private async Task ExtendAsync(string who, Func<Task> extend)
    {
        ulong funds = await GetFundsAsync();
        long began = Stopwatch.GetTimestamp();
        await extend();
        Timing.Report($"a due extension by {who} under attack", Stopwatch.GetElapsedTime(began), TimeSpan.FromSeconds(60));
        ulong cost = funds - await GetFundsAsync();
        _network.Note($"It cost {cost} FROST. {(await Witness.Ledger.GetInfoAsync()).Fees}");
        Assert.InRange(cost, GenesisDefaults.StoragePrice + 1, GenesisDefaults.StoragePrice + 100);
    }

    /// <summary>
    /// Restarts an operator early in an epoch, so that it is back in time for the challenge. Returns the period of its downtime.
    /// </summary>
    private async Task<(long Killed, long Back)> RestartAsync(OperatorHost victim)
    {
        await _network.UntilAsync("the second epoch has begun", async () => (await Witness.Ledger.GetInfoAsync()).Epoch.Value >= 2);
        long killed = Stopwatch.GetTimestamp();
        await victim.KillAsync();
        ulong left = (await Witness.Ledger.GetInfoAsync()).HeadHeight;
        await _network.UntilAsync("it has missed blocks", async () => (await Witness.Ledger.GetInfoAsync()).HeadHeight > left + 10);
        await victim.RestartAsync();
        ulong back = (await Witness.Ledger.GetInfoAsync()).HeadHeight;
        await _network.UntilAsync($"{victim.Name} votes again", async () =>
            (await Witness.GetConsensusAsync()).RecentBlocks.Any(block => block.Height > back && block.Voters.Contains(victim.Name)));
        return (killed, Stopwatch.GetTimestamp());
    }

    private async Task AssertNothingIsLostAsync()
    {
        LedgerInfo info = await Witness.Ledger.GetInfoAsync();
        IEnumerable<(string, int)> founded = _network.Operators.Select(static each => (each.Name, 25));
        Assert.Equal(founded, info.Members.Select(static member => (member.Name, member.Shards.Length)).Order());
        foreach (OperatorHost each in _network.Operators)
        {
            long peak = await each.Service!.GetPeakBytesAsync();
            _network.Note($"{each.Name} had at most {peak >> 20} MiB.");
            Assert.InRange(peak, 0, 1_000_000_000);
        }

        JsonElement[] challenges = await Witness.GetEventsAsync("ChallengeSettled");
        foreach (JsonElement settled in challenges)
        {
            IEnumerable<int> unproven = settled.GetProperty("members").EnumerateArray()
                .Select(static member => member.GetProperty("unproven").GetArrayLength());
            _network.Note($"Epoch {settled.GetProperty("epoch")} left these many shards unproven: {string.Join(", ", unproven)}.");
        }

        Assert.InRange(challenges.Length, 2, 4);
        foreach (JsonElement member in challenges.SelectMany(static settled => settled.GetProperty("members").EnumerateArray()))
            Assert.Empty(member.GetProperty("unproven").EnumerateArray());
    }
}
