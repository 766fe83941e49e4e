using System.Net;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class AccountTransactionTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    private const ulong Wal = 1_000_000_000;

    [Fact]
    public async Task Equal_calls_of_two_processes_are_two_transactions()
    {
        byte[] seed = NewBytes(32);
        using WalrusAccount first = WalrusAccount.FromSeed(seed), second = WalrusAccount.FromSeed(seed);
        await Network.Holder.PayAsync(first.Address, 10 * Wal);
        using WalrusClient twin = Network.CreateClient(new() { Account = second });
        const int Overtaken = 5;
        int sent = 0;
        using WalrusClient walrus = Intercept(Options(false) with { Account = first }, async (request, forward) =>
        {
            if (Asks(request, "/transactions") && sent++ < Overtaken)
                await twin.Account.StakeAsync("node-1", Wal);
            return await forward();
        });

        await walrus.Account.StakeAsync("node-1", Wal);

        Assert.Equal(Overtaken + 1, (await walrus.Account.ListStakesAsync()).Count);
    }

    [Fact]
    public async Task A_transaction_whose_answers_are_all_lost_has_an_unknown_outcome()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        SignedTransaction? sent = null;
        using WalrusClient walrus = Intercept(Options(false) with { Account = account }, async (request, forward) =>
        {
            if (!Asks(request, "/transactions"))
                return await forward();
            sent = SignedTransaction.FromBytes(await request.Content!.ReadAsByteArrayAsync());
            (await forward()).Dispose();
            return new HttpResponseMessage(HttpStatusCode.GatewayTimeout);
        });

        WalrusException failure = await FailsAsync(WalrusError.Unavailable, walrus.Account.StakeAsync("node-1", Wal));

        Assert.True(failure.MayHavePaid);
        Assert.StartsWith($"The outcome of transaction {sent!.Digest} is unknown", failure.Message, StringComparison.Ordinal);
        Assert.Single(await walrus.Account.ListStakesAsync());
    }

    [Fact]
    public async Task A_batch_leaves_room_for_its_salt()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        List<int> sizes = [];
        using WalrusClient walrus = Intercept(Options(false) with { Account = account }, async (request, forward) =>
        {
            if (Asks(request, "/transactions"))
                sizes.Add(SignedTransaction.FromBytes(await request.Content!.ReadAsByteArrayAsync()).Transaction.Commands.Length);
            return await forward();
        });

        await walrus.Account.SubmitAllAsync(
            Enumerable.Repeat(new TransferWal(account.Address, 1), 64), static (all, transfer) => all.Add(transfer), 1,
            TestContext.Current.CancellationToken);

        Assert.Equal([64, 2], sizes);
    }

    [Fact]
    public async Task A_stake_that_is_overtaken_still_leaves_enough_to_withdraw()
    {
        byte[] seed = NewBytes(32);
        using WalrusAccount first = WalrusAccount.FromSeed(seed), second = WalrusAccount.FromSeed(seed);
        await Network.Holder.PayAsync(first.Address, 2 * Wal);
        using WalrusClient twin = Network.CreateClient(new() { Account = second });
        using WalrusClient walrus = Intercept(Options(false) with { Account = first }, async (request, forward) =>
        {
            if (Asks(request, "/transactions"))
                await twin.Account.StakeAsync("node-1", Wal);
            return await forward();
        });

        Assert.False((await FailsAsync(WalrusError.Refused, walrus.Account.StakeAsync("node-1", Wal))).MayHavePaid);

        Assert.Equal(Wal, await walrus.Account.GetBalanceAsync());
    }

    [Fact]
    public async Task A_stake_leaves_enough_to_withdraw_it()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        using WalrusClient walrus = Network.CreateClient(new() { Account = account });
        ulong balance = await walrus.Account.GetBalanceAsync();

        Assert.False((await FailsAsync(WalrusError.Refused, walrus.Account.StakeAsync("node-1", balance))).MayHavePaid);
        await walrus.Account.WithdrawAsync(await walrus.Account.StakeAsync("node-1", balance - Wal / 1000));

        Assert.Equal(balance, await walrus.Account.GetBalanceAsync());
    }
}
