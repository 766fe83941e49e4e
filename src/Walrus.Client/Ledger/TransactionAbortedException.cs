namespace Walrus.Client.Ledger;

/// <summary>The ledger took a transaction and refused what it asks for; nothing was spent but its fee, if there is one.</summary>
public sealed class TransactionAbortedException(string reason) : Exception($"The ledger refused the transaction: {reason}.")
{
    /// <summary>Reason name of the specification, such as <c>EInsufficientBalance</c>.</summary>
    public string Reason { get; } = reason;

    /// <summary>FROST that the transaction paid all the same.</summary>
    internal ulong Fee { get; init; }
}
