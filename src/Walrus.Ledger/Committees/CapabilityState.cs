using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Committees;

/// <summary>
/// A node's latest deny list and event blob attestation, which the ledger records so that the node cannot submit them again.
/// </summary>
/// <param name="DenyListRoot">The root hash of the node's certified deny list, initially zero.</param>
/// <param name="DenyListSequence">The sequence number of the deny list, initially zero.</param>
/// <param name="DenyListSize">The total encoded size of the blobs in the deny list.</param>
/// <param name="Attested">The node's latest attestation of an event blob, if any.</param>
internal sealed record CapabilityState(Bytes32 DenyListRoot, ulong DenyListSequence, ulong DenyListSize, EventBlobAttestation? Attested)
{
    internal static readonly CapabilityState Initial = new(default, 0, 0, null);

    internal void Write(BcsWriter writer)
    {
        writer.Bytes32(DenyListRoot);
        writer.U64(DenyListSequence);
        writer.U64(DenyListSize);
        writer.Option(Attested, static (w, attested) =>
        {
            w.U64(attested.Checkpoint);
            w.U32(attested.Epoch.Value);
        });
    }

    internal static CapabilityState Read(ref BcsReader reader) => new(
        reader.Bytes32(),
        reader.U64(),
        reader.U64(),
        reader.Option(static (ref BcsReader r) => new EventBlobAttestation(r.U64(), new Epoch(r.U32()))));
}

/// <summary>A node's attestation of an event blob.</summary>
/// <param name="Checkpoint">The checkpoint at which the blob ends.</param>
/// <param name="Epoch">The epoch of the attestation.</param>
internal readonly record struct EventBlobAttestation(ulong Checkpoint, Epoch Epoch);
