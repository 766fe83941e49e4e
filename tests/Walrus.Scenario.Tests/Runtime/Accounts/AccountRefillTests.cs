using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Accounts;

public sealed class AccountRefillTests : IAsyncDisposable
{
    private const ulong Wal = SpendingDependencies.Wal;

    private static readonly Address Account = new KeyRing(folder: null, seed: 5).Account("buckets").Address;

    private WalrusNetwork _network = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ulong BalanceInWal => _network.Ledger.Read(static machine => machine.FindAccount(Account)?.Balance ?? 0) / Wal;

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Yearly_cap_is_enforced_across_concurrent_and_restarted_processes()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Silos = 2, StartTime = new(2026, 12, 31, 23, 50, 0, TimeSpan.Zero) });
        AccountRefill first = Start(), second = Start(silo: 1);
        await Task.WhenAll(first.TopUpAsync(Account, 1500 * Wal, Cancel), second.TopUpAsync(Account, 2500 * Wal, Cancel));
        await _network.Ledger.CatchUpAsync(Cancel);
        Assert.Equal(3000ul, BalanceInWal);
        Assert.Null(first.Obstacle);

        await Task.WhenAll(first.TopUpAsync(Account, ulong.MaxValue, Cancel), second.TopUpAsync(Account, 60_000 * Wal, Cancel));
        await Start().TopUpAsync(Account, ulong.MaxValue, Cancel);
        await Start(cap: 50_000).TopUpAsync(Account, ulong.MaxValue, Cancel);
        Assert.Equal(100_000ul, BalanceInWal);
        Assert.Equal("Its refills for 2026 are used up. Raise --s3-refill above 100000.", first.Obstacle);

        await Start(cap: 110_000).TopUpAsync(Account, ulong.MaxValue, Cancel);
        Assert.Equal(110_000ul, BalanceInWal);

        await _network.Clock.AdvanceEpochsAsync(1, Cancel);
        await first.TopUpAsync(Account, ulong.MaxValue, Cancel);
        Assert.Equal(210_000ul, BalanceInWal);
    }

    [Fact]
    public async Task Forecast_accounts_for_the_cap_and_the_treasury_balance()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        DateTimeOffset now = _network.Clock.Read().Now;
        Assert.Null(Start().RunsOut(balance: 0, frostPerDay: 270.0 * Wal));
        Assert.Equal(now.AddDays(105), Start().RunsOut(5000 * Wal, frostPerDay: 1000.0 * Wal));
        Assert.Equal(now.AddDays(5), Start(cap: 0).RunsOut(5000 * Wal, frostPerDay: 1000.0 * Wal));

        AccountSubmitter treasury = _network.SubmitterOf(_network.Keys.Account(NetworkFounder.TreasuryAccount));
        ulong funds = _network.Ledger.Read(machine => machine.FindAccount(treasury.Address)!.Balance);
        await treasury.SubmitAsync(new TransactionBuilder().Add(new BurnWal(funds - 104_500 * Wal)), Cancel);
        Assert.Equal(now.AddDays(400), Start().RunsOut(balance: 0, frostPerDay: 10.0 * Wal));
        await Start().TopUpAsync(Account, ulong.MaxValue, Cancel);
        Assert.Equal(4000ul, BalanceInWal);
        Assert.Contains("the treasury cannot spare", Start().Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refills_require_an_explicit_cap_when_the_committee_orders_the_ledger()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 2, Operators = 2, OpenNetwork = true });
        await Start().TopUpAsync(Account, Wal, Cancel);
        Assert.Equal(0ul, BalanceInWal);
        await Start(cap: 2000).TopUpAsync(Account, Wal, Cancel);
        Assert.Equal(1000ul, BalanceInWal);
    }

    /// <summary>Creates a refill with no cached state, as after a restart.</summary>
    private AccountRefill Start(int silo = 0, int? cap = null)
    {
        SpendingDependencies parts = new() { Treasury = _network.Keys.Account(NetworkFounder.TreasuryAccount), RefillWalPerYear = cap };
        return ActivatorUtilities.CreateInstance<AccountRefill>(_network.Services(silo), parts);
    }
}
