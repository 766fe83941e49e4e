using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Ledger.Proofs;

/// <summary>
/// Proves the ledger's status of a blob to a client that trusts one of the network's committees. BCS: <c>version u8 ‖ header ‖ certificate
/// ‖ blob id ‖ option(value) ‖ path ‖ hand-overs</c>.
/// </summary>
/// <param name="Checkpoint">A header, and the certificate of its committee.</param>
/// <param name="Evidence">The path from the blob's value to the header's availability root.</param>
/// <param name="Handovers">
/// The chain of hand-overs up to the header's committee. Hand-overs before the trusted committee are ignored.
/// </param>
internal sealed record AvailabilityProof(Checkpoint Checkpoint, AvailabilityEvidence Evidence, ImmutableArray<CommitteeHandover> Handovers)
    : IBcs<AvailabilityProof>
{
    /// <summary>The version of the proof format.</summary>
    public const byte FormatVersion = 1;

    /// <summary>
    /// The statement that this proof claims. Do not trust it until <see cref="AvailabilityVerifier"/> has verified the proof.
    /// </summary>
    public AvailabilityStatement Statement => AvailabilityStatement.Of(Evidence.BlobId, Evidence.Value, Checkpoint.Header);

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U8(FormatVersion);
        writer.Value(Checkpoint);
        writer.Value(Evidence);
        writer.Vector(Handovers);
    }

    /// <inheritdoc/>
    public static AvailabilityProof Read(ref BcsReader reader)
    {
        byte version = reader.U8();
        if (version != FormatVersion)
            throw new BcsException(
                $"Availability proofs of version {version} are not supported; this program reads version {FormatVersion}.");
        return new AvailabilityProof(
            Checkpoint.Read(ref reader), AvailabilityEvidence.Read(ref reader), [.. reader.Vector<CommitteeHandover>()]);
    }
}
