using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Client.LightClient;

/// <summary>
/// Verifies the ledger status of blobs using only the genesis, checkpoints and proofs, without trusting their source. It remembers the
/// latest trusted committee, so each hand-over is verified once. This class is thread-safe.
/// </summary>
internal sealed class LightClient
{
    private readonly NetworkId _network;
    private readonly ICertificateVerifier _certificates;
    private readonly Lock _lock = new();
    private CommitteeRoster _trusted;
    private ulong _height;

    /// <summary>
    /// Creates a light client that trusts a known committee, such as the <see cref="Trusted"/> committee of an earlier run.
    /// </summary>
    public LightClient(NetworkId network, CommitteeRoster trusted, ICertificateVerifier? certificates = null)
    {
        _network = network;
        _trusted = trusted;
        _certificates = certificates ?? new CertificateVerifier();
    }

    /// <summary>The newest verified committee. Save it to let a new light client continue from there.</summary>
    public CommitteeRoster Trusted
    {
        get
        {
            lock (_lock)
                return _trusted;
        }
    }

    /// <summary>The greatest height of any verified proof. The network has reached at least this height.</summary>
    public ulong Height
    {
        get
        {
            lock (_lock)
                return _height;
        }
    }

    /// <summary>Creates a light client that trusts a genesis, from which it computes the first committee.</summary>
    /// <exception cref="Walrus.Ledger.Errors.LedgerException">The genesis is invalid.</exception>
    public static LightClient FromGenesis(Genesis genesis) => new(NetworkId.Of(genesis), CommitteeRoster.First(genesis));

    /// <summary>Verifies a proof and returns the blob's status: certified, not certified, or invalid.</summary>
    /// <exception cref="InvalidProofException">The proof is invalid.</exception>
    public AvailabilityStatement Verify(AvailabilityProof proof, BlobId blob)
    {
        CommitteeRoster trusted = Trusted;
        VerifiedAvailability verified = new AvailabilityVerifier(_network, trusted, _certificates).Verify(proof, blob);
        lock (_lock)
        {
            if (verified.Committee.Epoch > _trusted.Epoch)
                _trusted = verified.Committee;
            _height = Math.Max(_height, verified.Statement.Height);
        }

        return verified.Statement;
    }

    /// <summary>Verifies that a proof is recent enough and shows that the blob is certified.</summary>
    /// <exception cref="InvalidProofException">The proof is invalid.</exception>
    /// <exception cref="StaleProofException">The proof is too old.</exception>
    /// <exception cref="BlobNotCertifiedException">The blob is not certified, or is invalid.</exception>
    public AvailabilityStatement RequireCertified(AvailabilityProof proof, BlobId blob, ProofDemand? demand = null)
    {
        AvailabilityStatement statement = Verify(proof, blob);
        statement.RequireCertified(demand ?? ProofDemand.None);
        return statement;
    }

    /// <summary>Fetches a sufficiently recent proof and verifies it.</summary>
    /// <exception cref="LedgerApiException">The proof cannot be fetched.</exception>
    /// <exception cref="InvalidProofException">The proof is invalid.</exception>
    /// <exception cref="StaleProofException">The proof is too old.</exception>
    /// <exception cref="BlobNotCertifiedException">The blob is not certified, or is invalid.</exception>
    public async Task<AvailabilityStatement> CheckAsync(
        LedgerClient ledger, BlobId blob, ProofDemand? demand = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        AvailabilityProof proof =
            await ledger.GetProofAsync(blob, Trusted.Epoch, (demand ?? ProofDemand.None).MinHeight, cancellation).ConfigureAwait(false);
        return RequireCertified(proof, blob, demand);
    }
}
