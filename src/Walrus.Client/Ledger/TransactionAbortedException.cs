namespace Walrus.Client.Ledger;

/// <summary>Thrown when the ledger accepted a transaction but aborted it. Only the transaction fee, if any, was spent.</summary>
internal sealed class TransactionAbortedException(string reason) : Exception($"The ledger refused the transaction: {reason}.")
{
    /// <summary>The abort reason as named in the specification, such as <c>EInsufficientBalance</c>.</summary>
    public string Reason { get; } = reason;

    /// <summary>The fee that the aborted transaction paid, in FROST.</summary>
    internal ulong Fee { get; init; }
}
