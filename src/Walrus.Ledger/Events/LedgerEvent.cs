using Walrus.Core.Bcs;

namespace Walrus.Ledger.Events;

/// <summary>An event and its position (ledger format).</summary>
/// <param name="Position">The zero-based position in the network's event stream, which has no gaps.</param>
/// <param name="Height">The height of the block that contains the event.</param>
/// <param name="TransactionIndex">The index of the transaction in the block, or <see cref="NoTransaction"/>.</param>
/// <param name="EventIndex">The event's index within the transaction.</param>
/// <param name="Body">The content of the event.</param>
[BcsRecord]
public sealed partial record LedgerEvent(
    ulong Position, ulong Height, uint TransactionIndex, uint EventIndex, EventBody Body) : IBcs<LedgerEvent>
{
    /// <summary>The transaction index of genesis events, which are not emitted by a transaction.</summary>
    public const uint NoTransaction = uint.MaxValue;
}
