using System.Data.Common;
using System.Text.Json;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.S3.Catalog;

/// <summary>
/// The number of a commit, and its time in Unix milliseconds. That is the database's time, because the clocks of the processes may differ,
/// and the network's lags after a start.
/// </summary>
internal readonly record struct CommitSample(long Number, long Time);

/// <summary>The last commit of an S3 process.</summary>
/// <param name="Earlier">A few of its earlier commits, the oldest first. Only that process collects them.</param>
internal sealed record CommitCount(CommitSample Last, CommitSample[] Earlier);

/// <summary>
/// How many commits each S3 process of a cluster has made. The table <c>commit_count</c> has a row for each, and a database whose rows are
/// below a mark has lost commits. With one counter for all, a process that has not noticed the loss could count past it.
/// </summary>
/// <param name="Generation">
/// The time at which an operator last accepted a loss, in Unix milliseconds, or 0. The counts then began again, and earlier marks are void.
/// </param>
internal sealed record CommitMark(long Generation, IReadOnlyDictionary<string, CommitCount> Processes)
{
    public const string Table = "commit_count";

    /// <summary>The time of the database's server, in Unix milliseconds.</summary>
    public const string Clock = "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";

    // The row without a process has the generation as its count.
    public const string Create = $"""
        CREATE TABLE {Table} (process text PRIMARY KEY, commits bigint NOT NULL, last_time bigint NOT NULL);
        INSERT INTO {Table} VALUES ('', 0, 0)
        """;

    public static readonly CommitMark Empty = new(Generation: 0, new Dictionary<string, CommitCount>());

    private const long SampleMilliseconds = 15_000;
    private const int MaxSamples = 40, MaxProcesses = 32;

    /// <summary>The highest row id of these commits, and of those of all earlier generations. The table does not have it.</summary>
    public long LastId { get; init; }

    public static CommitMark Parse(string json) => JsonSerializer.Deserialize<CommitMark>(json, JsonSerializerOptions.Web)!;

    /// <summary>Begins a later generation, unless the database has reached it.</summary>
    public static void BeginGeneration(SqlSession db, long generation)
    {
        db.Execute($"DELETE FROM {Table} WHERE process <> '' AND (SELECT commits FROM {Table} WHERE process = '') < $1", generation);
        db.Execute($"UPDATE {Table} SET commits = $1 WHERE process = '' AND commits < $1", generation);
    }

    public static Task<long> ReadGenerationAsync(SqlSession db) => db.NumberAsync($"SELECT commits FROM {Table} WHERE process = ''");

    /// <summary>
    /// Begins a generation by the database's clock, for a restore that runs without a server. It is later than <c>known</c>, which may have
    /// come from a clock that was ahead.
    /// </summary>
    public static async Task BeginGenerationAfterAsync(SqlSession db, long known)
    {
        long now = await db.NumberAsync($"SELECT {Clock}");
        BeginGeneration(db, Math.Max(now, Math.Max(known, await ReadGenerationAsync(db)) + 1));
    }

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);

    public long CountCommits() => Processes.Values.Sum(static count => count.Last.Number);

    /// <summary>Returns the time of the last commit, or null if there has been none.</summary>
    public DateTimeOffset? FindLastTime() =>
        Processes.Count == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(Processes.Values.Max(static count => count.Last.Time));

    /// <summary>Returns whether a database with these counts has every commit of a mark.</summary>
    public bool Covers(CommitMark known) => Generation > known.Generation
        || (Generation == known.Generation && known.Processes.All(other => CountOf(other.Key) >= other.Value.Last.Number));

    /// <summary>Returns a mark with the commits of both.</summary>
    public CommitMark Merge(CommitMark other)
    {
        long lastId = Math.Max(LastId, other.LastId);
        if (Generation != other.Generation)
            return (Generation > other.Generation ? this : other) with { LastId = lastId };

        Dictionary<string, CommitCount> merged = new(Processes);
        foreach ((string process, CommitCount count) in other.Processes)
        {
            CommitCount? known = merged.GetValueOrDefault(process);
            if (known is null || (count.Last.Number, count.Earlier.Length).CompareTo((known.Last.Number, known.Earlier.Length)) > 0)
                merged[process] = count;
        }

        return this with { Processes = merged, LastId = lastId };
    }

    /// <summary>Raises a process's row in a transaction that has read these counts. Returns the counts after its commit.</summary>
    /// <param name="known">The process's mark, which has the samples of its earlier commits.</param>
    public CommitMark Count(SqlSession db, string process, CommitMark known)
    {
        // Processes whose names change at each start must not make the table grow, so they share the row that has been idle the longest.
        if (!Processes.ContainsKey(process) && Processes.Count >= MaxProcesses)
            process = Processes.MinBy(static row => row.Value.Last.Time).Key;

        CommitSample commit = new(CountOf(process) + 1, db.Counts!.Time);
        db.Execute(
            $"INSERT INTO {Table} VALUES ($1, $2, $3) ON CONFLICT (process) DO UPDATE SET commits = $2, last_time = $3",
            process, commit.Number, commit.Time);

        CommitSample[] samples = known.Generation == Generation ? known.Processes.GetValueOrDefault(process)?.Earlier ?? [] : [];
        if (samples is not [.., var last] || commit.Time - last.Time >= SampleMilliseconds)
            samples = [.. samples.TakeLast(MaxSamples - 1), commit];
        Dictionary<string, CommitCount> counted = new(Processes) { [process] = new(commit, samples) };
        return this with { Processes = counted, LastId = db.LastId ?? 0 };
    }

    /// <summary>Describes the commits of this mark that a database lacks, or returns null if it has them all.</summary>
    public LostCommits? FindLost(CommitMark stored)
    {
        if (stored.Covers(this))
            return null;

        DateTimeOffset until = FindLastTime() ?? DateTimeOffset.FromUnixTimeMilliseconds(Generation);
        // The counts of the earlier generation are forgotten.
        if (stored.Generation != Generation)
            return Describe(commits: 0, AsTime(stored.FindTimeBefore(Generation)), until);

        (CommitCount Count, long Kept)[] behind =
        [
            .. from row in Processes
               where row.Value.Last.Number > stored.CountOf(row.Key)
               select (row.Value, stored.CountOf(row.Key)),
        ];
        return Describe(
            behind.Sum(static row => row.Count.Last.Number - row.Kept),
            AsTime(behind.Min(row => FindTimeBeforeLoss(row.Count, row.Kept))),
            DateTimeOffset.FromUnixTimeMilliseconds(behind.Max(static row => row.Count.Last.Time)));

        // The database may have been used since the loss, so only its commits from before a lost one say when the loss began.
        long FindTimeBeforeLoss(CommitCount count, long kept) => Math.Max(
            stored.FindTimeBefore(count.Earlier.Append(count.Last).First(sample => sample.Number > kept).Time),
            count.Earlier.LastOrDefault(sample => sample.Number <= kept + 1).Time);

        static DateTimeOffset? AsTime(long milliseconds) => milliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : null;
    }

    /// <summary>Widens the interval to whole seconds, because it is shown that way.</summary>
    public static LostCommits Describe(long commits, DateTimeOffset? from, DateTimeOffset until) => new(
        commits, from is { } first ? DateTimeOffset.FromUnixTimeSeconds(first.ToUnixTimeSeconds()) : null,
        DateTimeOffset.FromUnixTimeSeconds(until.ToUnixTimeSeconds() + 1));

    /// <summary>Returns the time of the latest row that is not after a limit, or 0.</summary>
    private long FindTimeBefore(long limit) =>
        Processes.Values.Select(static count => count.Last.Time).Where(time => time <= limit).DefaultIfEmpty().Max();

    private long CountOf(string process) => Processes.GetValueOrDefault(process)?.Last.Number ?? 0;
}

/// <summary>The commit counts that a transaction has read in its first round trip.</summary>
internal sealed class StoredCounts
{
    // The source changes with a restart, a failover or a restore. It only says when to ask the other processes, and never decides a loss.
    // The join gives a row even while a dump has created the table, but not yet filled it.
    private const string Query = $"""
        SELECT coalesce(process, ''), coalesce(commits, 0), last_time,
            concat(extract(epoch FROM pg_postmaster_start_time()), pg_relation_filepath(counts.tableoid)), {CommitMark.Clock}
        FROM (SELECT 1) one LEFT JOIN {CommitMark.Table} counts ON true
        """;

    private readonly Dictionary<string, CommitCount> _processes = [];
    private long _generation;

    public StoredCounts(SqlSession db) => db.Prefetch(Query, Read);

    /// <summary>Identifies the running server and the table's file. It is null until the transaction has sent a query.</summary>
    public string? Source { get; private set; }

    /// <inheritdoc cref="CommitMark.Clock"/>
    public long Time { get; private set; }

    public CommitMark Mark => new(_generation, _processes);

    private void Read(DbDataReader row)
    {
        Source ??= row.GetString(3);
        Time = row.GetInt64(4);
        if (row.GetString(0) is [_, ..] process)
            _processes.Add(process, new CommitCount(new CommitSample(row.GetInt64(1), row.GetInt64(2)), Earlier: []));
        else
            _generation = row.GetInt64(1);
    }
}
