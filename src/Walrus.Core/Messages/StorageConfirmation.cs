using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>
/// States that a node has verified and durably stored a blob's metadata, and both slivers for each of its shards. For a deletable blob, the
/// confirmation applies to one blob object.
/// </summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Persistence">Whether the blob is registered as permanent or as deletable.</param>
internal sealed record StorageConfirmation(BlobId BlobId, BlobPersistence Persistence) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.StorageConfirmation;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        BlobId.Write(writer);
        Persistence.Write(writer);
    }

    internal static StorageConfirmation Read(ref BcsReader reader) => new(BlobId.Read(ref reader), BlobPersistence.Read(ref reader));
}
