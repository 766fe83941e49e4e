using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing;

/// <summary>
/// Declares the long repairs of this process's nodes on the ledger once per epoch, so that the nodes keep their shards (control plane
/// 4.10). A declaration forfeits the epoch's reward, so it is delayed while a repair may still finish within its first epoch.
/// </summary>
internal sealed partial class RepairDeclarer(
    LocalNodes nodes, NodeHealers healers, LedgerReplica replica, AccountSubmitters accounts, NetworkClock clock,
    ILogger<RepairDeclarer> logger) : IJob
{
    private static readonly TimeSpan ShortRepair = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LocalNode, RepairStart> _starts = [];

    public JobOptions Options { get; } = new("repair_declarations") { RunsAfterClockStep = true };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public bool IsOutage(Exception failure) => failure is LedgerSilentException;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        string? refusal = null;
        foreach (LocalNode node in nodes.All)
        {
            if (FindDeclaration(node) is not { } declaration)
                continue;
            try
            {
                await accounts.For(node.Account).SubmitAsync(new TransactionBuilder().Add(declaration), cancellationToken);
                LogDeclared(logger, node.Name, declaration.Epoch);
            }
            catch (LedgerRefusedException exception)
            {
                refusal = $"Node {node.Name} could not declare its repair: {exception.Reason}.";
            }
        }

        return StepResult.FailedIf(refusal);
    }

    private DeclareRepair? FindDeclaration(LocalNode node)
    {
        RepairCursor cursor = healers.For(node).Repair.Cursor;
        if (!cursor.CanProgress)
        {
            _starts.Remove(node);
            return null;
        }

        _starts.TryAdd(node, new RepairStart(cursor.Epoch, clock.Underlying.GetTimestamp()));

        // Declare nothing for a node that cannot fill its shards, so that the shards move to other nodes.
        if (node.Stopped || node.HasForeignSlivers || node.DiskFailure is not null || replica.IsBehind)
            return null;
        return replica.Read(machine =>
        {
            StorageNode? known = machine.Nodes().FirstOrDefault(other => other.Name == node.Name && other.Account == node.Account.Address);
            if (known is null || machine.RefuseRepair(known.Id) is not null)
                return null;
            bool needsExcuse = (cursor.OwedUntil > 0 && known.LastSyncDone < machine.Epoch) || machine.CountUnproven(node.Name) > 0;
            return needsExcuse && IsTime(machine, known, _starts[node]) ? new DeclareRepair(known.Id, machine.Epoch) : null;
        });
    }

    /// <summary>
    /// Returns whether a declaration is due. It is due in the last quarter of a repair's first epoch, and in the second half of each later
    /// epoch.
    /// </summary>
    private bool IsTime(LedgerMachine machine, StorageNode node, RepairStart start)
    {
        if (machine.NextCommittee is null)
            return false;
        if (start.Epoch < machine.Epoch || node.Repair?.Last.Plus(1) == machine.Epoch)
            return true;
        bool isLate = clock.GetUnixMilliseconds() + machine.Genesis.EpochDurationMs / 4 >= machine.EpochStatus.EndMs;
        return isLate && clock.Underlying.GetElapsedTime(start.Timestamp) > ShortRepair;
    }

    [LoggerMessage(1, LogLevel.Warning, "Node {Node} has declared a repair for epoch {Epoch}. It keeps its shards, and is not paid.")]
    private static partial void LogDeclared(ILogger logger, string node, Epoch epoch);

    private readonly record struct RepairStart(Epoch Epoch, long Timestamp);
}
