using Orleans.Placement;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Node.Challenges;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Shards;

/// <summary>
/// Manages one shard on one node. The grain queues damaged slivers for healing, and answers storage challenges. It deletes the node's copy
/// once a new owner has the shard. Its state is a row in the in-memory <see cref="ShardTable"/>. Slivers are read and written without the
/// grain.
/// </summary>
[NodePinned, Immovable, KeepAlive]
[WalrusGrain("sliver")]
internal sealed class SliverGrain(
    LocalNodes nodes, LedgerReplica replica, CommitteeDirectory committees, NodeHealers healers, ChallengeMembers challenges)
    : Grain, ISliverGrain
{
    private LocalNode _node = null!;
    private ShardRow _row = null!;
    private ShardIndex _shard;

    private bool IsAssigned => committees.Current.HolderOf(_shard).Name == _node.Name;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (string node, _shard) = SliverGrainKey.Parse(this.GetPrimaryKeyString());
        _node = nodes.Get(node);
        _row = _node.Shards.Open(_shard);
        return Task.CompletedTask;
    }

    public Task RecheckAsync(BlobId blob)
    {
        healers.For(_node).Recheck(_shard, blob);
        return Task.CompletedTask;
    }

    public async Task AnswerAsync(Epoch epoch, byte round)
    {
        if (_row.FindResponse(epoch, round) is not null || challenges.For(_node).Answers.FindQuestion(epoch, round) is not { } question)
            return;
        NodeAnswers found = question.Found.Of(_shard);
        _row.AddResponse(new ShardResponse(epoch, round, found.Shards.SingleOrDefault(), found.Lacking));
        foreach (BlobId blob in found.Missing.Select(static sliver => sliver.Blob).Distinct())
            await RecheckAsync(blob);
    }

    public async Task<bool> ReleaseAsync(Epoch restored)
    {
        if (_row.Phase != ShardPhase.Settled || !MayDelete(restored))
            return false;
        _row.Phase = ShardPhase.Deleting;
        try
        {
            // A new epoch may have reassigned the shard to this node just before the shard was closed for writes.
            if (IsAssigned)
                return false;
            await Task.Run(async () => await _node.Store.DeleteShardAsync(_shard));
            return true;
        }
        finally
        {
            _row.Phase = ShardPhase.Settled;
        }
    }

    /// <summary>
    /// Returns whether the node may delete a shard that it no longer owns. The node waits indefinitely for a new owner to report that it
    /// has synced (specification: control plane 5.3).
    /// </summary>
    private bool MayDelete(Epoch restored)
    {
        CommitteeSnapshot current = committees.Current;
        if (current.HolderOf(_shard).Name == _node.Name)
            return false;
        uint keptEpochs = (uint)replica.Read(static machine => machine.Parameter(GovernedParameter.OldShardEpochs));
        // Keep the shard for a while after a restore. Its new owner may have passed it on in an epoch that the restore lost.
        if (restored.Value > 0 && current.Epoch < restored.Plus(keptEpochs))
            return false;
        bool isConfirmed = healers.For(_node).Handover.IsConfirmed(_shard);
        if (current.Previous?.HolderOf(_shard).Name == _node.Name)
            return isConfirmed && HasAttested(current);
        if (replica.Read(StoredEncodings.HasColumnBlobs) && !isConfirmed)
            return false;
        return HasAttested(current) || (current.Previous is { } previous && HasAttested(previous));
    }

    // The attestation must be for this committee's epoch, because the node may no longer have owned the shard in a later epoch.
    private bool HasAttested(CommitteeSnapshot committee) =>
        replica.Read(machine => machine.FindNode(committee.HolderOf(_shard).NodeId)?.LastSyncDone == committee.Epoch);
}
