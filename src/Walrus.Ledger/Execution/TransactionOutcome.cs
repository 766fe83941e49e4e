using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>The outcome of a submitted transaction.</summary>
internal enum OutcomeKind
{
    /// <summary>The transaction is in the block, whether it succeeded or aborted.</summary>
    Included,

    /// <summary>The transaction was already included, and its original effects are returned.</summary>
    Repeated,

    /// <summary>The transaction was not included in a block and had no effect.</summary>
    Refused,
}

/// <summary>The outcome of a submitted transaction.</summary>
/// <param name="Digest">The transaction.</param>
/// <param name="Kind">The kind of outcome.</param>
/// <param name="Effects">The transaction's effects, or null if it was refused.</param>
/// <param name="RefusalReason">The name of the reason, if the transaction was refused.</param>
internal sealed record TransactionOutcome(TransactionDigest Digest, OutcomeKind Kind, TransactionEffects? Effects, string? RefusalReason)
{
    /// <summary>For a duty transaction that failed and was left out of the block, the reason why it aborted.</summary>
    internal string? Cause { get; init; }

    internal static TransactionOutcome Included(TransactionEffects effects) => new(effects.Digest, OutcomeKind.Included, effects, null);

    internal static TransactionOutcome Repeated(TransactionEffects effects) => new(effects.Digest, OutcomeKind.Repeated, effects, null);

    internal static TransactionOutcome Refused(TransactionDigest digest, string reason) => new(digest, OutcomeKind.Refused, null, reason);
}
