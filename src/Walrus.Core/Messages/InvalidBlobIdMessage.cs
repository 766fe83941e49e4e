using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that a node has verified a proof that a blob is inconsistently encoded.</summary>
/// <param name="BlobId">The blob.</param>
internal sealed record InvalidBlobIdMessage(BlobId BlobId) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.InvalidBlobId;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer) => BlobId.Write(writer);

    internal static InvalidBlobIdMessage Read(ref BcsReader reader) => new(BlobId.Read(ref reader));
}
