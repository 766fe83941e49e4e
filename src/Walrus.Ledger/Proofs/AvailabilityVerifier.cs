using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Proofs;

/// <summary>
/// Verifies proofs against one trusted committee, which is either the first committee from the genesis or a later one. The verifier does
/// not read a clock, so the caller decides how old a proof may be.
/// </summary>
/// <param name="trusted">The committee at which the chain of hand-overs must start.</param>
internal sealed class AvailabilityVerifier(NetworkId network, CommitteeRoster trusted, ICertificateVerifier certificates)
{
    /// <summary>
    /// Verifies a proof. Returns its statement and the committee of its header's epoch, which can be trusted from then on.
    /// </summary>
    /// <exception cref="InvalidProofException">The proof is invalid.</exception>
    public VerifiedAvailability Verify(AvailabilityProof proof, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(proof);
        if (proof.Evidence.BlobId != blob)
            throw new InvalidProofException(ProofFault.WrongBlob, $"The proof is about blob {proof.Evidence.BlobId}, not {blob}.");
        CommitteeRoster committee = FollowHandovers(proof);
        RequireNetwork(proof.Checkpoint);
        proof.Checkpoint.Verify(committee, certificates);
        if (!proof.Evidence.IsShownBy(proof.Checkpoint.Header))
            throw new InvalidProofException(
                ProofFault.WrongPath,
                $"The path does not lead from the value of blob {blob} to the root of block {proof.Checkpoint.Header.Height}.");
        return new VerifiedAvailability(AvailabilityStatement.Of(blob, proof.Evidence.Value, proof.Checkpoint.Header), committee);
    }

    /// <summary>Verifies that a proof is recent enough and shows that the blob is certified.</summary>
    /// <exception cref="InvalidProofException">The proof is invalid.</exception>
    /// <exception cref="StaleProofException">The proof is older than required.</exception>
    /// <exception cref="BlobNotCertifiedException">The proof shows that the blob is invalid or not certified.</exception>
    public VerifiedAvailability RequireCertified(AvailabilityProof proof, BlobId blob, ProofDemand? demand = null)
    {
        VerifiedAvailability verified = Verify(proof, blob);
        verified.Statement.RequireCertified(demand ?? ProofDemand.None);
        return verified;
    }

    private CommitteeRoster FollowHandovers(AvailabilityProof proof)
    {
        CommitteeRoster committee = trusted;
        Epoch last = proof.Checkpoint.Header.Epoch;
        foreach (CommitteeHandover handover in proof.Handovers)
        {
            // Skip the hand-overs before the trusted committee and after the header's committee.
            Epoch epoch = handover.Checkpoint.Header.Epoch;
            if (epoch < trusted.Epoch || epoch >= last)
                continue;
            if (epoch != committee.Epoch)
                throw Missing(committee.Epoch);
            RequireNetwork(handover.Checkpoint);
            handover.Verify(committee, certificates);
            committee = handover.Next;
        }

        return committee.Epoch == last ? committee : throw Missing(committee.Epoch);

        InvalidProofException Missing(Epoch from) => last < trusted.Epoch
            ? new(ProofFault.MissingHandover, $"The proof is of epoch {last}, before the trusted committee of epoch {trusted.Epoch}.")
            : new(ProofFault.MissingHandover, $"No hand-over leads from the committee of epoch {from} towards epoch {last}.");
    }

    private void RequireNetwork(Checkpoint checkpoint)
    {
        if (checkpoint.Header.Network != network)
            throw new InvalidProofException(
                ProofFault.WrongNetwork,
                $"Block {checkpoint.Header.Height} belongs to network {checkpoint.Header.Network}, not {network}.");
    }
}

/// <summary>The outcome of a verification.</summary>
/// <param name="Statement">The verified statement.</param>
/// <param name="Committee">The committee of the header's epoch. Later proofs do not need the hand-overs before it.</param>
internal sealed record VerifiedAvailability(AvailabilityStatement Statement, CommitteeRoster Committee);
