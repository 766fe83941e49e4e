using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Replication.Following;

/// <summary>
/// Sends transactions to another operator's orderer through a contact, or through a committee member if no contact works.
/// </summary>
internal sealed class FollowedOrderer(LedgerSources sources, LedgerCopier copier, LedgerReplica replica, ClusterOrderer own)
    : ILedgerOrderer
{
    private const int MembersPerAttempt = 4;

    public Task StartAsync(CancellationToken cancellationToken) =>
        replica.OrdersByCommittee ? own.StartAsync(cancellationToken) : Task.CompletedTask;

    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        if (replica.OrdersByCommittee)
            return await own.SubmitAsync(submission);
        SignedTransaction transaction = SignedTransaction.FromBytes(submission.SignedTransaction);
        if (FindOwn(transaction) is { } known)
            return known;
        // After a fork, the transaction would be applied to a ledger that this process does not follow.
        if (!sources.Working.Any() && sources.Contacts.Any(static contact => contact.Failure is LedgerForkedException))
            throw new IOException(replica.Trouble);

        Exception? last = null;
        IEnumerable<(LedgerSource, bool)> contacts = sources.Working.Select(static source => (source, true));
        IEnumerable<(LedgerSource, bool)> members = sources.Members(MembersPerAttempt).Select(static source => (source, false));
        foreach ((LedgerSource source, bool isContact) in contacts.Concat(members))
        {
            try
            {
                return await SendAsync(source, isContact, transaction);
            }
            // Trust rejections only from contacts. A rejected transaction is signed again, so a lying member could cause a double payment.
            catch (LedgerApiException ex)
                when (isContact && ex is { Status: ErrorStatus.FailedPrecondition or ErrorStatus.InvalidArgument, Reason: { } reason })
            {
                return new SubmissionReply(reason, null, 0);
            }
            catch (LedgerApiException exception)
            {
                last = exception;
            }
        }

        throw new IOException($"No gateway or node takes transactions. {last?.Message}", last);
    }

    public Task<long> AdvanceClockAsync(TimeSpan by) => replica.OrdersByCommittee
        ? own.AdvanceClockAsync(by)
        : throw new NotSupportedException("The clock of this network is that of the cluster that orders its ledger.");

    private async Task<SubmissionReply> SendAsync(LedgerSource source, bool isContact, SignedTransaction transaction)
    {
        TransactionEffects effects = await source.Ledger.SubmitAsync(transaction);
        bool arrived = await copier.ReachAsync(effects.Height, CancellationToken.None);
        // Fall back to the contact's effects. The replica drops a transaction's effects at once if its block also starts its expiry epoch.
        return FindOwn(transaction) ?? (arrived && isContact
            ? new SubmissionReply(null, BcsFormat.ToBytes(effects), replica.Position)
            : throw new IOException($"Block {effects.Height} has not reached this process. {replica.Trouble}"));
    }

    private SubmissionReply? FindOwn(SignedTransaction transaction) =>
        replica.Read(machine => machine.FindEffectsBytes(transaction.Digest).ToArray()) is { Length: > 0 } effects
            ? new SubmissionReply(null, effects, replica.Position)
            : null;
}
