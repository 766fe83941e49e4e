using Walrus.Core.Parameters;

namespace Walrus.Ledger.Challenges;

/// <summary>The number of windows in a round, and the time from its opening to its deadline.</summary>
internal readonly record struct RoundPlan(int Windows, ulong AllowedMs);

/// <summary>
/// Chooses a challenge round's sample size and deadline from the number of bytes that the largest member has to read (proof of storage
/// 1.1). The constants in this class are ledger rules, so changing them requires a new feature.
/// </summary>
/// <remarks>
/// A deadline from the average blob size would not do: one large blob among millions of tiny ones would fail every node that has a hard
/// disk. Only the last round allows a seek for each sliver, so that the first keeps a large sample. The cost is that a cheater who waits
/// for the last round gets a smaller one.
/// </remarks>
/// <param name="schedule">The epoch's schedule. Its settings must include a disk speed.</param>
/// <param name="weight">The shard count of the largest member.</param>
internal sealed class ChallengeBudget(ChallengeSchedule schedule, int weight)
{
    private const ulong PreferredMs = 300_000;

    // The time allowed per window for finding the sampled blobs. On hard disks, this lookup delays both the proposer and the voters after
    // the opening block gets its timestamp.
    private const ulong LookupMsPerWindow = 100;

    // The cost of a seek, expressed in bytes: 10 ms at 150 MB/s.
    private const ulong SeekBytes = 1_500_000;

    // Each blob needs one disk seek to read its slivers and three for index lookups.
    private const ulong SeeksPerBlob = 4;

    // One seek is assumed per MiB, because uploads arrive in bundles that are interleaved on disk with the bundles of other blobs.
    private const ulong BytesPerSeek = 1 << 20;

    private readonly RedStuffParameters _encoding = new(schedule.Settings.Shards);

    /// <summary>
    /// Plans a round by adding windows until the next window would exceed the time limit. If no blob has been sampled by then, the plan is
    /// empty and the round ends immediately.
    /// </summary>
    /// <param name="windows">For each window, the sizes of the blobs that are not in an earlier window, in any order.</param>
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
                // Stop early, because an attacker can place any number of blobs in one window.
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
    /// Returns the time allowed for reading a blob, which is twice what a hard disk needs. An uploader can fragment a blob on disk by
    /// sending each sliver at a different time, which the ledger cannot detect. The last round therefore allows one seek per sliver, with a
    /// 25% margin.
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
