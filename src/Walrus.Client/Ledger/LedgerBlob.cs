using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>A blob object, which is the ledger's record of one stored copy of a blob.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="BlobId">The blob.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="RegisteredEpoch">The epoch in which the blob was registered.</param>
/// <param name="CertifiedEpoch">The epoch in which the blob was certified, or null if it is not certified yet.</param>
/// <param name="Deletable">Whether the owner may delete the blob before it expires.</param>
/// <param name="Storage">The space that the blob occupies.</param>
/// <param name="Attributes">The attributes, in the order in which they were set.</param>
internal sealed record LedgerBlob(
    ObjectId Id, BlobId BlobId, ulong Size, Epoch RegisteredEpoch, Epoch? CertifiedEpoch, bool Deletable, LedgerStorage Storage,
    ImmutableArray<KeyValuePair<string, string>> Attributes)
{
    internal EncodingType Encoding { get; init; } = EncodingType.RS2;
}

/// <summary>Purchased storage space.</summary>
/// <param name="Id">The storage object's id.</param>
/// <param name="Start">The first epoch.</param>
/// <param name="End">The end epoch, exclusive.</param>
/// <param name="Size">The encoded size in bytes.</param>
internal sealed record LedgerStorage(ObjectId Id, Epoch Start, Epoch End, ulong Size);
