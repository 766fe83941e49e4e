using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>The database's journal.</summary>
/// <param name="Last">Its last block, or null if it has none.</param>
internal sealed record StoredJournal(long Head, BlockHeader? Last, IReadOnlyList<RecordDigest> Digests);

/// <summary>A host that appends its records to the journal.</summary>
internal sealed record CopyStep(HostAnswer Host, HeldRecords Records);

/// <summary>Decides from the hosts' answers what a recovery does. It does no I/O.</summary>
/// <param name="Previous">The last recovery, which may be unfinished.</param>
internal sealed record RecoveryPlan(IReadOnlyList<HostAnswer> Hosts, StoredJournal Journal, RecoveryState? Previous)
{
    private const string Unchanged = "Nothing was changed.";

    /// <inheritdoc cref="RecoveryState.KeepsNames"/>
    public bool KeepsNames { get; init; }

    public bool IsNeeded => Previous is { HoldsProcesses: true } || Hosts.Any(static host => host.Loss is not null);

    public bool HasNames => Hosts.Any(static host => host.Mark is not null);

    public string[] Silent => ListSilent(Hosts);

    /// <summary>The hosts that extend the journal, in their order. One may have a copy on its disk, and another the last records.</summary>
    public IReadOnlyList<CopyStep> Steps => field ??= [.. ChooseSteps()];

    /// <summary>The ledger after the recovery, or null if it is not in this database.</summary>
    public RecoveredLedger? Ledger => Hosts.Any(static host => host.UsesJournal)
        ? new RecoveredLedger(Height, Head - Journal.Head, Math.Max(Followed?.Height ?? 0, Height) - Height)
        : null;

    private long Head => Steps is [.., var last] ? last.Records.End : Journal.Head;

    private BlockHeader? Last => Steps is [.., var last] ? BcsFormat.FromBytes<BlockHeader>(last.Records.Block) : Journal.Last;

    private ulong Height => Last?.Height ?? 0;

    private BlockHeader? Followed => Hosts.Select(static host => host.FindFollowed()).MaxBy(static block => block?.Height);

    public static string[] ListSilent(IReadOnlyList<HostAnswer> hosts) =>
    [
        .. hosts.SelectMany(static host => host.Members)
            .Except(hosts.SelectMany(static host => host.Nodes.Append(host.Host)))
            .OrderBy(static name => name.Length).ThenBy(static name => name, StringComparer.Ordinal),
    ];

    /// <summary>Lists the positions at which copies are compared. A copy that continues another has that one's last record.</summary>
    public static long[] ListPositionsToCompare(IEnumerable<HostAnswer> hosts, long head) =>
    [
        .. hosts.SelectMany(static host => host.Records).Select(static records => records.End).Append(head).Append(1)
            .Where(static end => end > 0).Select(static end => end - 1).Distinct(),
    ];

    /// <summary>A host that says nothing may be the only one that knows of a loss, so silence never means that all is well.</summary>
    /// <exception cref="ClusterException">The answers do not show whether a recovery is needed, or what it would start from.</exception>
    public void RequireCertain()
    {
        if (Hosts.FirstOrDefault(static host => host.Doubt is not null) is { } unsure)
        {
            throw new ClusterException(
                $"{unsure.Host} cannot check S3's names. {unsure.Doubt} {Unchanged}",
                "Run the command again when S3's database is complete, or empty. To recover only the ledger, stop the S3 processes first.");
        }

        if (IsNeeded || Previous is { Phase: RecoveryPhase.Starting, HasNames: false })
            return;
        if (Silent is [_, ..] silent)
        {
            throw new ClusterException(
                $"These hosts have not answered, and may know of a loss: {string.Join(", ", silent)}. The others know of none. {Unchanged}",
                "Start them, or read their logs, and run the command again. If they are gone for good, there is nothing to recover.");
        }

        if (!HasNames)
        {
            throw new ClusterException(
                $"No S3 process has answered, so S3's names have not been checked. The ledger is complete. {Unchanged}",
                "Start one, or read its log, and run the command again. If the cluster has none, there is nothing to recover.");
        }
    }

    /// <exception cref="ClusterException">The ledger cannot be recovered, or would lose blobs without the operator's consent.</exception>
    public void RequirePossible(bool discardsNewer)
    {
        if (Ledger is not { } ledger)
            return;

        RequireOneHistory();
        string absent = Silent is [] ? "" : $"Start {string.Join(", ", Silent)}, and run the command again. ";
        if (Head == 0)
        {
            throw new ClusterException(
                $"The database has no ledger, and no host that has answered has a copy of it. {Unchanged}",
                $"{absent}If no host has a copy, put back a dump of the database first, or restore a backup.");
        }

        if (ledger.LostBlocks > 0 && Followed!.AvailabilityRoot != Last?.AvailabilityRoot && !discardsNewer)
        {
            throw new ClusterException(
                $"The longest copy of the ledger ends at block {Height}, but a host had followed it to block {Followed.Height} on "
                + $"{DateTimeOffset.FromUnixTimeMilliseconds((long)Followed.TimestampMs):u}, and blobs changed in between. {Unchanged}",
                $"{absent}If there is no newer copy or database, add --discard-newer to give up those changes.");
        }
    }

    public IEnumerable<string> Describe()
    {
        yield return $"These hosts have answered: {string.Join(", ", Hosts.Select(static host => host.Host))}.";
        if (Silent is [_, ..] silent)
            yield return $"Warning: These hosts have not answered, and may have newer data: {string.Join(", ", silent)}.";
        if (Previous is { HoldsProcesses: true })
            yield return $"The recovery of {Previous.Date:u} was interrupted, and begins again.";
        foreach (CopyStep step in Steps)
        {
            ulong height = BcsFormat.FromBytes<BlockHeader>(step.Records.Block).Height;
            yield return $"The ledger in the database is continued up to block {height} from {step.Host.Host}.";
        }

        if (Steps is [var first, ..] && first.Records.Replace(Journal.Head))
            yield return $"The copy of {first.Host.Host} begins at a signed snapshot, and so will the ledger in the database.";
        if (Ledger is { } ledger)
            yield return $"{(ledger.LostBlocks > 0 ? "Warning: " : "")}{ledger.DescribeLoss()}";
        yield return "Every process restarts.";
        if (!HasNames)
            yield return "Warning: No S3 process has answered. If the cluster has one, it recovers the names when it starts.";
        yield return KeepsNames
            ? "S3 keeps the database's names, unless it has none, even if its last snapshot is newer."
            : "S3 takes its last snapshot if that is newer than the database's names, and sets those aside. --keep-names prevents that.";
        yield return "Warning: Later writes are lost. If a newer database exists, put that one back instead.";
    }

    private IEnumerable<CopyStep> ChooseSteps()
    {
        CopyStep[] offers = [.. from host in Hosts from records in host.Records select new CopyStep(host, records)];
        long head = Journal.Head;
        while (offers.Where(offer => offer.Records.Extend(head)).MaxBy(static offer => offer.Records.End) is { } step)
        {
            yield return step;
            head = step.Records.End;
        }
    }

    private void RequireOneHistory()
    {
        IEnumerable<(string Place, RecordDigest Digest)> all =
        [
            .. Journal.Digests.Select(static digest => ("the database", digest)),
            .. from host in Hosts from digest in host.Digests select (host.Host, digest),
        ];
        foreach (var same in all.GroupBy(static found => found.Digest.Position).OrderBy(static same => same.Key))
        {
            string[] sides =
            [
                .. same.GroupBy(static found => found.Digest.Hash)
                    .Select(static side => string.Join(", ", side.Select(static found => found.Place).Distinct())),
            ];
            if (sides.Length == 1)
                continue;
            throw new ClusterException(
                $"The copies of the ledger diverge: entry {same.Key} is one in {string.Join(", and another in ", sides)}. {Unchanged}",
                "Stop the hosts whose history you do not want, and run the command again. Later, start them once with "
                + "--ledger-was-restored. If you do not want the database's history, replace the database with an empty one.");
        }
    }
}
