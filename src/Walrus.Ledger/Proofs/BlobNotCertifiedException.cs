using Walrus.Core;

namespace Walrus.Ledger.Proofs;

/// <summary>Thrown when a valid proof shows that the blob is deleted, expired, invalid or was never certified.</summary>
internal sealed class BlobNotCertifiedException : ProtocolException
{
    internal BlobNotCertifiedException(AvailabilityStatement statement)
        : base(statement.Availability == BlobAvailability.Invalid
            ? $"Blob {statement.BlobId} is certified to be invalid, as of height {statement.Height}."
            : $"Blob {statement.BlobId} is not certified, "
                + $"as of height {statement.Height} in epoch {statement.Epoch}: it never was, or it was deleted or has expired.") =>
        Statement = statement;

    /// <summary>The proof's statement.</summary>
    public AvailabilityStatement Statement { get; }
}
