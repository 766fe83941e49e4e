using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;
using Walrus.Node.Healing;
using Walrus.Node.Healing.Compact;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Recovery;

/// <summary>
/// Verifies inconsistency proofs, and signs attestations that the blob is invalid (HTTP API 7.6, data plane 11.3). For a column blob, it
/// receives an <see cref="InconsistencyClaim"/> instead, and decodes the blob itself.
/// </summary>
internal sealed class ProofJudge(LocalNode node, LedgerReplica replica, CommitteeDirectory committees, NodeHealer healer, BoundedWork work)
{
    // Each member may cause one decode at a time, so that false claims cannot use up the repair budget.
    private readonly Dictionary<ObjectId, Task<CompactVerdict>> _checks = [];

    /// <exception cref="StorageNodeRefusalException">InvalidProof (also: bytes that do not decode), Unavailable.</exception>
    /// <exception cref="NodeUnavailableException">The node was stopped during verification.</exception>
    public async ValueTask<SignedMessage> JudgeAsync(
        VerifiedBlobMetadata metadata, Axis axis, ReadOnlyMemory<byte> proof, CancellationToken cancellationToken)
    {
        try
        {
            if (metadata.HasColumns)
                await VerifyClaimAsync(metadata.BlobId, BcsFormat.FromBytes<InconsistencyClaim>(proof.Span), cancellationToken);
            else
                await work.RunAsync(() => InconsistencyProof.FromBytes(proof.Span, axis).Verify(metadata), cancellationToken);
        }
        catch (ProtocolException exception)
        {
            throw new StorageNodeRefusalException(StorageNodeReason.InvalidProof, exception.Message);
        }

        node.ThrowIfStopped();
        Epoch epoch = replica.Read(static machine => machine.Epoch);
        return await work.RunAsync(
            () => SignedMessage.Sign(node.KeyIn(replica, epoch), epoch, new InvalidBlobIdMessage(metadata.BlobId)), cancellationToken);
    }

    private async Task VerifyClaimAsync(BlobId blob, InconsistencyClaim claim, CancellationToken cancellationToken)
    {
        await work.RunAsync(() => claim.Verify(blob, committees.Current), cancellationToken);
        CompactVerdict verdict = healer.Recovery.FindVerdict(blob) ?? await StartCheck(blob, claim.Member).WaitAsync(cancellationToken);
        if (verdict == CompactVerdict.Consistent)
            throw new StorageNodeRefusalException(StorageNodeReason.InvalidProof, $"blob {blob} is consistent");
        if (verdict != CompactVerdict.Inconsistent)
            throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, $"too few columns are available to check blob {blob}");
    }

    private Task<CompactVerdict> StartCheck(BlobId blob, ObjectId member)
    {
        lock (_checks)
        {
            if (_checks.GetValueOrDefault(member) is { IsCompleted: false })
                throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, "an earlier claim of this member is being checked");
            return _checks[member] = healer.Recovery.CheckAsRepairAsync(blob);
        }
    }
}
