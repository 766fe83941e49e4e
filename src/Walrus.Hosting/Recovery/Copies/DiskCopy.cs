using Microsoft.Extensions.Logging;
using Walrus.S3.Recovery;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Maintains the recovery copy on one disk. Each disk is written by its own task, so a hung disk cannot block the others. Updates are
/// skipped while the task is busy, so no queue builds up. Only <c>RecoveryCopies</c> calls this class's methods, but any thread may read
/// its properties.
/// </summary>
/// <param name="commits">The server's commit log, or null in a cluster.</param>
internal sealed class DiskCopy(RecoveryDisk disk, CopySource source, CommitLog? commits, ILogger logger)
{
    // While nothing changes, the copy's task runs only this often, to see that the files are there and to start the upkeep.
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(3.5);

    private readonly CopyFolder _folder = new(disk, source, logger);
    private readonly TimeProvider _time = source.Time;
    private volatile RecoveryPoint? _reached;
    private volatile string? _failure;
    private volatile CommitWriter? _log;
    private Task _work = Task.CompletedTask;
    private CopyWriter? _writer;
    private CopyUpkeep? _upkeep;
    private long _failedAt, _behindSince, _startedAt;

    public RecoveryDisk Disk => disk;

    public bool HasFiles { get; private set; } = disk.Works && Directory.Exists(disk.Folder.Copy);

    /// <summary>The last state of the server that was written to this recovery copy, or null if that is unknown.</summary>
    public RecoveryPoint? Reached => _reached;

    /// <summary>The sequence number that a restore would find on this disk, or 0 if that is unknown.</summary>
    public long Durable => disk.Works ? _log?.Durable ?? 0 : 0;

    public bool HasFailed => _failure is not null;

    public string? Trouble =>
        _failure ?? _log?.Failure ?? _upkeep?.Failure ?? (IsStalled ? "The disk is too slow, or does not respond." : null);

    /// <summary>Whether the copy's disk works and the copy lags the ledger by at most <c>MaxLag</c>.</summary>
    public bool IsRecent => disk.Works && _reached is { } point && _time.GetElapsedTime(point.Timestamp) <= source.Limits.MaxLag;

    /// <summary>Whether the copy is both recent and complete. A complete copy includes S3's catalog, if the server has one.</summary>
    public bool IsCurrent => IsRecent && _reached is { IsComplete: true };

    /// <summary>Whether the copy has lagged for so long that a new copy should be started on another disk.</summary>
    public bool IsStalled => Volatile.Read(ref _behindSince) is not 0 and var since && _time.GetElapsedTime(since) > source.Limits.Patience;

    private bool MayStart => _work.IsCompleted && (!HasFailed || _time.GetElapsedTime(_failedAt) >= source.Limits.Retry);

    public void StartWriting(RecoveryPoint point, CancellationToken cancellationToken)
    {
        if (IsIdleAt(point))
        {
            _reached = point;
            return;
        }

        Interlocked.CompareExchange(ref _behindSince, _time.GetTimestamp(), comparand: 0);
        if (MayStart)
            Write(point, cancellationToken);
    }

    /// <summary>Starts to write a point that requests wait for. If the commit log cannot take it, moves the mark.</summary>
    public void StartCommitting(RecoveryPoint point, CancellationToken cancellationToken)
    {
        if (_log?.TryStart() != true)
            StartWriting(point, cancellationToken);
    }

    /// <summary>Closes the files, so that the disk can be unmounted.</summary>
    public void StartClosing()
    {
        Volatile.Write(ref _behindSince, 0);
        if (_work.IsCompleted && _writer is not null)
            Run(CloseAsync);
    }

    public void StartRemoving(CancellationToken cancellationToken)
    {
        Volatile.Write(ref _behindSince, 0);
        if (MayStart)
            Run(RemoveAsync);

        async Task RemoveAsync()
        {
            await CloseAsync();
            await _folder.RemoveAsync(cancellationToken);
            HasFiles = false;
        }
    }

    /// <summary>Waits for the work in progress, writes the final recovery point if one is given, and closes the files.</summary>
    /// <returns>Whether the final point was written.</returns>
    public async Task<bool> FinishAsync(RecoveryPoint? last, CancellationToken cancellationToken)
    {
        await _work;
        if (last is not null && !cancellationToken.IsCancellationRequested)
            Write(last, cancellationToken);
        await _work;
        bool hasLast = last is not null && _reached == last;
        await CloseAsync();
        return hasLast;
    }

    private bool IsIdleAt(RecoveryPoint point) => _work.IsCompleted && _reached is not null && Volatile.Read(ref _behindSince) == 0
        && _writer!.Has(point) && _time.GetElapsedTime(_startedAt) < IdlePeriod;

    private void Write(RecoveryPoint point, CancellationToken cancellationToken)
    {
        _startedAt = _time.GetTimestamp();

        // Keep the log open until this write ends, even if a newer log replaces it in the meantime.
        NameLog? log = point.Names?.Log.Share();
        Run(async () =>
        {
            using (log)
                await WriteAsync(point, cancellationToken);
        });
    }

    private void Run(Func<Task> work) => _work = DiskThreads.Shared.StartAsync(async () =>
    {
        try
        {
            await work();
            _failure = null;
        }
        catch (Exception exception)
        {
            _failedAt = _time.GetTimestamp();
            _failure = exception.GetBaseException().Message;
            _log?.TryDeleteSpares();
            await CloseAsync();
        }
    });

    private async Task WriteAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        HasFiles = true;
        _writer ??= await _folder.OpenAsync(cancellationToken);
        if ((_upkeep?.Damage ?? await FindDamageWhileWritingAsync(_writer, point, cancellationToken)) is { } damage)
        {
            await CloseAsync();
            _folder.SetAsideDamaged(damage);
            return;
        }

        _reached = point;
        if (commits is not null)
            (_log ??= new CommitWriter(disk, _writer.Device, commits, _time)).RecordMark(_writer.Mark!);
        if (_time.GetElapsedTime(started) <= source.Limits.MaxLag)
            Volatile.Write(ref _behindSince, 0);
        if (_upkeep is null)
            _folder.DeleteDamaged();
        _upkeep ??= new CopyUpkeep(disk, _writer, source);
        _upkeep.StartIfDue();
    }

    private async Task<string?> FindDamageWhileWritingAsync(CopyWriter writer, RecoveryPoint point, CancellationToken cancellationToken)
    {
        try
        {
            await writer.WriteAsync(point, _log?.ListKept() ?? [], RecordProgress, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is InvalidDataException or JournalPrunedException)
        {
            return exception.Message;
        }
    }

    /// <summary>Resets the stall timer while a new copy makes progress, so that copying a long journal does not count as a stall.</summary>
    private void RecordProgress()
    {
        if (_reached is null && !HasFailed)
            Volatile.Write(ref _behindSince, _time.GetTimestamp());
    }

    private async Task CloseAsync()
    {
        _reached = null;
        if (Interlocked.Exchange(ref _log, null) is { } log)
            await log.DisposeAsync();
        if (Interlocked.Exchange(ref _upkeep, null) is { } upkeep)
            await upkeep.DisposeAsync();
        if (Interlocked.Exchange(ref _writer, null) is { } writer)
            await writer.DisposeAsync();
    }
}
