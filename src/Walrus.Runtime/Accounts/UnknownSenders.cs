using Walrus.Ledger;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Accounts;

/// <summary>
/// Keeps most transactions of senders without an account away from a sole orderer. It writes a block before it refuses one, to make sure
/// that it still is the orderer. A new key costs nothing, so anybody could otherwise fill the journal with empty blocks.
/// </summary>
internal sealed class UnknownSenders(LedgerReplica replica, NetworkClock clock)
{
    // A block of this age serves the same purpose, because it takes longer to replace an orderer whose process still runs.
    private const double RecentMs = 2000;

    /// <summary>Returns the refusal of a transaction whose sender has no account, or null if the orderer must decide.</summary>
    public async ValueTask<SubmissionReply?> RefuseAsync(SignedTransaction signed, CancellationToken cancellationToken)
    {
        // A committee's pool refuses without a block, and a follower sends to a process that makes this check.
        if (replica.OrdersByCommittee || replica.Copier is not null || FindRefusal(signed) is null || !signed.HasValidSignature)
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

        return replica.Read(HasRecentBlock) && FindRefusal(signed) is { } reason ? new(reason, Effects: null, replica.Position) : null;
    }

    private string? FindRefusal(SignedTransaction signed) =>
        replica.Read(machine => machine.FindAccount(signed.Transaction.Sender) is null ? machine.FindRefusal(signed.Transaction) : null);

    private bool HasRecentBlock(LedgerMachine machine) =>
        Math.Abs((double)clock.GetUnixMilliseconds() - machine.Head.Header.TimestampMs) < RecentMs;
}
