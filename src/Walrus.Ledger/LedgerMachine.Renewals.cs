using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger;

/// <content>The space that is for sale, and whether its price is unusual (<c>docs/spec/renewals.md</c>).</content>
public sealed partial class LedgerMachine
{
    /// <summary>The encoded bytes up to which an epoch's space is sold.</summary>
    internal ulong CapacityForSale => SpaceMarket.Capacity(_state);

    /// <summary>The median storage price of the last epochs.</summary>
    internal ulong RecentStoragePrice => _state.Renewals.Prices.Value.Median;

    /// <summary>Whether storage costs more than twice the recent price.</summary>
    internal bool IsPriceSpike => PriceSpikes.IsOn(_state);

    /// <summary>For how many epochs in a row, from the current one, so many bytes can be bought.</summary>
    internal uint EpochsForSale(ulong encodedBytes) => SpaceMarket.EpochsWithRoom(_state, Epoch, encodedBytes, CapacityForSale);

    /// <summary>The first epoch that has no room for even the smallest blob; null if there is none.</summary>
    internal Epoch? FindSoldOutEpoch()
    {
        uint epochs = EpochsForSale((ulong)_state.Rules.Encoding.EncodedLength(0));
        return epochs < Genesis.MaxEpochsAhead ? Epoch.Plus(epochs) : null;
    }

    /// <summary>Whether a new blob fits beside the live ones. It also needs a reservation.</summary>
    internal bool HasRoomToRegister(ulong encodedBytes) => LiveSpace.HasRoom(_state, encodedBytes);
}
