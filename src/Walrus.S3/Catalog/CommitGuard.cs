using System.Text;
using System.Text.Json;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Storage;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.S3.Catalog;

/// <summary>What S3 needs from its host to notice that a cluster's database has gone back.</summary>
/// <param name="Process">The name of this process.</param>
/// <param name="MarkFile">Keeps the process's mark across starts.</param>
/// <param name="Database">The connection string of the database in which a recovery keeps its state.</param>
internal sealed record S3Cluster(string Process, ILedgerBookmark MarkFile, string Database);

/// <summary>
/// Refuses a database that lacks commits which the cluster has acknowledged, because a missing name must not pass for a deleted object.
/// This process's <see cref="CommitMark"/> has what it read in its own confirmed commits, and what the other processes have told it. A mere
/// read never adds to the mark, because it may see a commit that no standby has.
/// </summary>
internal sealed class CommitGuard
{
    private const string Subject = "s3";

    private readonly S3Setup _setup;
    private readonly S3Cluster _cluster;
    private readonly DatabaseStatus _status;
    private readonly Witnesses _witnesses;
    private readonly ISqlEngine _engine;
    private readonly TimeProvider _time;
    private readonly string _owner;
    private readonly Lazy<Task> _loading;
    private readonly Lock _lock = new();
    private volatile CommitMark _known = CommitMark.Empty;
    private volatile Consultation? _consultation;
    private volatile string? _saveFailure;
    private volatile bool _lacksTables;
    private Task _saving = Task.CompletedTask;
    private bool _isSaveQueued;

    public CommitGuard(
        S3Setup setup, DatabaseStatus status, ISqlEngine engine, Witnesses witnesses, LedgerFounding founding, NetworkClock clock)
    {
        (_setup, _cluster, _status, _engine, _witnesses, _time) = (setup, setup.Cluster!, status, engine, witnesses, clock.Underlying);
        _owner = $"{setup.Key.Account.Address} {NetworkId.Of(founding.Genesis)}";
        _loading = new Lazy<Task>(LoadAsync);
        witnesses.Offer(Subject, ExchangeAsync);
    }

    /// <summary>Whether the last attempt to open the catalog was refused because its tables are lost.</summary>
    public bool LacksTables => _lacksTables;

    /// <summary>The <see cref="StoredCounts.Source"/> for which the mark includes those of the other processes, or null.</summary>
    public string? ConsultedSource => _consultation is { Done.IsCompletedSuccessfully: true } consulted ? consulted.Source : null;

    /// <summary>The mark that a later generation has replaced. The recovery did not know it if this process was absent.</summary>
    public CommitMark Superseded { get; private set; } = CommitMark.Empty;

    /// <summary>Why the mark cannot be saved, or null.</summary>
    public string? SaveFailure => _saveFailure;

    /// <summary>Completes when the current mark has been written.</summary>
    public Task Saved => Volatile.Read(ref _saving);

    /// <summary>Reads the mark that a data folder has, for a process that has not started.</summary>
    public static async Task<CommitMark> ReadSavedAsync(ILedgerBookmark file) => (await ReadAsync(file))?.Mark ?? CommitMark.Empty;

    /// <summary>Returns the mark. Get it before the query that it is compared with, or a later commit would look like a loss.</summary>
    public async ValueTask<CommitMark> GetMarkAsync()
    {
        await _loading.Value;
        return _known;
    }

    public void Learn(CommitMark other)
    {
        lock (_lock)
        {
            if (other.Generation > _known.Generation)
                Superseded = _known;
            _known = _known.Merge(other);
            if (!_isSaveQueued)
                _saving = _saving.ContinueWith(_ => SaveAsync(), TaskScheduler.Default).Unwrap();
            _isSaveQueued = true;
        }
    }

    /// <summary>Counts a commit. Pass the result to <see cref="Learn"/> once the commit is confirmed.</summary>
    public CommitMark Count(SqlSession db) => db.Counts!.Mark.Count(db, _cluster.Process, _known);

    /// <summary>Exchanges marks with the other processes, once after each change of the database's server or table.</summary>
    /// <exception cref="IncompleteCatalogException">The table belongs to a dump that is still being loaded.</exception>
    public Task ConsultAsync(string source)
    {
        lock (_lock)
        {
            if (_consultation?.Source != source || _consultation.Done.IsFaulted)
                _consultation = new Consultation(source, Task.Run(CheckNewSourceAsync));
            return _consultation.Done;
        }
    }

    /// <summary>Returns the error with which to refuse a transaction, or null if the database is complete.</summary>
    public S3Exception? FindRefusal(CommitMark stored, CommitMark known) => FindRefusal(stored, known, otherLoss: null);

    /// <summary>
    /// Returns an error if the catalog has no tables, although it must have had them. New ones would be in the way of a dump that the
    /// operator puts back.
    /// </summary>
    /// <exception cref="IncompleteCatalogException">A dump is being loaded.</exception>
    public async Task<S3Exception?> FindRefusalToOpenAsync(SqlSession db, bool wasOpened)
    {
        S3Exception? refusal = null;
        try
        {
            if (await CatalogPresence.ExistsAsync(db) || (!wasOpened && await FindDeclaredRestoreAsync() is not null))
                return null;
            if (!wasOpened)
                await AskOthersAsync();
            return refusal = FindRefusal(CommitMark.Empty, await GetMarkAsync(), wasOpened ? "S3's database has lost its tables." : null);
        }
        finally
        {
            _lacksTables = refusal is not null;
        }
    }

    /// <summary>Accepts the database as it is, if the operator has declared a restore since the mark was made.</summary>
    public async Task AcceptRestoreAsync(SqlSession db)
    {
        if (await FindDeclaredRestoreAsync() is { } restored)
            CommitMark.BeginGeneration(db, restored);
    }

    /// <summary>Makes every process accept the database as it is after this transaction.</summary>
    public async Task AcceptLossAsync(SqlSession db)
    {
        await db.FlushAsync();
        long[] earlier = [(await GetMarkAsync()).Generation, db.Counts!.Mark.Generation, _time.GetUtcNow().ToUnixTimeMilliseconds()];
        CommitMark.BeginGeneration(db, Math.Max(earlier.Max() + 1, _status.PendingRecovery?.Date.ToUnixTimeMilliseconds() ?? 0));
    }

    private static async Task<SavedMark?> ReadAsync(ILedgerBookmark file) =>
        await file.ReadAsync() is { } json ? JsonSerializer.Deserialize<SavedMark>(json.Span, JsonSerializerOptions.Web) : null;

    private S3Exception? FindRefusal(CommitMark stored, CommitMark known, string? otherLoss)
    {
        bool isRecovering = _status.PendingRecovery?.Date.ToUnixTimeMilliseconds() > stored.Generation;
        string? loss = isRecovering ? null : known.FindLost(stored) is { } lost ? $"S3's database lacks {lost}." : otherLoss;
        _status.CatalogLoss = loss;
        if (isRecovering)
            return S3Exception.ServiceUnavailable("The database of names is being recovered.");
        return loss is null && !_status.IsLedgerInDoubt ? null : S3Exception.ServiceUnavailable(
            "The cluster's database has gone back in time. Its operator must put the right one back, or run 'walrus cluster recover'.");
    }

    private async Task<long?> FindDeclaredRestoreAsync()
    {
        long? restored = _status.PendingRecovery is null ? _setup.LastRestore?.ToUnixTimeMilliseconds() : null;
        return restored > (await GetMarkAsync()).Generation ? restored : null;
    }

    private async Task CheckNewSourceAsync()
    {
        if (!await CatalogPresence.ExistsAsync(_engine))
            throw new IncompleteCatalogException();
        await AskOthersAsync();
    }

    private async Task LoadAsync()
    {
        try
        {
            if (await ReadAsync(_cluster.MarkFile) is { } saved && saved.Owner == _owner)
                Learn(saved.Mark);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StorageException)
        {
            _saveFailure = ex.Message;
        }
    }

    /// <summary>Writes the mark without a sync, and outside the commit, so that a slow disk delays no request.</summary>
    private async Task SaveAsync()
    {
        lock (_lock)
            _isSaveQueued = false;
        try
        {
            await _cluster.MarkFile.WriteAsync(Encoding.UTF8.GetBytes(new SavedMark(_owner, _known).ToJson()));
            _saveFailure = null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or StorageException)
        {
            _saveFailure = ex.Message;
        }
    }

    private async Task AskOthersAsync() =>
        await _witnesses.AskAsync(Subject, new SavedMark(_owner, await GetMarkAsync()).ToJson(), LearnFrom);

    private async Task<string?> ExchangeAsync(string theirs)
    {
        CommitMark known = await GetMarkAsync();
        LearnFrom(theirs);
        return new SavedMark(_owner, known).ToJson();
    }

    private void LearnFrom(string json)
    {
        if (JsonSerializer.Deserialize<SavedMark>(json, JsonSerializerOptions.Web) is { } other && other.Owner == _owner)
            Learn(other.Mark);
    }

    /// <param name="Owner">The account and the network, because a mark says nothing about the catalog of another.</param>
    private sealed record SavedMark(string Owner, CommitMark Mark)
    {
        public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
    }

    private sealed record Consultation(string Source, Task Done);
}
