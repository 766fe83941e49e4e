using Walrus.Core.Identifiers;
using Walrus.Ledger.Reads;

namespace Walrus.Ledger;

/// <content>Queries of paid reads, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>Returns the payment channel from a reader to a gateway, or null if there is none.</summary>
    public ReadChannel? FindChannel(Address reader, Address gateway) =>
        _state.Markets.Channels.Find(new ChannelParties(reader, gateway));
}
