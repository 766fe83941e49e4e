using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;

namespace Walrus.Scenario.Tests.Gateway.Payments;

/// <summary>Tests the paying client against a gateway that charges for reads.</summary>
[Collection(PaidCollection.Name)]
public sealed class ReadPayerTests(PaidFixture fixture)
{
    private const int MiB = PaidNetwork.MiB;

    [Fact]
    public async Task The_payer_opens_a_channel_and_pays_for_a_blob_incrementally()
    {
        (BlobId blob, byte[] bytes) = await fixture.StoreAsync(5 * MiB / 2);
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 0);
        using MemoryStream read = new();
        ReadReceipt receipt = await Payer(reader, limit: 10_000).ReadAsync(blob, read, TestContext.Current.CancellationToken);
        Assert.Equal(bytes, read.ToArray());
        Assert.Equal(new ReadReceipt(bytes.Length, Vouchers: 3, Cost: 3 * PaidNetwork.Price, Deposited: 3 * PaidNetwork.Price), receipt);
        await PaidNetwork.SettleAsync(fixture.Network);
        Assert.Equal((ulong)bytes.Length, reader.Channel.SettledBytes);
        Assert.Equal(0ul, reader.Channel.Balance);
    }

    [Fact]
    public async Task Payers_of_the_same_account_continue_from_the_shared_channel_state()
    {
        (BlobId blob, byte[] bytes) = await fixture.StoreAsync(MiB);
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 0);
        ReadPayer first = Payer(reader, limit: 10_000);
        for (int turn = 1; turn <= 3; turn++)
        {
            using MemoryStream read = new();
            ReadReceipt receipt =
                await (turn == 2 ? first : Payer(reader, limit: 10_000)).ReadAsync(blob, read, TestContext.Current.CancellationToken);
            Assert.Equal(bytes, read.ToArray());
            Assert.Equal(PaidNetwork.Price, receipt.Cost);
        }

        Assert.Equal(3ul * MiB, (await reader.TermsAsync()).DeliveredBytes);
    }

    [Fact]
    public async Task A_read_over_the_cost_limit_fails_without_making_a_deposit()
    {
        (BlobId blob, _) = await fixture.StoreAsync(3 * MiB);
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 0);
        ReadTooDearException dear = await Assert.ThrowsAsync<ReadTooDearException>(
            () => Payer(reader, limit: 3 * PaidNetwork.Price - 1).ReadAsync(blob, Stream.Null, TestContext.Current.CancellationToken));
        Assert.Equal((3 * PaidNetwork.Price, 3 * PaidNetwork.Price - 1), (dear.Needed, dear.Limit));
        Assert.Null(reader.Find());
    }

    [Fact]
    public async Task A_deposit_fails_if_the_account_balance_is_too_low()
    {
        (BlobId blob, _) = await fixture.StoreAsync(MiB);
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 0, balance: PaidNetwork.Price - 1);
        TransactionAbortedException poor = await Assert.ThrowsAsync<TransactionAbortedException>(
            () => Payer(reader, limit: 10_000).ReadAsync(blob, Stream.Null, TestContext.Current.CancellationToken));
        Assert.Equal(Reason.EInsufficientBalance, poor.Reason);
    }

    [Fact]
    public async Task An_unknown_blob_costs_nothing()
    {
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 0);
        BlobRefusedException refused = await Assert.ThrowsAsync<BlobRefusedException>(
            () => Payer(reader, limit: 10_000)
                .ReadAsync(BlobId.Parse(new string('A', 43)), Stream.Null, TestContext.Current.CancellationToken));
        Assert.Contains("(BLOB_NOT_FOUND)", refused.Message, StringComparison.Ordinal);
        Assert.Null(reader.Find());
    }

    private ReadPayer Payer(TestReader reader, ulong limit) =>
        new(fixture.Network.Gateway, reader.Account, new ReadPaymentOptions { Limit = limit, StepBytes = MiB });
}
