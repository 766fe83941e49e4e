using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>A transaction of a block, with what is known of what it did.</summary>
/// <param name="Signed">The transaction.</param>
/// <param name="Header">The block that holds it.</param>
/// <param name="Effects">What it did; null once it has expired.</param>
/// <param name="Events">What it emitted; null when this process has no events as old.</param>
public sealed record TransactionRecord(
    SignedTransaction Signed, BlockHeader Header, TransactionEffects? Effects, IReadOnlyList<LedgerEvent>? Events)
{
    /// <summary>Whether it took effect; null once the ledger has forgotten. A failed transaction has no events.</summary>
    public bool? HasTakenEffect => Effects?.Status.IsOk ?? (Events is { Count: > 0 } ? true : null);

    /// <summary>Where its page is: with the block, so that it is found after it has expired.</summary>
    public string Link => $"ledger/transactions/{Signed.Digest}?block={Header.Height}";
}

/// <summary>A block with what happened in it.</summary>
/// <param name="Header">Its header.</param>
/// <param name="Transactions">Its transactions.</param>
/// <param name="Others">Events that belong to no transaction: those of the genesis.</param>
public sealed record BlockRecord(BlockHeader Header, IReadOnlyList<TransactionRecord> Transactions, IReadOnlyList<LedgerEvent> Others);
