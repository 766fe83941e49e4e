using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Transactions;

/// <summary>The effects of an executed transaction.</summary>
/// <param name="Digest">The transaction.</param>
/// <param name="Height">The block that holds it.</param>
/// <param name="Status">Whether it took effect; if not, the rest is empty but for its fee.</param>
/// <param name="Cost">What it took from its sender.</param>
/// <param name="Created">Objects that are there since, in order of creation; among them what was unwrapped.</param>
/// <param name="Mutated">Objects that changed, in the order in which they were used.</param>
/// <param name="Deleted">Objects that are gone, in the order in which they were used; among them what was wrapped.</param>
/// <param name="Events">What it emitted.</param>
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
