using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;

namespace Walrus.Network.Tests.Gateway.Payments;

public sealed class ReaderAccountTests
{
    private const ulong MiB = 1 << 20;
    private const ulong Batch = 4 * MiB;
    private const ulong Price = 10;

    private static readonly NetworkId Network = new(default);
    private static readonly Epoch Now = new(1);
    private static readonly Ed25519Account Reader = Ed25519Account.FromSeed(new byte[32]);
    private static readonly ReadChannel Channel =
        new(new ObjectId(default(Bytes32)), new ChannelParties(Reader.Address, default), 1_000_000, 0, null);
    private static readonly SettlementOptions Options = new() { BatchBytes = Batch };

    [Fact]
    public void Written_off_bytes_are_removed_from_the_unpaid_total_but_remain_owed_by_the_reader()
    {
        UnpaidTotal total = new(Batch);
        using ReaderAccount account = new(Network, Channel, null, Options, total);
        Assert.True(Accept(account, Batch));
        Assert.True(account.TryReserve(Batch));
        Assert.Equal(Batch, total.Bytes);
        account.WriteOff();
        Assert.Equal((0ul, 0), (total.Bytes, total.Readers));
        Assert.Null(account.FindUnsettled());

        // To keep reading, the reader must cover its debt, which is settled first.
        Assert.Equal(Batch + 1, account.TermsFor(1).RequiredBytes);
        Assert.True(Accept(account, Batch + MiB));
        Assert.False(account.TryReserve(MiB));
        UnsettledVoucher owed = account.FindUnsettled()!;
        account.Settled(owed, Channel with { SettledBytes = Batch + MiB });
        Assert.True(account.TryReserve(MiB));
        Assert.Equal(0ul, total.Bytes);
    }

    [Fact]
    public void A_read_is_settled_only_after_it_has_finished_and_delivered_data()
    {
        using ReaderAccount account = new(Network, Channel, null, Options, new UnpaidTotal(Batch));
        Assert.True(Accept(account, MiB));
        Assert.True(account.TryReserve(MiB));
        Assert.Null(account.FindUnsettled(whileReading: false));
        account.Close(undelivered: MiB, new Dictionary<ObjectId, long>());
        Assert.Null(account.FindUnsettled(whileReading: false));
        Assert.True(Accept(account, MiB + 1));
        Assert.True(account.TryReserve(MiB));
        account.Close(undelivered: 0, new Dictionary<ObjectId, long>());
        Assert.NotNull(account.FindUnsettled(whileReading: false));
    }

    [Fact]
    public void An_account_is_restored_from_its_saved_state()
    {
        UnpaidTotal total = new(Batch);
        using ReaderAccount before = new(Network, Channel, null, Options, total);
        Accept(before, 3 * MiB);
        before.TryReserve(2 * MiB);
        before.Close(MiB / 2, new Dictionary<ObjectId, long> { [new ObjectId(default(Bytes32))] = 77 });

        UnpaidTotal fresh = new(Batch);
        using ReaderAccount after = new(Network, Channel, before.ToStore(), Options, fresh);
        Assert.Equal(before.TermsFor(5), after.TermsFor(5));
        Assert.Equal(total.Bytes, fresh.Bytes);
        UnsettledVoucher unsettled = after.FindUnsettled()!;
        Assert.Equal(before.FindUnsettled()!.Voucher, unsettled.Voucher);
        Assert.Equal([new ServedBytes(new ObjectId(default(Bytes32)), 77)], unsettled.Served);
        after.Settled(unsettled, Channel with { SettledBytes = 3 * MiB });
        Assert.Null(after.FindUnsettled());
        Assert.Empty(after.ToStore()!.Served);

        // The process was killed after settling but before saving. The nodes have already been paid.
        using ReaderAccount late = new(Network, Channel with { SettledBytes = 3 * MiB }, before.ToStore(), Options, fresh);
        Assert.Null(late.FindUnsettled());
        Assert.Empty(late.ToStore()!.Served);
    }

    [Fact]
    public void A_stale_channel_state_does_not_replace_a_newer_one()
    {
        UnpaidTotal total = new(Batch);
        using ReaderAccount account = new(Network, Channel, null, Options, total);
        account.Follow(Channel with { SettledBytes = 5, WithdrawableFrom = new Epoch(3) });
        account.Follow(Channel);
        account.Follow(Channel with { SettledBytes = 5 });
        account.Follow(Channel with { Id = new ObjectId(new Bytes32([.. Enumerable.Repeat((byte)1, 32)])), SettledBytes = 9 });
        Assert.Equal(Channel with { SettledBytes = 5, WithdrawableFrom = new Epoch(3) }, account.Channel);
    }

    [Fact, Scenario]
    public void The_unpaid_total_never_exceeds_one_batch_for_any_sequence_of_operations() =>
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, 4], Gen.ULong[1, 6 * MiB]).Array[1, 60].ForAll(steps =>
        {
            UnpaidTotal total = new(Batch);
            ReaderAccount[] accounts = [.. Enumerable.Range(0, 3).Select(_ => new ReaderAccount(Network, Channel, null, Options, total))];
            ulong[] delivered = new ulong[3], lost = new ulong[3];
            foreach ((int who, int what, ulong bytes) in steps)
            {
                ReaderAccount account = accounts[who];
                switch (what)
                {
                    case 0 or 1:
                        Accept(account, account.TermsFor(bytes).RequiredBytes);
                        if (account.TryReserve(bytes))
                            delivered[who] += bytes;
                        break;
                    case 2 when account.TermsFor(0).DeliveredBytes is var most and > 0:
                        ulong back = Math.Min(bytes, Math.Min(most, most - Math.Min(most, account.Channel.SettledBytes)));
                        account.Close(back, new Dictionary<ObjectId, long>());
                        delivered[who] -= back;
                        lost[who] = Math.Min(lost[who], delivered[who] - Math.Min(delivered[who], account.Channel.SettledBytes));
                        break;
                    case 3 when account.FindUnsettled() is { } unsettled:
                        account.Settled(unsettled, account.Channel with { SettledBytes = unsettled.Voucher.Voucher.CumulativeBytes });
                        lost[who] = 0;
                        break;
                    case 4:
                        account.WriteOff();
                        lost[who] = delivered[who] - Math.Min(delivered[who], account.Channel.SettledBytes);
                        break;
                }

                ulong owed = 0;
                for (int i = 0; i < accounts.Length; i++)
                    owed += delivered[i] - Math.Min(delivered[i], accounts[i].Channel.SettledBytes) - lost[i];
                Assert.Equal(owed, total.Bytes);
                Assert.True(owed <= Batch);
            }
        }, iter: 300);

    private static bool Accept(ReaderAccount account, ulong promise) =>
        account.Accept(SignedVoucher.Sign(new Voucher(Channel.Id, promise, new Epoch(9)), Network, Reader), 1, Network, Now, Price);
}
