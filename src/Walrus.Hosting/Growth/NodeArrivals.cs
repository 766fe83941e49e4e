using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Hosting.Transport;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Staking;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Growth;

/// <summary>
/// Registers the nodes that a start has added for new disks, and stakes for them. The next committee then gives them their shards. Each
/// step reads from the ledger what is left to do.
/// </summary>
internal sealed class NodeArrivals(
    ServerOptions options, ProcessParts parts, ProcessDisks disks, LedgerReplica replica, ServerAccounts accounts, KeyShares shares,
    RecoveryDisks recovery) : IJob
{
    // This pays for a node's transactions for good, even where the network charges fees.
    private const ulong NodeBalance = 1000 * StakingPool.MinStake;

    private const string UnsavedKeys = "The new keys are neither on the disks nor in a backup. Take one with `walrus backup`.";

    private readonly string[] _added = [.. new NodeNotes(options.KeysFolder).ListAdded().Except(disks.Leaving)];

    public JobOptions Options { get; } = new("node_arrivals") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    // The ledger must not depend on keys that the loss of the data folder would destroy.
    private bool AreKeysSafe =>
        shares.AreEnough || options.Seed is not null || BackupRecord.Find(options.DataFolder!)?.HasKeysOf(options.KeysFolder) == true;

    // A committee may be selected between planning and sending, and the next step then plans again.
    public bool IsOutage(Exception failure) => failure is LedgerRefusedException or LedgerSilentException;

    /// <summary>Lists the added nodes that have never had shards.</summary>
    public HostedNode[] ListNewcomers(LedgerMachine machine) =>
    [
        .. from hosted in parts.Nodes
           where _added.Contains(hosted.Node.Name)
           let known = ServerAccounts.Find(machine, hosted.Node)
           where known is null || (known is { IsRetired: false, LastSyncDone.Value: 0 } && machine.CurrentCommittee.Find(known.Id) is null)
           select hosted,
    ];

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await replica.WaitUntilCurrentAsync(cancellationToken);
        HostedNode[] waiting =
            replica.Read(machine => Array.FindAll(ListNewcomers(machine), hosted => !ServerAccounts.HasStake(machine, hosted.Node)));
        if (waiting is [])
            return StepResult.Finished;

        // The disks and the shares of the keys report their own failures.
        HostedNode[] ready = Array.FindAll(waiting, static hosted => hosted.Node is { DiskFailure: null, HasForeignSlivers: false });
        if (ready is [])
            return StepResult.Done;
        if (!AreKeysSafe)
            return options.KeepsKeysOnDisks && recovery.AreEnough ? StepResult.Done : Refuse(UnsavedKeys);

        StakeStep step = replica.Read(machine => FindNextStep(machine, ready));
        if (step.Obstacle is { } obstacle)
            return Refuse(obstacle);
        await accounts.SubmitAsync(step.Sender, step.Commands, cancellationToken);
        return StepResult.More;

        StepResult Refuse(string reason) =>
            StepResult.FailedIf($"{HumanText.Names([.. ready.Select(static hosted => hosted.Node.Name)])} cannot join. {reason}");
    }

    private StakeStep FindNextStep(LedgerMachine machine, HostedNode[] newcomers)
    {
        if (Array.Find(newcomers, hosted => ServerAccounts.Find(machine, hosted.Node) is null) is not { } unknown)
            return accounts.PlanStakes(machine).Admit([.. newcomers.Select(hosted => ServerAccounts.Find(machine, hosted.Node)!.Id)]);

        // An account cannot sign until it has received WAL.
        Address account = unknown.Node.Account.Address;
        return machine.FindAccount(account) is null
            ? new StakeStep(accounts.Treasury, [new TransferWal(account, NodeBalance)])
            : new StakeStep(account, [Register(machine, unknown)]);
    }

    private RegisterNode Register(LedgerMachine machine, HostedNode hosted)
    {
        LocalNode node = hosted.Node;
        long free = disks.All.Where(disk => disk.Known.Nodes.Contains(node.Name)).Sum(static disk => disk.Space.Free);
        NodeProfile profile = new(node.Name, node.Url.ToString().TrimEnd('/'), hosted.NetworkKey?.PublicKey ?? default, NodeMetadata.Empty);
        LedgerPrices prices = machine.Prices;
        NodeVotes votes = new(prices.Storage, prices.Write, prices.Read, (ulong)(options.Capacity ?? free / 10 * 9));
        ReadOnlyMemory<byte> proof = ProofOfPossession.Prove(node.ProtocolKey, machine.Epoch, node.Account.Address).Bytes;
        return new RegisterNode(profile, node.ProtocolKey.PublicKey, proof, CommissionBp: 0, votes);
    }
}
