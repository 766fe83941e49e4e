using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger.Publishing;

/// <summary>When gateways renew a kept blob, and how long its funds last at today's prices (collections 3).</summary>
/// <param name="MaxEpochsAhead">The most epochs that the network sells ahead.</param>
/// <param name="StoragePrice">FROST for a unit of storage and an epoch.</param>
/// <param name="RenewalFee">FROST that each renewal takes from the funds, at most.</param>
internal sealed record Keeping(uint MaxEpochsAhead, ulong StoragePrice, ulong RenewalFee)
{
    /// <summary>The attribute with which a shared blob asks to be renewed.</summary>
    public const string Attribute = "walrus-keep";

    /// <summary>A blob is due when at most this many epochs are left.</summary>
    public uint Window => RenewalRules.Window(MaxEpochsAhead);

    private uint EpochsPerRenewal => Math.Max(1, MaxEpochsAhead - Window);

    public static Keeping Of(LedgerMachine machine) => new(
        machine.Genesis.MaxEpochsAhead,
        machine.Prices.Storage,
        Tariff.Frost((UInt128)RenewalBatches.UnitsPerBlob * machine.Fees.FloorPrice));

    /// <summary>Only a permanent copy counts, because only its certificate proves that the blob stays.</summary>
    public static bool IsKept(SharedBlob shared) => AsksForRenewal(shared) && !shared.Blob.Deletable;

    public static bool AsksForRenewal(SharedBlob shared) =>
        shared.Blob.CertifiedEpoch is not null && shared.Blob.Attributes?.Find(Attribute) is not null;

    /// <summary>The funds that pay for more epochs of so many encoded bytes.</summary>
    public UInt128 FundsFor(ulong encodedSize, uint epochs) =>
        PricePerEpoch(encodedSize) * epochs + (UInt128)RenewalFee * (((ulong)epochs + EpochsPerRenewal - 1) / EpochsPerRenewal);

    /// <summary>The epoch at whose start the blob expires, once its funds are spent.</summary>
    public Epoch FundedUntil(SharedBlob shared)
    {
        UInt128 perEpoch = PricePerEpoch(shared.Blob.Storage.Size);
        UInt128 perRenewal = perEpoch * EpochsPerRenewal + RenewalFee;
        if (perRenewal == 0)
            return new Epoch(uint.MaxValue);

        (UInt128 renewals, UInt128 rest) = UInt128.DivRem(shared.Funds, perRenewal);
        UInt128 epochs = renewals * EpochsPerRenewal + (rest > RenewalFee ? (rest - RenewalFee) / perEpoch : 0);
        return new Epoch(uint.CreateSaturating(shared.Blob.End.Value + epochs));
    }

    /// <summary>
    /// The epochs that a renewal adds: as many as the network sells and the funds pay for. So the same renewal cannot succeed twice.
    /// </summary>
    public uint EpochsToAdd(SharedBlob shared, Epoch now)
    {
        if (shared.Blob.End <= now || shared.Funds < RenewalFee)
            return 0;
        uint forSale = MaxEpochsAhead - (shared.Blob.End.Value - now.Value);
        UInt128 perEpoch = PricePerEpoch(shared.Blob.Storage.Size);
        return perEpoch == 0 ? forSale : (uint)UInt128.Min(forSale, (shared.Funds - RenewalFee) / perEpoch);
    }

    /// <summary>Whether funds that last until then buy no more than the longest lifetime.</summary>
    public bool IsRunningLow(Epoch fundedUntil, Epoch now) => fundedUntil.Value <= (ulong)now.Value + MaxEpochsAhead;

    private UInt128 PricePerEpoch(ulong encodedSize) => (UInt128)StoragePrice * Pricing.Units(encodedSize);
}
