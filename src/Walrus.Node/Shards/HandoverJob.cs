using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Queries;
using Walrus.Node.Healing;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Shards;

/// <summary>
/// Advances each node's <see cref="ColumnHandover"/>. Once every member has attested, it asks the owners of the node's former shards to
/// confirm each column blob, at a rate of at most one page per owner and second.
/// </summary>
internal sealed class HandoverJob(
    LocalNodes nodes, NodeHealers healers, LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients,
    BoundedWork work, ReadPause pause, IGrainFactory grains, NetworkClock clock, ILogger<HandoverJob> logger) : IJob
{
    private const int PageSize = 64;

    private static readonly TimeSpan ClockPatience = TimeSpan.FromSeconds(30), ClockPause = TimeSpan.FromMilliseconds(200);

    // The last epoch in which SettleAsync waited. It waits at most once per epoch.
    private Epoch _awaitedIn;

    public JobOptions Options { get; } = new("node_handover") { RunsAfterClockStep = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (pause.IsOn || replica.IsBehind)
            return StepResult.Done;
        bool hasColumnBlobs = replica.Read(StoredEncodings.HasColumnBlobs);
        foreach (LocalNode node in nodes.All.Where(static node => !node.Stopped))
        {
            ColumnHandover handover = healers.For(node).Handover;
            bool hasWork = (hasColumnBlobs || handover.IsUrgent) && handover.Unconfirmed.Length > 0;
            handover.Obstacle = hasWork ? await AdvanceAsync(node, handover, cancellationToken) : null;
        }

        return StepResult.Done;
    }

    /// <summary>
    /// Waits briefly for nodes with full disks to hand over their old shards. A development network calls this method when it advances its
    /// clock.
    /// </summary>
    public async Task<StepResult> SettleAsync(CancellationToken cancellationToken)
    {
        Epoch epoch = replica.Read(static machine => machine.Epoch);
        long started = clock.Underlying.GetTimestamp();
        bool mayWait = epoch != _awaitedIn;
        while (mayWait && !pause.IsOn && nodes.All.Any(AwaitsRoom) && clock.Underlying.GetElapsedTime(started) < ClockPatience)
        {
            _awaitedIn = epoch;
            await StepAsync(cancellationToken);
            await Task.Delay(ClockPause, clock.Underlying, cancellationToken);
        }

        return StepResult.Done;

        bool AwaitsRoom(LocalNode node) => !node.Stopped && healers.For(node).Handover.IsUrgent && node.DiskFailure is not null;
    }

    /// <summary>Returns the statement that confirms a blob, or null if the blob has ended.</summary>
    private static StorageConfirmation? FindConfirmation(LedgerMachine machine, BlobId blob)
    {
        if (machine.FindBlob(blob) is not { } info || !info.IsCertified(machine.Epoch))
            return null;
        ObjectId? deletable = info.Objects.Values.FirstOrDefault(item => item.Deletable && item.End > machine.Epoch)?.Id;
        return new StorageConfirmation(blob, new BlobPersistence(deletable));
    }

    /// <summary>Processes one page for each owner, and returns what the handover is waiting for, or null.</summary>
    private async Task<string?> AdvanceAsync(LocalNode node, ColumnHandover handover, CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = committees.Current;
        CommitteeMember? late = replica.Read(machine =>
            committee.Members.FirstOrDefault(member => machine.FindNode(member.NodeId)?.LastSyncDone != committee.Epoch));
        if (late is not null)
            return $"They are kept until every node has its shards, and {late.Name} does not.";
        if (node.ErasureGate?.AllowsEpoch(committee.Epoch) == false)
            return "They are kept until the recovery copies have this epoch.";

        string? obstacle = null;
        foreach (var owned in handover.Unconfirmed.GroupBy(shard => committee.HolderOf(shard.Index)))
        {
            if (owned.Key.Name != node.Name && await ConfirmPageAsync(node, [.. owned], committee, cancellationToken) is { } blob)
                obstacle = $"{owned.Key.Name} has not confirmed the blob {blob}.";
        }

        return obstacle;
    }

    /// <summary>Processes the next page for shards with the same owner, and returns the blob that it does not confirm, or null.</summary>
    private async Task<BlobId?> ConfirmPageAsync(
        LocalNode node, FormerShard[] shards, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        CommitteeMember owner = committee.HolderOf(shards[0].Index);
        ulong from = shards.Min(static shard => shard.Position);
        IReadOnlyList<CertifiedBlob> page = replica.Read(machine => machine.ColumnBlobs(from, PageSize));
        foreach (CertifiedBlob blob in page)
        {
            // This includes blobs that the store does not list, because their columns may be on a disk that is temporarily missing.
            if (!await IsConfirmedAsync(blob.BlobId, owner, committee, cancellationToken))
                return blob.BlobId;
            Array.ForEach(shards, shard => shard.Position = Math.Max(shard.Position, blob.Position + 1));
        }

        if (page.Count < PageSize || shards.All(static shard => shard.Position >= shard.End))
        {
            healers.For(node).Handover.Confirm(shards);
            NodeDriver.TryWakeAsync(grains, node, logger).Ignore();
        }

        return null;
    }

    private async Task<bool> IsConfirmedAsync(
        BlobId blob, CommitteeMember owner, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        if (replica.Read(machine => FindConfirmation(machine, blob)) is not { } expected)
            return true;
        try
        {
            StorageNodeClient client = clients.For(owner);
            SignedMessage signed = await client.GetConfirmationAsync(blob, expected.Persistence, TimeSpan.Zero, cancellationToken);
            CertifyingMember signer = committee.Certifying.Members[committee.Members.IndexOf(owner)];
            await work.RunAsync(() => signed.Verify(signer.Key), cancellationToken);
            return signed.SerializedMessage.Span.SequenceEqual(new ProtocolMessage(committee.Epoch, expected).ToBytes());
        }
        catch (Exception ex) when (ex is StorageNodeException or ProtocolException)
        {
            return false;
        }
    }
}
