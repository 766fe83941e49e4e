using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>Decides whether a transaction may be included in a block (ledger format 2). A refused transaction has no effect.</summary>
internal static class TransactionGate
{
    /// <summary>Returns the reason to refuse a signed transaction, or null if it may be included in a block.</summary>
    public static string? Refuse(LedgerState state, NetworkId network, SignedTransaction signed, bool needsBalance)
    {
        Transaction transaction = signed.Transaction;
        if (RefuseUnsigned(state, network, transaction, needsBalance) is { } reason)
            return reason;
        if (!signed.HasValidSignature)
            return Reason.EInvalidSignature;
        return (state.Accounts.Find(transaction.Sender)?.Nonce ?? 0) == transaction.Nonce ? null : Reason.EWrongNonce;
    }

    /// <summary>
    /// Returns the reason to refuse a transaction, or null, without checking its signature and nonce. If fees are charged, the fee rules
    /// check the balance instead.
    /// </summary>
    public static string? RefuseUnsigned(LedgerState state, NetworkId network, Transaction transaction, bool needsBalance = true)
    {
        if (transaction.Bytes.Length > TransactionLimits.MaxBytes || transaction.Commands.Length > TransactionLimits.MaxCommands)
            return Reason.ETransactionTooLarge;
        if (HasUnknownCommand(state, transaction))
            return Reason.EUnknownCommand;
        if (transaction.Network != network)
            return Reason.EWrongNetwork;
        if (transaction.MaxFee is not null && !state.IsActive(Feature.OpenNetwork))
            return Reason.EFeesNotActive;
        if (transaction.Expiry < state.Now)
            return Reason.EExpiredTransaction;
        if (transaction.Expiry > state.Now.Plus(TransactionLimits.MaxExpiryAhead))
            return Reason.EInvalidExpiry;
        return !needsBalance || state.Accounts.Find(transaction.Sender) is { Balance: > 0 } ? null : Reason.EInsufficientBalance;
    }

    /// <summary>
    /// Checks whether any command requires an inactive feature. Earlier releases cannot decode a block with such a command.
    /// </summary>
    public static bool HasUnknownCommand(LedgerState state, Transaction transaction)
    {
        foreach (Command command in transaction.Commands)
        {
            if (command.RequiredFeature is { } feature && !state.IsActive(feature))
                return true;
        }

        return false;
    }
}
