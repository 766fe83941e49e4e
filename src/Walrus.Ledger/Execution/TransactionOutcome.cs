using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>The outcome of a submitted transaction.</summary>
public enum OutcomeKind
{
    /// <summary>It is in the block, whether or not it took effect.</summary>
    Included,

    /// <summary>It was in a block before; the effects are those of then.</summary>
    Repeated,

    /// <summary>It is in no block and left no trace.</summary>
    Refused,
}

/// <summary>The outcome of a submitted transaction.</summary>
/// <param name="Digest">The transaction.</param>
/// <param name="Kind">What became of it.</param>
/// <param name="Effects">What it did; null when it was refused.</param>
/// <param name="RefusalReason">Reason name when it was refused.</param>
public sealed record TransactionOutcome(TransactionDigest Digest, OutcomeKind Kind, TransactionEffects? Effects, string? RefusalReason)
{
    /// <summary>The reason with which a duty that was left out would have aborted, if it was tried.</summary>
    internal string? Cause { get; init; }

    internal static TransactionOutcome Included(TransactionEffects effects) => new(effects.Digest, OutcomeKind.Included, effects, null);

    internal static TransactionOutcome Repeated(TransactionEffects effects) => new(effects.Digest, OutcomeKind.Repeated, effects, null);

    internal static TransactionOutcome Refused(TransactionDigest digest, string reason) => new(digest, OutcomeKind.Refused, null, reason);
}
