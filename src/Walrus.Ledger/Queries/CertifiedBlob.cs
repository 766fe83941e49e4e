using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Queries;

/// <summary>A certified blob and its position in the event stream.</summary>
/// <param name="Position">The position of the event that certified the blob.</param>
/// <param name="BlobId">The blob.</param>
internal readonly record struct CertifiedBlob(ulong Position, BlobId BlobId);
