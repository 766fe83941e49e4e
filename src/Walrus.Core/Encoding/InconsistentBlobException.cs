using Walrus.Core.Identifiers;

namespace Walrus.Core.Encoding;

/// <summary>
/// Thrown when a blob's slivers are not a valid encoding of any data. The blob was written incorrectly and cannot be read.
/// </summary>
internal sealed class InconsistentBlobException : ProtocolException
{
    /// <summary>Creates the exception for a blob.</summary>
    public InconsistentBlobException(BlobId blob) : base($"Blob {blob} is inconsistent: its slivers are not an encoding of its bytes.") =>
        BlobId = blob;

    /// <summary>The id of the inconsistent blob.</summary>
    public BlobId BlobId { get; }
}
