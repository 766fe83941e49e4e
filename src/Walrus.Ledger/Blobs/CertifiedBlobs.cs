using Walrus.Core.Bcs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>
/// Cached counts of certified blobs, because counting them is slow. The counts are derived from the blobs, so they are not hashed.
/// </summary>
/// <param name="Count">The number of certified blobs.</param>
/// <param name="Eligible">The number of blobs that are eligible for the epoch's storage challenge.</param>
internal sealed record CertifiedBlobs(long Count, long Eligible)
{
    public static readonly CertifiedBlobs None = new(0, 0);

    /// <summary>Updates the counts after one blob has changed.</summary>
    public static void Follow(LedgerState state, BlobInfo? before, BlobInfo after)
    {
        if (before?.CertifiedPosition == after.CertifiedPosition)
            return;
        EpochChallenge challenge = state.Challenge.Value;
        bool left = challenge.IsEligible(before) && !challenge.IsEligible(after);
        int change = (after.CertifiedPosition is null ? 0 : 1) - (before?.CertifiedPosition is null ? 0 : 1);
        CertifiedBlobs blobs = state.Certified.Value;
        state.Certified.Value = new CertifiedBlobs(blobs.Count + change, blobs.Eligible - (left ? 1 : 0));
        if (left && !challenge.Rounds.IsEmpty)
            state.Challenge.Value = challenge.Without(after);
    }

    /// <summary>Computes the counts by scanning all blobs in a state.</summary>
    public static CertifiedBlobs Of(LedgerState state)
    {
        (long count, long eligible) = (0, 0);
        foreach ((_, BlobInfo info) in state.Blobs.Unordered())
        {
            count += info.CertifiedPosition is null ? 0 : 1;
            eligible += state.Challenge.Value.IsEligible(info) ? 1 : 0;
        }

        return new CertifiedBlobs(count, eligible);
    }

    public static CertifiedBlobs Read(ref BcsReader reader) => new((long)reader.U64(), (long)reader.U64());

    public void Write(BcsWriter writer)
    {
        writer.U64((ulong)Count);
        writer.U64((ulong)Eligible);
    }

    /// <summary>Marks all certified blobs as eligible when the next committee is selected. Afterwards, the set can only shrink.</summary>
    public CertifiedBlobs Selected() => this with { Eligible = Count };

    /// <summary>
    /// Resets the count of challenge-eligible blobs for a new epoch. No blob is eligible until the next committee is selected.
    /// </summary>
    public CertifiedBlobs InNewEpoch() => Eligible == 0 ? this : this with { Eligible = 0 };
}
