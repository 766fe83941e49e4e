using Walrus.Core.Bcs;

namespace Walrus.Ledger.Transactions;

/// <summary>Whether a transaction succeeded. BCS: <c>00</c>, or <c>01 ‖ reason ‖ command index u16</c>.</summary>
/// <param name="AbortReason">The name of the <see cref="Errors.Reason"/> if the transaction aborted, and otherwise null.</param>
/// <param name="CommandIndex">The index of the command that aborted the transaction.</param>
public sealed record TransactionStatus(string? AbortReason, ushort CommandIndex) : IBcs<TransactionStatus>
{
    /// <summary>The status of a successful transaction.</summary>
    public static readonly TransactionStatus Ok = new(null, 0);

    /// <summary>Whether the transaction succeeded.</summary>
    public bool IsOk => AbortReason is null;

    /// <summary>Creates the status of an aborted transaction, which only consumes its nonce and pays its fee.</summary>
    public static TransactionStatus Abort(string reason, ushort commandIndex) => new(reason, commandIndex);

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb(IsOk ? 0u : 1u);
        if (AbortReason is null)
            return;
        writer.String(AbortReason);
        writer.U16(CommandIndex);
    }

    /// <inheritdoc/>
    public static TransactionStatus Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => Ok,
        1 => Abort(reader.String(), reader.U16()),
        int other => throw new BcsException($"{other} is not a transaction status."),
    };
}
