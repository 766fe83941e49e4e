using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger;

/// <content>Queries of the capacity for sale and of storage price spikes (<c>docs/spec/renewals.md</c>).</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The maximum number of encoded bytes that may be sold for an epoch.</summary>
    internal ulong CapacityForSale => SpaceMarket.Capacity(_state);

    /// <summary>The median storage price of the last epochs.</summary>
    internal ulong RecentStoragePrice => _state.Renewals.Prices.Value.Median;

    /// <summary>Whether the storage price is more than twice its recent median.</summary>
    internal bool IsPriceSpike => PriceSpikes.IsOn(_state);

    /// <summary>Returns the number of consecutive epochs, starting with the current one, for which the bytes can be bought.</summary>
    internal uint EpochsForSale(ulong encodedBytes) => SpaceMarket.EpochsWithRoom(_state, Epoch, encodedBytes, CapacityForSale);

    /// <summary>Returns the first epoch that has no room for even the smallest blob, or null if there is none.</summary>
    internal Epoch? FindSoldOutEpoch()
    {
        uint epochs = EpochsForSale((ulong)_state.Rules.Encoding.EncodedLength(0));
        return epochs < Genesis.MaxEpochsAhead ? Epoch.Plus(epochs) : null;
    }

    /// <summary>Whether there is capacity for a new blob in addition to the live blobs. The blob also needs a reservation.</summary>
    internal bool HasRoomToRegister(ulong encodedBytes) => LiveSpace.HasRoom(_state, encodedBytes);
}
