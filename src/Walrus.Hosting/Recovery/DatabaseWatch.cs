using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Silos;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Recovery;

/// <summary>
/// Reports that a cluster's database has gone back, and takes this running process through <c>walrus cluster recover</c>. It also leaves in
/// the data folder what a start needs to notice a loss: the last block that the process has followed, and the names of the other nodes.
/// </summary>
internal sealed class DatabaseWatch : IJob, IDisposable
{
    // The first attempts may get connections to a database that has since been replaced.
    private const int AttemptsToCheck = 3;

    private readonly ServerOptions _options;
    private readonly ProcessParts _parts;
    private readonly DatabaseStatus _status;
    private readonly IServiceProvider _services;
    private readonly HealthRegistry _health;
    private readonly GuardedJournal? _journal;
    private readonly CommitGuard? _names;
    private readonly RecoveryBoard _board;
    private readonly RecoveryParticipant _participant;
    private readonly ILedgerBookmark _followed;
    private volatile bool _isCalled;
    private BlockHeader? _savedBlock;
    private string? _savedCommittee;

    public DatabaseWatch(ServerOptions options, ProcessParts parts, DatabaseStatus status, HealthRegistry health, IServiceProvider services)
    {
        (_options, _parts, _status, _health, _services) = (options, parts, status, health, services);
        (_journal, _names) = (parts.Journal as GuardedJournal, services.GetService<CommitGuard>());
        _board = new RecoveryBoard(options.RecoveryConnection!, parts.Clock.Underlying);
        _participant = new RecoveryParticipant(options, _board);
        _followed = new StorageFactory(options).CreateFollowedBookmark();
        health.Watch(Problems.DatabaseWentBack, Explain);
    }

    public JobOptions Options { get; } = new("database_watch") { NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(_isCalled ? 0.5 : 2);

    public static void AddIfInCluster(IServiceCollection services, ServerOptions options, ProcessParts parts)
    {
        if (options.RecoveryConnection is null)
            return;
        if (parts.Journal is GuardedJournal journal)
            services.AddSingleton<IJournalWitnesses>(provider => new JournalWitnesses(journal, provider.GetRequiredService<Witnesses>()));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<DatabaseWatch>(provider, options));
        services.AddJob<DatabaseWatch>();
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await FollowDatabaseAsync(cancellationToken);
        await SaveLedgerFactsAsync(cancellationToken);
        return StepResult.FailedIf(_names?.SaveFailure is { } cause ? $"S3 cannot note its commits in the data folder: {cause}" : null);
    }

    public void Dispose() => _board.Dispose();

    private string? Explain()
    {
        if (_status.IsPaused)
            return RecoveryWait.Unfinished;
        if (_status.RecoveryFailure is { } failure)
            return $"S3 cannot recover its names yet. {failure}";
        return _status.Loss is { } loss ? $"{loss} Put the right database back. If it is lost, run `walrus cluster recover`." : null;
    }

    private async Task FollowDatabaseAsync(CancellationToken cancellationToken)
    {
        try
        {
            (RecoveryState? state, HostCall? call) = await _board.ReadAsync(cancellationToken);
            _isCalled = (call is not null && _participant.IsDue(call)) || state is { HoldsProcesses: true } || _status.Loss is not null;
            if (state is not null && _names is not null)
                await AmendReportAsync(state, _names, cancellationToken);
            if (!await FollowRecoveryAsync(state, cancellationToken))
                return;
            if (_journal is not null)
                await _journal.CheckAsync(cancellationToken);
            if (call is not null && _participant.IsDue(call))
                await _participant.AnswerAsync(call, await DescribeAsync(cancellationToken), cancellationToken);
        }
        catch (IOException ex) when (ex.InnerException is System.Data.Common.DbException or System.Net.Sockets.SocketException)
        {
            // The ledger, the membership and S3 each report an outage of the database.
        }
    }

    /// <summary>Adds to a recovery's report the commits that only this process knew, because it was absent.</summary>
    private async Task AmendReportAsync(RecoveryState state, CommitGuard guard, CancellationToken cancellationToken)
    {
        if (state.Report.Names is not { Accounted: { } json } names)
            return;
        CommitMark accounted = CommitMark.Parse(json), current = await guard.GetMarkAsync();
        CommitMark own = current.Generation == accounted.Generation ? current : guard.Superseded;
        if (own.Generation != accounted.Generation || own.FindLost(accounted) is not { } lost)
            return;

        RecoveryOutcome report = state.Report with
        {
            Names = names with { Lost = lost.With(names.Lost), Accounted = accounted.Merge(own).ToJson() },
            Amended = _parts.Clock.Underlying.GetUtcNow(),
        };
        await _board.ReplaceAsync(state, state with { Report = report }, cancellationToken);
    }

    /// <summary>Returns false if the process must start again.</summary>
    private async Task<bool> FollowRecoveryAsync(RecoveryState? state, CancellationToken cancellationToken)
    {
        _status.Follow(state);
        if (_status.IsPaused && _journal is not null)
            await _journal.ReleaseWriterAsync();
        if (_status.IsPaused && state!.Phase != RecoveryPhase.Copying)
        {
            await RestartAsync(cancellationToken);
            return false;
        }

        if (state is not null && (state.Phase == RecoveryPhase.Done || (state.Phase == RecoveryPhase.Starting && !state.HasNames)))
        {
            _services.GetRequiredService<IncidentRecorder>().Recovery =
                new RecoveryEvent((ulong)(state.Report.Amended ?? state.Date).ToUnixTimeMilliseconds(), state.Report.Summarize());
        }

        return true;
    }

    /// <summary>A silo that cannot write to its membership table takes two minutes to stop, so an empty database gets that first.</summary>
    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        foreach (string database in OrleansDefaults.ListPostgresDatabases(_services.GetRequiredService<IConfiguration>()))
            OrleansPostgresSchema.Apply(database);
        IMembershipTable members = _services.GetRequiredService<IMembershipTable>();
        await members.InitializeMembershipTableAsync(tryInitTableVersion: true, cancellationToken);
        _status.MustRestart = true;
        _services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
    }

    private async Task<ParticipantState> DescribeAsync(CancellationToken cancellationToken)
    {
        (CommitMark? stored, string? doubt) =
            _names is not null && !_status.IsPaused ? await CheckNamesAsync(cancellationToken) : default;
        string? outdated = _names is null || _status.PendingRecovery is not null ? null : _health.FindReason(Problems.S3DatabaseOutdated);
        return new ParticipantState(IsRunning: true, _status.Loss ?? outdated)
        {
            Failure = _status.RecoveryFailure,
            Doubt = doubt,
            Tail = _journal?.Recent.ListTail() ?? [],
            Mark = _names is null ? null : await _names.GetMarkAsync(),
            StoredMark = stored,
            Founding = _parts.SealedFounding,
        };
    }

    /// <summary>An idle S3 may not have noticed a loss yet. Returns the database's counts, or why the names cannot be checked.</summary>
    private async Task<(CommitMark? Stored, string? Doubt)> CheckNamesAsync(CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return (await CompareNamesAsync(cancellationToken), null);
            }
            catch (S3Exception) when (_names!.LacksTables)
            {
                return default;
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                if (attempt == AttemptsToCheck)
                    return (null, (exception is S3Exception ? _health.FindReason(Problems.S3DatabaseDown) : null) ?? exception.Message);
            }
        }
    }

    private async Task<CommitMark> CompareNamesAsync(CancellationToken cancellationToken)
    {
        CatalogDatabase catalog = _services.GetRequiredService<CatalogDatabase>();
        (_, CommitMark stored) = await catalog.QueryUnguardedAsync(static async db => (await SnapshotState.ReadAsync(db), db.Counts!.Mark));
        try
        {
            await catalog.QueryAsync(SnapshotState.ReadAsync);
            if (_services.GetRequiredService<LedgerReplica>().Position > 0)
                await _services.GetRequiredService<CatalogFence>().RequireCurrentAsync(cancellationToken);
        }
        catch (Exception ex) when (ex is S3Exception { Code: not nameof(S3Exception.SlowDown) } or LedgerBehindException)
        {
            // The guard or the fence has recorded why it refuses.
        }

        return stored;
    }

    private async Task SaveLedgerFactsAsync(CancellationToken cancellationToken)
    {
        LedgerReplica replica = _services.GetRequiredService<LedgerReplica>();
        if (_options.Data is not { } data || _journal is null || replica.Position == 0)
            return;

        BlockHeader block = LedgerPlace.Of(replica).Head;
        if (block == _savedBlock)
            return;
        await _followed.WriteAsync(BcsFormat.ToBytes(block), cancellationToken);
        _savedBlock = block;

        CommitteeDirectory committees = _services.GetRequiredService<CommitteeDirectory>();
        string committee = string.Concat(committees.Current.Members.Select(static node => $"{node.Name}\n"));
        if (committee != _savedCommittee && committee.Length > 0)
            DurableFile.Replace(data.Committee, committee);
        _savedCommittee = committee;
    }
}
