using Walrus.Core.Identifiers;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>Effects of the transactions that have not expired, so that one sent twice gets the same response (ledger format 2).</summary>
internal interface IRecentTransactions
{
    /// <summary>The canonical bytes of a transaction's effects, or none.</summary>
    ReadOnlySpan<byte> Find(TransactionDigest digest);

    void Add(Epoch expiry, TransactionEffects effects);

    /// <summary>Forgets what cannot be executed in <paramref name="now"/> or later.</summary>
    void DropExpired(Epoch now);

    /// <summary>Everything, by expiry and then in the order of execution.</summary>
    IReadOnlyList<RememberedEffects> List();
}
