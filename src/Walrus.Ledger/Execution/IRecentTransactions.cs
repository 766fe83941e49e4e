using Walrus.Core.Identifiers;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>Stores the effects of unexpired transactions, so that a resent transaction gets the same response (ledger format 2).</summary>
internal interface IRecentTransactions
{
    /// <summary>Returns the canonical bytes of a transaction's effects, or an empty span if they are not found.</summary>
    ReadOnlySpan<byte> Find(TransactionDigest digest);

    void Add(Epoch expiry, TransactionEffects effects);

    /// <summary>Removes the transactions that expired before <paramref name="now"/>.</summary>
    void DropExpired(Epoch now);

    /// <summary>Returns all effects, ordered by expiry and then by execution order.</summary>
    IReadOnlyList<RememberedEffects> List();
}
