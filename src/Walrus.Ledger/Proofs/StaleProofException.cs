using Walrus.Core;

namespace Walrus.Ledger.Proofs;

/// <summary>Thrown when a proof is valid but older than the caller requires, so the blob's status may have changed.</summary>
internal sealed class StaleProofException : ProtocolException
{
    internal StaleProofException(AvailabilityStatement statement, string demand)
        : base($"The proof is of height {statement.Height}, epoch {statement.Epoch}, "
            + $"time {statement.Time:yyyy-MM-dd'T'HH:mm:ss'Z'}; required: {demand}.") =>
        Statement = statement;

    /// <summary>The proof's statement, as of its height.</summary>
    public AvailabilityStatement Statement { get; }
}
