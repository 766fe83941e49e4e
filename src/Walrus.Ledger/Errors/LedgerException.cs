using Walrus.Core;

namespace Walrus.Ledger.Errors;

/// <summary>Thrown when a ledger rule rejects a transaction, a genesis or a proof. The rejected input has no effect.</summary>
internal sealed class LedgerException : ProtocolException
{
    /// <summary>Creates the exception with one of the names in <see cref="Errors.Reason"/>.</summary>
    public LedgerException(string reason) : base(reason) => Reason = reason;

    /// <summary>Creates the exception with one of the names in <see cref="Errors.Reason"/> and a message.</summary>
    public LedgerException(string reason, string details) : base($"{reason}: {details}") => Reason = reason;

    /// <summary>The name of the reason in the specification, such as <c>EStorageExceeded</c>.</summary>
    public string Reason { get; }

    /// <summary>Throws with <paramref name="reason"/> unless <paramref name="holds"/> is true.</summary>
    internal static void Require(bool holds, string reason)
    {
        if (!holds)
            throw new LedgerException(reason);
    }
}
