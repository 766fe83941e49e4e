using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>Whether a transaction may enter a block at all (ledger format 2). What it refuses leaves no trace.</summary>
internal static class TransactionGate
{
    /// <summary>The reason to refuse a signed transaction, or null.</summary>
    public static string? Refuse(LedgerState state, NetworkId network, SignedTransaction signed, bool needsBalance)
    {
        Transaction transaction = signed.Transaction;
        if (RefuseUnsigned(state, network, transaction, needsBalance) is { } reason)
            return reason;
        if (!signed.HasValidSignature)
            return Reason.EInvalidSignature;
        return (state.Accounts.Find(transaction.Sender)?.Nonce ?? 0) == transaction.Nonce ? null : Reason.EWrongNonce;
    }

    /// <summary>The reason to refuse it, signature and nonce aside, or null. Where fees are charged, they decide on the balance.</summary>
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

    /// <summary>Whether a command needs a feature that is off. Earlier releases could not decode a block with it.</summary>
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
