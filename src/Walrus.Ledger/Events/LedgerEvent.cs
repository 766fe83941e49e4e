using Walrus.Core.Bcs;

namespace Walrus.Ledger.Events;

/// <summary>An event and its position (ledger format).</summary>
/// <param name="Position">Position in the stream of the whole network, from 0, without gaps.</param>
/// <param name="Height">Block that holds it.</param>
/// <param name="TransactionIndex">Transaction of that block, or <see cref="NoTransaction"/>.</param>
/// <param name="EventIndex">Index among the transaction's events.</param>
/// <param name="Body">What happened.</param>
[BcsRecord]
public sealed partial record LedgerEvent(
    ulong Position, ulong Height, uint TransactionIndex, uint EventIndex, EventBody Body) : IBcs<LedgerEvent>
{
    /// <summary>Transaction index of the events of the genesis, which no transaction emits.</summary>
    public const uint NoTransaction = uint.MaxValue;
}
