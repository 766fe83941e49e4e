using System.Collections.Immutable;
using Walrus.Ledger.Events;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Blocks;

/// <summary>A block and the outcomes of the transactions that were submitted for it.</summary>
/// <param name="Block">The block that is appended to the ledger.</param>
/// <param name="Outcomes">The outcome of each transaction, in submission order.</param>
/// <param name="Events">The block's events.</param>
internal sealed record ProducedBlock(Block Block, ImmutableArray<TransactionOutcome> Outcomes, ImmutableArray<LedgerEvent> Events);
