using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>Looks up the blobs that a seed picks, to plan a round. It visits only the blobs in the seed's windows.</summary>
/// <param name="state">The state at the opening.</param>
/// <param name="seed">R.</param>
/// <param name="eligible">M.</param>
/// <param name="isEligible">Whether a blob is one of those M.</param>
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

    // The size is unknown if all its objects were burned before the network had the feature.
    private ulong SizeOf(BlobInfo info) => BlobRegistry.FindSize(state, info) ?? (ulong)state.Rules.Encoding.MaxBlobSize;
}
