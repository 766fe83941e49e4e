using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that a deny-listed blob is to be deleted from the whole network.</summary>
/// <param name="BlobId">The blob.</param>
internal sealed record DenyListedBlobDeletedMessage(BlobId BlobId) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.DenyListedBlobDeleted;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer) => BlobId.Write(writer);

    internal static DenyListedBlobDeletedMessage Read(ref BcsReader reader) => new(BlobId.Read(ref reader));
}
