using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Disks;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Keeps the ledger's record of a local node up to date. The record says which software release the node runs (control plane 8.5), and
/// whether the node is absent (control plane 4.9). The job sends nothing while the record is correct.
/// </summary>
internal sealed partial class NodeStatements(
    LocalNode local, LedgerReplica replica, LedgerWakeUps wakeUps, ILedgerOrderer orderer, ClusterRelease cluster, bool statesRelease,
    NetworkClock clock, ILogger<NodeStatements> logger) : IWakingJob
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private ObjectId? _id;

    // The epoch of the last aborted transaction. A retry in that epoch would abort again and may cost a fee.
    private Epoch? _abortedIn;

    public JobOptions Options { get; } = new("node_statements") { MaxBackoffPeriods = 1 };

    public string Progress => local.Name;

    public Task NextWakeUp() => wakeUps.Next();

    // Treat every failure as an outage, because the orderer may be in another process and can throw any exception.
    public bool IsOutage(Exception failure) => true;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        _id ??= replica.Read(machine => machine.Nodes().FirstOrDefault(IsLocal))?.Id;
        if (_id is not { } id || replica.Read(machine => machine.Epoch == _abortedIn || FindCorrection(machine, id) is null))
            return StepResult.Done;

        await replica.WaitUntilCurrentAsync(cancellationToken);
        if (await SendAsync(id, cancellationToken) is { Status.AbortReason: { } reason })
        {
            _abortedIn = replica.Read(static machine => machine.Epoch);
            Log.Aborted(logger, local.Name, reason);
        }

        return StepResult.More with { Rest = Task.Delay(Pause, clock.Underlying, cancellationToken) };
    }

    private bool IsLocal(StorageNode node) => node.Name == local.Name && node.Account == local.Account.Address;

    /// <summary>
    /// Sends a transaction that corrects the node's record on the ledger. Returns the transaction's effects, or null if it was not sent or
    /// was refused. This method does not retry, because <c>StepAsync</c> checks the record again.
    /// </summary>
    private async Task<TransactionEffects?> SendAsync(ObjectId id, CancellationToken stopping)
    {
        if (replica.Read(machine => Draft(machine, id)) is not { } transaction)
            return null;
        // Any process of the cluster may become the orderer, so the stated release must apply to all of them.
        if (transaction.Commands is [ChangeNodeProfile] && !cluster.IsAtLeast(Release.Current))
            return null;
        LedgerSubmission submission = new(local.Account.Sign(transaction).ToBytes());
        SubmissionReply reply = await orderer.SubmitAsync(submission).WaitAsync(stopping);
        if (reply.Refusal is null)
            return BcsFormat.FromBytes<TransactionEffects>(reply.Effects);
        Log.NotTold(logger, local.Name, reply.Refusal);
        return null;
    }

    /// <summary>
    /// Creates the transaction that corrects a node's record, or returns null if none is needed. The nonce is read together with the
    /// profile, so the ledger rejects the transaction if the operator changes the profile in the meantime. An
    /// <see cref="AccountSubmitter"/> would instead sign it again and undo that change.
    /// </summary>
    private Transaction? Draft(LedgerMachine machine, ObjectId id)
    {
        if (FindCorrection(machine, id) is not { } command)
            return null;
        Address account = local.Account.Address;
        return new Transaction(machine.Network, account, machine.FindAccount(account)!.Nonce, machine.Epoch.Plus(1), [command]);
    }

    private Command? FindCorrection(LedgerMachine machine, ObjectId id)
    {
        if (local.Stopped || local.HasForeignSlivers || machine.FindAccount(local.Account.Address) is not { Balance: > 0 })
            return null;
        StorageNode node = machine.FindNode(id)!;
        bool isMember = machine.CurrentCommittee.Find(id) is not null;
        // A committee member ends its absence by attesting, which shows that it has its shards.
        if (!isMember && (machine.IsAbsent(id) || WasExpelledFromDisks(machine, id)))
            return local is { DiskFailure: null, FollowingFailure: null } && !node.IsRetired ? new TryJoinActiveSet(id) : null;

        // Let the node's attestation go first, because the epoch is waiting for it and it needs the same nonce.
        bool isAwaited = isMember && node.LastSyncDone < machine.Epoch && machine.EpochStatus.StartMs is null;
        if (!statesRelease || isAwaited || machine.ReleaseOf(node) == Release.Current)
            return null;
        return new ChangeNodeProfile(id, Release.Current.StateIn(node.Profile));
    }

    /// <summary>
    /// Returns whether an expelled node should rejoin automatically, for example after its disk was replaced. Nodes without <c>--disks</c>,
    /// such as those in test networks, stay expelled. Always false if <see cref="Feature.OpenNetwork"/> is active.
    /// </summary>
    private bool WasExpelledFromDisks(LedgerMachine machine, ObjectId id) => local.Store is MultiDiskStore && machine.CouldRejoin(id);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} could not update its record on the ledger: {Reason}")]
        public static partial void NotTold(ILogger logger, string node, string reason);

        [LoggerMessage(
            2, LogLevel.Warning, "The ledger has aborted an update of node {Node}'s record with {Reason}. The next epoch will try again.")]
        public static partial void Aborted(ILogger logger, string node, string reason);
    }
}
