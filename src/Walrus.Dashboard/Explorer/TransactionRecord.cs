using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;

namespace Walrus.Dashboard.Explorer;

/// <summary>A transaction in a block, with its outcome and events if they are known.</summary>
/// <param name="Signed">The transaction.</param>
/// <param name="Header">The header of the block that contains the transaction.</param>
/// <param name="Events">The transaction's events, or null if this process no longer retains them.</param>
public sealed record TransactionRecord(SignedTransaction Signed, BlockHeader Header, IReadOnlyList<LedgerEvent>? Events)
{
    /// <summary>The transaction's outcome, or null if this process does not keep it.</summary>
    internal TransactionReceipt? Receipt { get; init; }

    /// <summary>Whether the transaction succeeded, or null if that is no longer known. A failed transaction has no events.</summary>
    public bool? HasTakenEffect => Receipt?.Status.IsOk ?? (Events is { Count: > 0 } ? true : null);

    /// <summary>
    /// The URL of the transaction's page. It includes the block, so that the page need not search for the transaction.
    /// </summary>
    public string Link => $"ledger/transactions/{Signed.Digest}?block={Header.Height}";
}

/// <summary>A block with its transactions and events.</summary>
/// <param name="Header">The block's header.</param>
/// <param name="Transactions">The block's transactions.</param>
/// <param name="Others">The events that belong to no transaction. Only the genesis has such events.</param>
internal sealed record BlockRecord(BlockHeader Header, IReadOnlyList<TransactionRecord> Transactions, IReadOnlyList<LedgerEvent> Others);
