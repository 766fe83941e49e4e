using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger.Publishing;

/// <summary>
/// Calculates when gateways renew a kept blob, and how long its funds last at current prices (collections 3). A kept blob is a shared blob
/// that is marked for automatic renewal.
/// </summary>
/// <param name="MaxEpochsAhead">The maximum number of epochs for which storage can be bought.</param>
/// <param name="StoragePrice">The storage price in FROST per unit and epoch.</param>
/// <param name="RenewalFee">The maximum fee in FROST that each renewal takes from the funds.</param>
internal sealed record Keeping(uint MaxEpochsAhead, ulong StoragePrice, ulong RenewalFee)
{
    /// <summary>The attribute that marks a shared blob for renewal.</summary>
    public const string Attribute = "walrus-keep";

    /// <summary>The number of remaining epochs at which a blob becomes due for renewal.</summary>
    public uint Window => RenewalRules.Window(MaxEpochsAhead);

    private uint EpochsPerRenewal => Math.Max(1, MaxEpochsAhead - Window);

    public static Keeping Of(LedgerMachine machine) => new(
        machine.Genesis.MaxEpochsAhead,
        machine.Prices.Storage,
        Tariff.Frost((UInt128)RenewalBatches.UnitsPerBlob * machine.Fees.FloorPrice));

    /// <summary>
    /// Checks whether a shared blob is marked for automatic renewal and is permanent. A deletable blob does not qualify, because its
    /// certificate does not prove that it will stay stored.
    /// </summary>
    public static bool IsKept(SharedBlob shared) => AsksForRenewal(shared) && !shared.Blob.Deletable;

    public static bool AsksForRenewal(SharedBlob shared) =>
        shared.Blob.CertifiedEpoch is not null && shared.Blob.Attributes?.Labels.Find(Attribute) is not null;

    /// <summary>Returns the funds that are needed to store a blob of this encoded size for additional epochs.</summary>
    public UInt128 FundsFor(ulong encodedSize, uint epochs) =>
        PricePerEpoch(encodedSize) * epochs + (UInt128)RenewalFee * (((ulong)epochs + EpochsPerRenewal - 1) / EpochsPerRenewal);

    /// <summary>Returns the epoch at whose start the blob will expire after renewals have used up its funds.</summary>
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
    /// Returns the number of epochs that a renewal adds. This is the maximum that the network sells and the funds can pay for, so a
    /// duplicate of the same renewal fails.
    /// </summary>
    public uint EpochsToAdd(SharedBlob shared, Epoch now)
    {
        if (shared.Blob.End <= now || shared.Funds < RenewalFee)
            return 0;
        uint forSale = MaxEpochsAhead - (shared.Blob.End.Value - now.Value);
        UInt128 perEpoch = PricePerEpoch(shared.Blob.Storage.Size);
        return perEpoch == 0 ? forSale : (uint)UInt128.Min(forSale, (shared.Funds - RenewalFee) / perEpoch);
    }

    /// <summary>Whether the funds run out within the maximum period for which storage can be bought.</summary>
    public bool IsRunningLow(Epoch fundedUntil, Epoch now) => fundedUntil.Value <= (ulong)now.Value + MaxEpochsAhead;

    private UInt128 PricePerEpoch(ulong encodedSize) => (UInt128)StoragePrice * Pricing.Units(encodedSize);
}
