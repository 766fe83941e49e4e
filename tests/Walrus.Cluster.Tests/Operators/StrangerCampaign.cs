using System.Diagnostics;
using System.Text.Json;
using Walrus.Client.Founding;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Cluster.Tests.Operators;

/// <summary>Four operators as real processes, while a <see cref="Stranger"/> does everything at once.</summary>
[Suite(Suite.Strangers)]
public sealed class StrangerCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Attack = TimeSpan.FromMinutes(10), FirstMinute = TimeSpan.FromMinutes(1);

    private OperatorNetwork _network = null!;

    private OperatorHost Witness => _network.Operators[0];

    public async ValueTask InitializeAsync() => _network = await OperatorNetwork.CreateAsync(output);

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_stranger_with_a_thousand_WAL_stops_no_store_epoch_or_challenge()
    {
        await _network.FoundAsync(operators: 4, epoch: "200s");
        BlobLoad before = new(_network), during = new(_network);
        await _network.UntilAsync("twenty blobs are stored", async () =>
            await before.TryStoreAsync(Witness) is null && before.Times.Count >= 20);
        using Stranger stranger = new(_network);
        using Ed25519Account payer = GatewayOf(_network.Operators[3]);
        await stranger.FundAsync(payer, wal: 1000);
        double funds = await stranger.GetBalanceAsync();
        await stranger.RegisterDustAsync();

        long began = Stopwatch.GetTimestamp();
        using CancellationTokenSource ending = new(Attack);
        Task attack = stranger.RunAsync(maxFee: Stranger.Wal / 10, ending.Token);
        Task storing = during.RunAsync([Witness], ending.Token);
        await RestartAsync(_network.Operators[2]);
        await Task.WhenAll(attack, storing);

        double spent = funds - await stranger.GetBalanceAsync();
        _network.Note($"The stranger spent {spent:F0} WAL. {during}. {(await Witness.Ledger.GetInfoAsync()).Fees}");
        Assert.Equal(0, during.Failures);
        TimeSpan[] later = [.. during.Times.Where(it => Stopwatch.GetElapsedTime(began, it.Ended) > FirstMinute).Select(it => it.Took)];
        TimeSpan usual = Median(before.Times.Skip(5).Select(static it => it.Took));
        Timing.Report($"the median store under attack, against {usual.TotalMilliseconds:F0} ms before", Median(later) / usual, target: 3);
        Timing.Report("the slowest store after the first minute, against the median before", later.Max() / usual, target: 3);
        await during.ReadAllAsync(_network.Operators[2]);
        await AssertNothingIsLostAsync();
    }

    [Fact]
    public async Task A_rich_operator_cannot_outbid_a_due_extension()
    {
        await _network.FoundAsync(operators: 4, epoch: "1h");
        await _network.UntilAsync("the network stores", async () => await new BlobLoad(_network).TryStoreAsync(Witness) is null);
        ObjectId blob = (await Witness.Blobs.StoreAsync(new byte[1000], epochs: 1)).Object!.Value;
        using Stranger rich = new(_network);
        using Ed25519Account payer = GatewayOf(_network.Operators[3]), owner = GatewayOf(Witness);
        await rich.FundAsync(payer, wal: (await Witness.Ledger.GetAccountAsync(payer.Address)).Balance / Stranger.Wal - 1);

        using CancellationTokenSource ending = new();
        Task attack = rich.RunAsync(maxFee: 1000 * Stranger.Wal, ending.Token);
        try
        {
            await _network.UntilAsync("a store costs more than a client of 1.0 offers", async () =>
                (await Witness.Ledger.GetInfoAsync()).Fees is { } fees && fees.StoreFee.Value > 4 * fees.DefaultMaxFee.Value);
            long began = Stopwatch.GetTimestamp();
            TransactionEffects effects =
                await new AccountClient(Witness.Ledger, owner).SubmitAsync(new TransactionBuilder().Add(new ExtendBlob(blob, 1)));
            Timing.Report("a due extension under attack", Stopwatch.GetElapsedTime(began), TimeSpan.FromSeconds(60));
            Assert.InRange(effects.Cost.Other, 1ul, 100ul);
        }
        finally
        {
            await ending.CancelAsync();
            await attack;
        }
    }

    private static Ed25519Account GatewayOf(OperatorHost each) =>
        new KeyRing(Path.Combine(each.Host.Folder, "keys"), seed: null).Account(NetworkFounder.GatewayAccount);

    private static TimeSpan Median(IEnumerable<TimeSpan> times) => times.Order().ElementAt(times.Count() / 2);

    /// <summary>Early in an epoch, so that it is back for the challenge.</summary>
    private async Task RestartAsync(OperatorHost victim)
    {
        await _network.UntilAsync("the second epoch has begun", async () => (await Witness.Ledger.GetInfoAsync()).Epoch.Value >= 2);
        await victim.KillAsync();
        ulong left = (await Witness.Ledger.GetInfoAsync()).HeadHeight;
        await _network.UntilAsync("it has missed blocks", async () => (await Witness.Ledger.GetInfoAsync()).HeadHeight > left + 10);
        await victim.RestartAsync();
        ulong back = (await Witness.Ledger.GetInfoAsync()).HeadHeight;
        await _network.UntilAsync($"{victim.Name} votes again", async () =>
            (await Witness.GetConsensusAsync()).RecentBlocks.Any(block => block.Height > back && block.Voters.Contains(victim.Name)));
    }

    private async Task AssertNothingIsLostAsync()
    {
        LedgerInfo info = await Witness.Ledger.GetInfoAsync();
        IEnumerable<(string, int)> founded = _network.Operators.Select(static each => (each.Name, 25));
        Assert.Equal(founded, info.Members.Select(static member => (member.Name, member.Shards.Length)).Order());
        JsonElement[] challenges = await Witness.GetEventsAsync("ChallengeSettled");
        Assert.InRange(challenges.Length, 2, 4);
        foreach (JsonElement member in challenges.SelectMany(static settled => settled.GetProperty("members").EnumerateArray()))
            Assert.Empty(member.GetProperty("unproven").EnumerateArray());
        foreach (OperatorHost each in _network.Operators)
        {
            long peak = await each.Service!.GetPeakBytesAsync();
            _network.Note($"{each.Name} had at most {peak >> 20} MiB.");
            Assert.InRange(peak, 0, 1_000_000_000);
        }
    }
}
