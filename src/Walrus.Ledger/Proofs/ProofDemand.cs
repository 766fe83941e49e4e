using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Proofs;

/// <summary>
/// Specifies how recent a proof must be. A proof remains valid after its blob is deleted, so callers should limit its age.
/// </summary>
/// <param name="MinHeight">The minimum height of the proof's header.</param>
/// <param name="MinEpoch">The minimum epoch of the proof's header.</param>
/// <param name="NotBefore">The earliest timestamp of the proof's header.</param>
internal sealed record ProofDemand(ulong MinHeight = 0, Epoch MinEpoch = default, DateTimeOffset NotBefore = default)
{
    /// <summary>Accepts a proof of any age.</summary>
    public static readonly ProofDemand None = new();

    internal void RequireOf(AvailabilityStatement statement)
    {
        if (statement.Height < MinHeight)
            throw new StaleProofException(statement, $"height {MinHeight}");
        if (statement.Epoch < MinEpoch)
            throw new StaleProofException(statement, $"epoch {MinEpoch}");
        if (statement.Time < NotBefore)
            throw new StaleProofException(statement, $"time {NotBefore:yyyy-MM-dd'T'HH:mm:ss'Z'}");
    }
}
