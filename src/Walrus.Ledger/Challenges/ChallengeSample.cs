using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>Plans a round by looking up the blobs that a seed selects. Only the blobs in the seed's windows are visited.</summary>
/// <param name="state">The state when the round is opened.</param>
/// <param name="seed">The round's seed (R).</param>
/// <param name="eligible">The number of eligible blobs (M).</param>
/// <param name="isEligible">Checks whether a blob is eligible.</param>
internal sealed class ChallengeSample(LedgerState state, ChallengeSeed seed, ulong eligible, Func<BlobInfo, bool> isEligible)
{
    private readonly BigInteger _windowLength = ChallengeWindow.LengthFor(eligible);

    public RoundPlan Plan(ChallengeSchedule schedule, int round)
    {
        int windows = schedule.Windows(round, eligible);
        if (schedule.Settings.BytesPerSecond is null)
            return new RoundPlan(windows, schedule.CommitMs(windows));

        HashSet<BlobId> seen = [];
        ChallengeBudget budget = new(schedule, state.Epochs.Value.Current.Members.Max(static member => member.Weight));
        return budget.Fit(round, Enumerable.Range(0, windows).Select(window => ListSizes(window, seen)));
    }

    private IEnumerable<ulong> ListSizes(int window, HashSet<BlobId> seen)
    {
        Bytes32 start = seed.WindowStart(state.Now, default, (uint)window);
        foreach (BlobId blob in state.CertifiedWithin(ChallengeWindow.From(start, _windowLength)))
        {
            if (seen.Add(blob) && state.Blobs.Find(blob) is { } info && isEligible(info))
                yield return SizeOf(info);
        }
    }

    // The size is unknown if all of the blob's objects were burned before sized challenges were activated.
    private ulong SizeOf(BlobInfo info) => BlobRegistry.FindSize(state, info) ?? (ulong)state.Rules.Encoding.MaxBlobSize;
}
