using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Gateway;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Payments;

/// <summary>Tests a gateway's payment accounting in isolation, on the shared network's ledger.</summary>
[Collection(PaidCollection.Name)]
public sealed class AdmissionTests(PaidFixture fixture, PostgresServer postgres)
{
    private const int MiB = PaidNetwork.MiB;

    private WalrusNetwork Network => fixture.Network;

    [Fact]
    public async Task A_read_is_not_admitted_if_its_voucher_cannot_be_saved()
    {
        FailingStore store = new() { IsFull = true };
        using ReaderAccounts accounts = Accounts(store);
        using ReadSettler settler = Settler(accounts);
        ReadPayments payments = Payments(accounts, settler);
        TestReader reader = await TestReader.StartAsync(Network, deposit: 100_000);
        await Assert.ThrowsAsync<IOException>(
            async () => await payments.AdmitAsync(Request(reader.Sign(MiB)), MiB, TestContext.Current.CancellationToken));
        Assert.Equal(0ul, accounts.Unpaid.Bytes);
        store.IsFull = false;
        using (await payments.AdmitAsync(Request(reader.Sign(2 * MiB)), MiB, TestContext.Current.CancellationToken))
            Assert.Equal((ulong)MiB, accounts.Unpaid.Bytes);
        Assert.Equal(0ul, accounts.Unpaid.Bytes);
    }

    [Fact]
    public async Task Vouchers_are_saved_before_delivery_and_settled_after_a_restart()
    {
        MemoryVoucherStore store = new();
        TestReader[] readers = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TestReader.StartAsync(Network, deposit: 100_000)));
        using ReaderAccounts lost = Accounts(store);
        using ReadSettler never = Settler(lost);
        ReadPayments payments = Payments(lost, never);
        foreach (TestReader reader in readers)
            _ = await payments.AdmitAsync(Request(reader.Sign(MiB)), MiB, TestContext.Current.CancellationToken);
        Assert.Equal(3ul * MiB, lost.Unpaid.Bytes);

        // Simulate a restart that loses all in-memory state.
        using ReaderAccounts found = Accounts(store);
        await found.LoadAsync(TestContext.Current.CancellationToken);
        await found.AdoptAsync();
        Assert.Equal(3ul * MiB, found.Unpaid.Bytes);
        using ReadSettler settler = Settler(found);
        await settler.SettleAsync(TestContext.Current.CancellationToken);
        Assert.All(readers, static reader => Assert.Equal((ulong)MiB, reader.Channel.SettledBytes));
        Assert.Equal(0ul, found.Unpaid.Bytes);
    }

    [Fact]
    public async Task A_reader_is_removed_when_its_channel_is_closed()
    {
        MemoryVoucherStore store = new();
        TestReader reader = await TestReader.StartAsync(Network, deposit: 100_000);
        using ReaderAccounts accounts = Accounts(store);
        using ReadSettler settler = Settler(accounts);
        using (await Payments(accounts, settler).AdmitAsync(Request(reader.Sign(1000)), 1000, TestContext.Current.CancellationToken))
            Assert.Single(await store.LoadAsync(TestContext.Current.CancellationToken));
        await accounts.SweepAsync();
        Assert.Single(await store.LoadAsync(TestContext.Current.CancellationToken));
        Epoch from = await reader.Channels.CloseAsync(TestContext.Current.CancellationToken);
        await Network.Clock.AdvanceEpochsAsync(from.Value - reader.Epoch.Value, TestContext.Current.CancellationToken);
        await reader.Channels.WithdrawAsync(TestContext.Current.CancellationToken);
        await accounts.SweepAsync();
        Assert.Empty(await store.LoadAsync(TestContext.Current.CancellationToken));
        Assert.Null(accounts.Find(reader.Account.Address));
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Gateways_with_one_account_deliver_only_what_the_vouchers_cover()
    {
        CancellationToken test = TestContext.Current.CancellationToken;
        using SharedSpending shared = new(await postgres.CreateDatabaseAsync("vouchers"));
        using ReaderAccounts one = Accounts(new MemoryVoucherStore(), shared), two = Accounts(new MemoryVoucherStore(), shared);
        using ReadSettler ofOne = Settler(one), ofTwo = Settler(two);
        ReadPayments[] gateways = [Payments(one, ofOne), Payments(two, ofTwo)];
        TestReader reader = await TestReader.StartAsync(Network, deposit: 100_000);

        Assert.Equal([null, Reason.EVoucherReplayed], (await Task.WhenAll(ReadAsync(0, MiB), ReadAsync(1, MiB))).Order());
        Assert.Null(await ReadAsync(0, 2 * MiB));
        Assert.Equal(2ul * MiB, (await gateways[1].TermsForAsync(reader.Account.Address, test)).Channel!.DeliveredBytes);
        Assert.Equal(PaymentReason.VoucherInsufficient, await ReadAsync(1, 2 * MiB + 1));

        // A read that delivers nothing is credited.
        (await gateways[1].AdmitAsync(Request(reader.Sign(3 * MiB)), MiB, test)).Dispose();
        Assert.Null(await ReadAsync(1, 3 * MiB + 1));
        Assert.Equal(PaymentReason.VoucherInsufficient, await ReadAsync(0, 4 * MiB - 1));

        await ofTwo.SettleAsync(test);
        await ofOne.SettleAsync(test);
        Assert.Equal((3ul * MiB + 1, 0ul, 0ul), (reader.Channel.SettledBytes, one.Unpaid.Bytes, two.Unpaid.Bytes));

        async Task<string?> ReadAsync(int gateway, ulong total)
        {
            Exception? refusal = await Record.ExceptionAsync(async () =>
            {
                using PaidRead read = await gateways[gateway].AdmitAsync(Request(reader.Sign(total)), MiB, test);
                read.Count(static () => MiB, new());
            });
            return refusal is null ? null : Assert.IsType<RefusalException>(refusal).Reason;
        }
    }

    [Fact]
    public async Task Requests_for_terms_use_one_connection_of_the_database_at_a_time()
    {
        SlowUses shared = new();
        using ReaderAccounts accounts = Accounts(new MemoryVoucherStore(), shared);
        using ReadSettler settler = Settler(accounts);
        ReadPayments payments = Payments(accounts, settler);
        TestReader reader = await TestReader.StartAsync(Network, deposit: 100_000);
        await payments.TermsForAsync(reader.Account.Address, TestContext.Current.CancellationToken);
        TaskCompletionSource<ChannelUse> answer = new();
        (shared.Answer, shared.Reads) = (answer.Task, 0);

        Task[] requests = [.. Enumerable.Range(0, 5).Select(_ => payments.TermsForAsync(reader.Account.Address, default).AsTask())];

        Assert.Equal(1, shared.Reads);
        answer.SetResult(default);
        await Task.WhenAll(requests);
    }

    private ReaderAccounts Accounts(IVoucherStore store, IChannelUses? shared = null) =>
        new(Network.Ledger, PaidNetwork.GatewayOf(Network), store, new SettlementOptions { BatchBytes = 8 * MiB }, shared);

    private ReadSettler Settler(ReaderAccounts accounts)
    {
        AccountSubmitter submitter = Network.Services(0).GetRequiredService<AccountSubmitters>()
            .For(Network.Services(0).GetRequiredService<ProcessAccount>().Account);
        return new ReadSettler(
            Network.Ledger, accounts, new ReadSettlement(Network.Ledger, accounts, submitter, NullLogger<ReadSettlement>.Instance),
            new SettlementOptions(),
            Network.Services(0).GetRequiredService<NetworkClock>(), NullLogger<ReadSettler>.Instance);
    }

    private ReadPayments Payments(ReaderAccounts accounts, ReadSettler settler) =>
        new(Network.Ledger, accounts, settler, PaidNetwork.GatewayOf(Network), Network.Services(0).GetRequiredService<NetworkClock>());

    private static HttpRequest Request(string voucher)
    {
        DefaultHttpContext http = new();
        http.Request.Headers[VoucherHeader.Name] = voucher;
        return http.Request;
    }

    private sealed class SlowUses : IChannelUses
    {
        public Task<ChannelUse> Answer { get; set; } = Task.FromResult(default(ChannelUse));

        public int Reads { get; set; }

        public Task<ChannelUse> ReadAsync(ObjectId channel)
        {
            Reads++;
            return Answer;
        }

        public Task<bool> TryReplaceAsync(ObjectId channel, ChannelUse seen, ChannelUse next) => throw new NotSupportedException();

        public Task DeleteAsync(ObjectId channel) => Task.CompletedTask;
    }

    private sealed class FailingStore : IVoucherStore
    {
        private readonly MemoryVoucherStore _inner = new();

        public bool IsFull { get; set; }

        public ValueTask<IReadOnlyList<StoredVoucher>> LoadAsync(CancellationToken cancellation) => _inner.LoadAsync(cancellation);

        public ValueTask SaveAsync(StoredVoucher voucher) => IsFull ? throw new IOException("no space left") : _inner.SaveAsync(voucher);

        public ValueTask DeleteAsync(Address reader) => _inner.DeleteAsync(reader);
    }
}
