using Walrus.Core.Parameters;

namespace Walrus.Ledger.Challenges;

/// <summary>How many windows a round has, and the time from its opening to its deadline.</summary>
internal readonly record struct RoundPlan(int Windows, ulong AllowedMs);

/// <summary>
/// Fits a round's sample and deadline to the bytes that the largest member has to read (proof of storage 1.1).
/// These numbers are ledger rules: a change needs a new feature.
/// </summary>
/// <param name="schedule">The epoch's schedule, whose settings have a disk speed.</param>
/// <param name="weight">The shards of the largest member.</param>
internal sealed class ChallengeBudget(ChallengeSchedule schedule, int weight)
{
    private const ulong PreferredMs = 300_000;

    // The opening block looks the sample up after its timestamp. On hard disks, proposer and voters each take a while.
    private const ulong LookupMsPerWindow = 100;

    // A seek costs as much as these bytes: 10 ms at 150 MB/s.
    private const ulong SeekBytes = 1_500_000;

    // One for the slivers, and three for lookups in indexes.
    private const ulong SeeksPerBlob = 4;

    // Uploads arrive in bundles, and those of other blobs lie in between.
    private const ulong BytesPerSeek = 1 << 20;

    private readonly RedStuffParameters _encoding = new(schedule.Settings.Shards);

    /// <summary>Takes windows until the next would not fit. If the first blob is in that one, the round is over at once.</summary>
    /// <param name="round">The round.</param>
    /// <param name="windows">For each window, the sizes of its blobs that no earlier window has, in any order.</param>
    public RoundPlan Fit(int round, IEnumerable<IEnumerable<ulong>> windows)
    {
        bool isLastRound = round == schedule.Rounds - 1;
        ulong preferredMs = Math.Min(PreferredMs, schedule.RoomMs), micros = 0;
        RoundPlan plan = default;
        foreach (IEnumerable<ulong> sizes in windows)
        {
            int count = plan.Windows + 1;
            bool hasBlobs = micros > 0;
            ulong limitMs = count <= ChallengeSchedule.FewestWindows ? schedule.RoomMs : preferredMs;
            foreach (ulong size in sizes)
            {
                micros += MicrosFor(size, mayBeScattered: isLastRound);
                // A stranger can crowd any number of blobs into one window.
                if (DeadlineMs(count, micros) > limitMs)
                    break;
            }

            ulong neededMs = DeadlineMs(count, micros);
            if (neededMs > limitMs)
                return hasBlobs ? plan : default;
            ulong withLookupsMs = Math.Min(neededMs + LookupMsPerWindow * (ulong)count, preferredMs);
            plan = new RoundPlan(count, Math.Max(neededMs, withLookupsMs));
        }

        return plan;
    }

    private ulong DeadlineMs(int windows, ulong micros) => Math.Max(schedule.CommitMs(windows), schedule.AnswerMs + micros / 1000);

    /// <summary>
    /// Twice the time that a hard disk needs for a blob. An uploader can also send each sliver at another time, so that each takes a
    /// seek. The ledger cannot see that, so the last round allows for it, with a margin of a quarter.
    /// </summary>
    private ulong MicrosFor(ulong size, bool mayBeScattered)
    {
        ChallengeSettings settings = schedule.Settings;
        int symbols = weight * (_encoding.PrimarySymbols + _encoding.SecondarySymbols);
        ulong bytes = (ulong)symbols * (ulong)_encoding.SymbolSize((long)size);
        ulong bundled = bytes + SeekBytes * (SeeksPerBlob + bytes / BytesPerSeek);
        ulong scattered = bundled + SeekBytes * 2 * (ulong)weight;
        ulong allowed = Math.Max(2 * bundled, mayBeScattered ? scattered * 5 / 4 : 0);
        ulong computingMicros = (ulong)settings.Shards * settings.CommitMicros;
        return Math.Max(allowed * 1_000_000 / settings.BytesPerSecond!.Value, computingMicros);
    }
}
