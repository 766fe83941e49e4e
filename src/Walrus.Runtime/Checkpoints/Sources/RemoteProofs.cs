using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Proofs;

namespace Walrus.Grains.Checkpoints;

/// <summary>
/// Gets availability proofs from the cluster that orders the ledger. Only that cluster has both a Merkle path and the signatures for the
/// same block.
/// </summary>
public sealed class RemoteProofs(LedgerClient ledger, CheckpointKeeper keeper)
{
    /// <summary>
    /// Returns a blob's checkpoint and path for a height of at least <paramref name="minHeight"/>, after verifying them against the block
    /// that this process executed.
    /// </summary>
    /// <exception cref="ProofUnavailableException">The proof is unavailable or invalid.</exception>
    public async Task<(Checkpoint Checkpoint, AvailabilityEvidence Evidence)> ProveAsync(
        BlobId blob, ulong minHeight, Epoch epoch, CancellationToken cancellation)
    {
        AvailabilityProof proof;
        try
        {
            proof = await ledger.GetProofAsync(blob, epoch, minHeight, cancellation);
        }
        catch (LedgerApiException exception)
        {
            throw new ProofUnavailableException($"the cluster that orders the ledger returned no proof: {exception.Message}");
        }

        if (await keeper.AcceptAsync(proof.Checkpoint) is null || proof.Evidence.BlobId != blob
            || !proof.Evidence.IsShownBy(proof.Checkpoint.Header))
            throw new ProofUnavailableException("the cluster that orders the ledger returned an invalid proof");
        return (proof.Checkpoint, proof.Evidence);
    }
}
