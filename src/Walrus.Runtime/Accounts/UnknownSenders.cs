using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Accounts;

/// <summary>
/// Keeps the transactions of senders without an account away from a sole orderer. It writes a block before it refuses one, to make sure
/// that it still is the orderer. A new key costs nothing, so anybody could otherwise fill the journal with empty blocks.
/// </summary>
internal static class UnknownSenders
{
    /// <summary>Returns the refusal of a transaction whose sender has no account, or null if the orderer must decide.</summary>
    public static async ValueTask<SubmissionReply?> RefuseAsync(
        LedgerReplica replica, SignedTransaction signed, CancellationToken cancellationToken)
    {
        // A committee's pool refuses without a block, and a follower sends to a process that makes this check.
        if (replica.OrdersByCommittee || replica.Copier is not null || FindRefusal() is null || !signed.HasValidSignature)
            return null;
        try
        {
            await replica.RequireCaughtUpAsync(cancellationToken);
        }
        catch (LedgerBehindException)
        {
            // The account may have been funded in a block that this process lacks.
            return null;
        }

        return FindRefusal() is { } reason ? new SubmissionReply(reason, Effects: null, replica.Position) : null;

        string? FindRefusal() => replica.Read(
            machine => machine.FindAccount(signed.Transaction.Sender) is null ? machine.FindRefusal(signed.Transaction) : null);
    }
}
