using Walrus.Core.Bcs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>How many blobs are certified. Follows from the blobs, and so is in no hash; kept because counting them takes long.</summary>
/// <param name="Count">All of them.</param>
/// <param name="Eligible">Those that the epoch's storage challenge may ask for.</param>
internal sealed record CertifiedBlobs(long Count, long Eligible)
{
    public static readonly CertifiedBlobs None = new(0, 0);

    /// <summary>Follows one blob.</summary>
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
            state.Challenge.Value = challenge.Without(after.BlobId);
    }

    /// <summary>Counts everything in a state.</summary>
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

    /// <summary>Blobs that are certified at the selection are eligible; after that the set only shrinks.</summary>
    public CertifiedBlobs Selected() => this with { Eligible = Count };

    /// <summary>Nothing is eligible before the selection.</summary>
    public CertifiedBlobs InNewEpoch() => Eligible == 0 ? this : this with { Eligible = 0 };
}
