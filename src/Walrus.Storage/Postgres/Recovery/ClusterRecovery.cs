using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Journals;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// Brings back a cluster whose database is empty or older. It only directs the hosts, which have the data, through the
/// <see cref="RecoveryBoard"/>. It may be killed at any point and run again, because the journal only ever gains records of the one
/// history, and the recovery's phase is in the database. Decision 0076 explains the design.
/// </summary>
/// <param name="secret">Null for a cluster with key files.</param>
/// <param name="tell">Receives a sentence about the progress.</param>
internal sealed class ClusterRecovery(string connectionString, ClusterSecret? secret, TimeProvider time, Action<string> tell)
    : IAsyncDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    // A host that has noticed nothing looks at the board every two seconds.
    private static readonly TimeSpan ShortestSurvey = TimeSpan.FromSeconds(5), LongestSurvey = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly RecoveryBoard _board = new(connectionString, time);
    private readonly PostgresLedgerJournal _journal = new(connectionString);
    private readonly HashSet<string> _told = [];
    private IAsyncDisposable? _turn;

    /// <summary>Asks the hosts what they have. This changes nothing but the board.</summary>
    /// <exception cref="ClusterException">No host answers, or the database fails.</exception>
    public async Task<RecoveryPlan> PlanAsync(CancellationToken cancellationToken)
    {
        _turn ??= await _board.OpenForCommandAsync(cancellationToken);
        (RecoveryState? previous, _) = await _board.ReadAsync(cancellationToken);
        long began = time.GetTimestamp();
        HostAnswer[] hosts = await AskAsync(NewCall(), IsComplete, LongestSurvey, cancellationToken);
        if (hosts is [])
        {
            throw new ClusterException(
                "No host has answered. Nothing was changed.",
                $"Start the hosts, and check that they have the same database and the same {ClusterSecret.Variable} as this command.");
        }

        // The journal is read after the hosts, so that one that is growing cannot appear to be behind them.
        long head = await _journal.GetHeadAsync(cancellationToken);
        long[] positions = RecoveryPlan.ListPositionsToCompare(hosts, head);
        HostAnswer[] compared = await AskAgainAsync(hosts, NewCall() with { Positions = positions }, cancellationToken);
        List<RecordDigest> digests = await _board.ReadDigestsAsync(positions, cancellationToken);
        StoredJournal journal = new(head, await FindLastBlockAsync(head, cancellationToken), digests);
        return new RecoveryPlan([.. hosts.Zip(compared, static (first, next) => first with { Digests = next.Digests })], journal, previous);

        bool IsComplete(HostAnswer[] answers) =>
            answers is not [] && RecoveryPlan.ListSilent(answers) is [] && time.GetElapsedTime(began) >= ShortestSurvey;
    }

    /// <summary>Repairs the journal, and makes every process start again. The hosts do the rest by themselves.</summary>
    public async Task RunAsync(RecoveryPlan plan, CancellationToken cancellationToken)
    {
        await RestoreFoundingAsync(plan, cancellationToken);
        string[] earlierMarks = plan.Previous is { Phase: not RecoveryPhase.Done } unfinished ? unfinished.Marks : [];
        RecoveryState state = new(RecoveryPhase.Copying, ChooseDate(plan), earlierMarks, new RecoveryOutcome(plan.Silent, plan.Ledger))
        {
            KeepsNames = plan.KeepsNames,
        };
        await _board.SaveAsync(state, cancellationToken);

        // A host reads the state before it answers. So after this call, none of them writes any more.
        HostAnswer[] paused = await AskAgainAsync(plan.Hosts, NewCall(), cancellationToken);
        state = state with { Marks = [.. paused.Select(static host => host.Mark).OfType<string>().Union(earlierMarks)] };
        foreach (CopyStep step in plan.Steps)
            await CopyAsync(step, cancellationToken);

        tell("The processes are stopping.");
        await _board.SaveAsync(state with { Phase = RecoveryPhase.Stopping }, cancellationToken);
        await AskAsync(NewCall(), answers => answers.Count(static host => !host.IsRunning) >= paused.Length, Patience, cancellationToken);

        if (plan.Ledger is not null)
            await _board.NoteRestoreAsync(state.Date, cancellationToken);
        await _board.SaveAsync(state with { Phase = RecoveryPhase.Starting }, cancellationToken);
        tell("The processes are starting. The cluster now finishes the recovery by itself, even if this command is interrupted.");
    }

    /// <summary>Waits until the processes run and S3 has recovered its names. Loading a snapshot has no time limit.</summary>
    public async Task<RecoveryState> WaitForHostsAsync(RecoveryPlan plan, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            HostAnswer[] answers = await AskAsync(NewCall(), AllRun, ShortestSurvey, cancellationToken);
            foreach (HostAnswer host in answers.Where(static host => (host.Failure ?? host.Loss) is not null))
                TellOnce($"{host.Host} is waiting: {host.Failure ?? host.Loss}");

            RecoveryState state = (await _board.ReadAsync(cancellationToken)).State
                ?? throw new ClusterException("The database was replaced during the recovery.", "Run the command again.");
            bool isOverdue = time.GetElapsedTime(began) > Patience;
            bool runsS3 = answers.Any(static host => host is { IsRunning: true, Mark: not null });
            bool awaitsNames = runsS3 && state.Phase != RecoveryPhase.Done;
            if (isOverdue && !AllRun(answers))
                TellOnce($"Warning: Only {answers.Count(static host => host.IsRunning)} of {plan.Hosts.Count} processes run again.");
            if (!awaitsNames && (isOverdue || AllRun(answers)))
                return state;
            await Task.Delay(Poll, time, cancellationToken);
        }

        bool AllRun(HostAnswer[] answers) => answers.Count(static host => host.IsRunning) >= plan.Hosts.Count;
    }

    public async ValueTask DisposeAsync()
    {
        if (_turn is not null)
        {
            // A call that stays behind does no harm, and a failure of the database has already ended the command.
            await _board.EndCallsAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _turn.DisposeAsync();
        }

        await _journal.DisposeAsync();
        _board.Dispose();
    }

    private HostCall NewCall()
    {
        string id = RandomNumberGenerator.GetHexString(32);
        return new HostCall(id, HostCall.Prove(id, secret), Positions: [], Appender: null);
    }

    /// <summary>The date is a whole millisecond, because S3 saves it as such.</summary>
    private DateTimeOffset ChooseDate(RecoveryPlan plan)
    {
        DateTimeOffset[] known = [time.GetUtcNow(), plan.Previous?.Date ?? default, .. plan.Hosts.Select(static host => host.LatestDate)];
        return DateTimeOffset.FromUnixTimeMilliseconds(known.Max().ToUnixTimeMilliseconds() + 1);
    }

    private async Task RestoreFoundingAsync(RecoveryPlan plan, CancellationToken cancellationToken)
    {
        if (secret is null)
            return;

        // Later imports of key files make the record longer.
        byte[]? box = plan.Hosts.Select(static host => host.Founding).MaxBy(static founding => founding?.Length);
        await using ClusterRegistry registry = new(connectionString, secret);
        if (box is not null && SealedFounding.TryOpen(secret, box) is { } founding)
            await registry.RestoreAsync(founding, cancellationToken);
        else if ((await registry.ReadAsync(cancellationToken)).Founding is null)
            throw new ClusterException("No host that has answered has the cluster's genesis.", "Start a storage node, and try again.");
    }

    /// <summary>Has a host append its records, and waits for as long as the journal keeps growing.</summary>
    private async Task CopyAsync(CopyStep step, CancellationToken cancellationToken)
    {
        HostCall call = NewCall() with { Appender = step.Host.Run };
        HostAnswer? answer = null;
        (long Head, long Frames) before = (-1, 0), now = await MeasureAsync();
        while (answer is null && now != before)
        {
            tell($"{step.Host.Host} is copying the ledger into the database: {now.Head} of {step.Records.End} entries.");
            answer = FindAppender(await AskAsync(call, answers => FindAppender(answers) is not null, Patience, cancellationToken));
            (before, now) = (now, await MeasureAsync());
        }

        if (now.Head >= step.Records.End)
            return;
        throw new ClusterException(
            $"{step.Host.Host} has not copied the whole ledger. {answer?.Failure ?? "It no longer answers."}",
            "Run the command again. To use another host's copy, stop this host first.");

        HostAnswer? FindAppender(HostAnswer[] answers) => Array.Find(answers, host => host.Run == step.Host.Run);

        // The head stands still while a large snapshot is written.
        async Task<(long, long)> MeasureAsync() =>
            (await _journal.GetHeadAsync(cancellationToken), await _journal.CountFramesAsync(cancellationToken));
    }

    /// <summary>Returns the answers of the same hosts, in the same order.</summary>
    private async Task<HostAnswer[]> AskAgainAsync(IReadOnlyList<HostAnswer> hosts, HostCall call, CancellationToken cancellationToken)
    {
        HostAnswer[] answers = await AskAsync(
            call, found => hosts.All(host => found.Any(other => other.Run == host.Run)), LongestSurvey, cancellationToken);
        return
        [
            .. hosts.Select(host => Array.Find(answers, other => other.Run == host.Run)
                ?? throw new ClusterException($"{host.Host} has stopped answering, or has restarted.", "Run the command again.")),
        ];
    }

    private async Task<HostAnswer[]> AskAsync(
        HostCall call, Func<HostAnswer[], bool> areEnough, TimeSpan limit, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        await _board.CallAsync(call, cancellationToken);
        while (true)
        {
            HostAnswer[] answers = await _board.ReadAnswersAsync(call, cancellationToken);
            if (areEnough(answers) || time.GetElapsedTime(began) >= limit)
                return answers;
            await Task.Delay(Poll, time, cancellationToken);
        }
    }

    private async Task<BlockHeader?> FindLastBlockAsync(long head, CancellationToken cancellationToken)
    {
        for (long position = head - 1; position > 0 && await _journal.FindAsync(position, cancellationToken) is { } record; position--)
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended last)
                return last.Block.Header;
        }

        return null;
    }

    private void TellOnce(string sentence)
    {
        if (_told.Add(sentence))
            tell(sentence);
    }
}
