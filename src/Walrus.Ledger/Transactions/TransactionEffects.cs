using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Transactions;

/// <summary>The effects of an executed transaction.</summary>
/// <param name="Digest">The transaction.</param>
/// <param name="Height">The height of the block that contains the transaction.</param>
/// <param name="Status">Whether the transaction succeeded. If it aborted, the remaining fields are empty except for the fee.</param>
/// <param name="Cost">The cost to the sender.</param>
/// <param name="Created">The objects that were created or unwrapped, in the order of creation.</param>
/// <param name="Mutated">The objects that were changed, in the order in which they were used.</param>
/// <param name="Deleted">The objects that were deleted or wrapped, in the order in which they were used.</param>
/// <param name="Events">The events that the transaction emitted.</param>
[BcsRecord]
public sealed partial record TransactionEffects(
    TransactionDigest Digest,
    ulong Height,
    TransactionStatus Status,
    TransactionCost Cost,
    ImmutableArray<ObjectId> Created,
    ImmutableArray<ObjectId> Mutated,
    ImmutableArray<ObjectId> Deleted,
    ImmutableArray<LedgerEvent> Events) : IBcs<TransactionEffects>;
