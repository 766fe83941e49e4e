using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;

namespace Walrus.Node.Recovery;

/// <summary>Verifies inconsistency proofs, and signs attestations that the blob is invalid (HTTP API 7.6, data plane 11.3).</summary>
internal sealed class ProofJudge(LocalNode node, LedgerReplica replica, BoundedWork work)
{
    /// <exception cref="StorageNodeRefusalException">InvalidProof (also: bytes that do not decode).</exception>
    /// <exception cref="NodeUnavailableException">The node was stopped during verification.</exception>
    public async ValueTask<SignedMessage> JudgeAsync(
        VerifiedBlobMetadata metadata, Axis axis, ReadOnlyMemory<byte> proof, CancellationToken cancellationToken)
    {
        try
        {
            await work.RunAsync(() => InconsistencyProof.FromBytes(proof.Span, axis).Verify(metadata), cancellationToken);
        }
        catch (ProtocolException invalid)
        {
            throw new StorageNodeRefusalException(StorageNodeReason.InvalidProof, invalid.Message);
        }

        node.ThrowIfStopped();
        Epoch epoch = replica.Read(static machine => machine.Epoch);
        return await work.RunAsync(
            () => SignedMessage.Sign(node.KeyIn(replica, epoch), epoch, new InvalidBlobIdMessage(metadata.BlobId)), cancellationToken);
    }
}
