using CsCheck;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;

namespace Walrus.Client.Tests.Payments;

public sealed class VoucherSignerTests
{
    private const ulong MiB = 1 << 20;
    private const ulong Price = 10;

    private static readonly Ed25519Account Reader = Ed25519Account.FromSeed(new byte[32]);
    private static readonly BlobId Blob = BlobId.Parse(new string('A', 43));
    private static readonly PaymentTerms Terms = new(default, Price, new Epoch(2), 0, null);

    [Fact]
    public void A_voucher_increases_the_promised_total_only_by_the_cost_of_its_new_bytes()
    {
        VoucherSigner signer = new(Reader, limit: 50);
        Assert.Equal(MiB, Sign(signer, At(0, 0), MiB).Voucher.CumulativeBytes);
        Assert.Equal(10ul, signer.Promised);
        Sign(signer, At(0, 0), MiB);
        Assert.Equal(10ul, signer.Promised);
        Sign(signer, At(MiB, MiB), 2 * MiB);
        Assert.Equal((30ul, 3), (signer.Promised, signer.Vouchers));
        Assert.Throws<ReadTooDearException>(() => Sign(signer, At(3 * MiB, 3 * MiB), 3 * MiB));
        Assert.Equal((30ul, 3), (signer.Promised, signer.Vouchers));
    }

    [Fact]
    public void Settlement_never_costs_more_than_the_promised_total() =>
        Gen.Select(Gen.ULong[1, 5 * MiB], Gen.Bool).Array[1, 20].ForAll(steps =>
        {
            VoucherSigner signer = new(Reader, limit: ulong.MaxValue);
            ulong delivered = 0, settled = 0, paid = 0;
            foreach ((ulong bytes, bool isSettled) in steps)
            {
                delivered = Sign(signer, At(delivered, delivered), bytes).Voucher.CumulativeBytes;
                if (!isSettled)
                    continue;
                paid += Pricing.Units(delivered - settled) * Price;
                settled = delivered;
            }

            paid += Pricing.Units(delivered - settled) * Price;
            Assert.True(paid <= signer.Promised, $"{paid} of {signer.Promised}");
        });

    [Fact]
    public void Reopened_channel_restarts_the_cumulative_byte_count()
    {
        VoucherSigner signer = new(Reader, limit: 50);
        Sign(signer, At(0, 0), 2 * MiB);
        Sign(signer, At(0, 0) with { Channel = new ObjectId(new Bytes32([.. Enumerable.Repeat((byte)1, 32)])) }, MiB);
        Assert.Equal(30ul, signer.Promised);
    }

    [Fact]
    public void Cost_above_the_limit_is_rejected()
    {
        VoucherSigner signer = new(Reader, limit: 50);
        Assert.Throws<ReadTooDearException>(() => signer.RequireAffordable(Blob, VoucherSigner.Cost(ulong.MaxValue, ulong.MaxValue)));
        signer.RequireAffordable(Blob, 50);
        Assert.Throws<ReadTooDearException>(() => signer.RequireAffordable(Blob, 51));
    }

    private static ChannelTerms At(ulong covered, ulong delivered) => new(default, 1000, 0, covered, delivered, 0, null);

    private static SignedVoucher Sign(VoucherSigner signer, ChannelTerms channel, ulong bytes) =>
        signer.Sign(Blob, Terms, channel, bytes, new NetworkId(default), new Epoch(3));
}
