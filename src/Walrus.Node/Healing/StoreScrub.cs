using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>Tracks the schedule and progress of the scrub of one node's store on one disk. Steps must not run concurrently.</summary>
internal sealed class StoreScrub(ISliverStore store, TimeSpan pause, TimeProvider time)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseAfterSkipping = TimeSpan.FromHours(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private readonly IScrubWalk _walk = SliverScrub.WalkOf(store);
    private volatile ScrubCursor? _cursor;
    private volatile bool _isRequested;
    private volatile string? _error;
    private long _knownDamage;
    private int _knownErrors;
    private long _failedAt;
    private long _savedAt;

    public ScrubCursor Cursor => _cursor ?? new ScrubCursor();

    /// <summary>The reason that the last step failed or a segment was skipped, or null if there is no problem.</summary>
    public string? Failure => _error ?? _cursor?.Pass?.Skipped ?? _cursor?.Skipped;

    public bool IsRunning => _isRequested || _cursor?.Pass is not null;

    public bool HasWork => (_cursor is null || IsRunning || IsDue) && !IsBackingOff;

    private bool IsScheduled => pause != Timeout.InfiniteTimeSpan;

    private bool IsDue => IsScheduled && (HasRested || HasNewDamage);

    // New damage triggers a scrub, because a disk with some damage probably has more.
    private bool HasNewDamage => store.GetStatistics().DamagedRecords > _knownDamage || SegmentsWithErrors > _knownErrors;

    private int SegmentsWithErrors => (store as ILocalStore)?.SegmentsWithErrors ?? 0;

    // An end date far in the future comes from an incorrect clock.
    private bool HasRested => _cursor is not { Ended: { } ended } last
        || (time.GetUtcNow() - ended).Duration() >= (last.Skipped is null ? pause : PauseAfterSkipping);

    private bool IsBackingOff => _error is not null && time.GetElapsedTime(_failedAt) < PauseAfterFailure;

    /// <summary>Starts the next pass now, or as soon as the current one is done.</summary>
    public void Request() => _isRequested = true;

    /// <summary>Starts a pass, unless one is running or the operator has turned scrubbing off.</summary>
    public void Hasten()
    {
        if (IsScheduled && !IsRunning)
            Request();
    }

    /// <summary>
    /// Runs one step, and returns the totals of the pass if the step completed it. A failed step is retried a minute later.
    /// </summary>
    public async Task<ScrubReport?> StepAsync(ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        try
        {
            _cursor ??= await LoadAsync(cancellationToken);
            ScrubReport? totals = IsRunning || IsDue ? await AdvanceAsync(callbacks, cancellationToken) : null;
            _error = null;
            return totals;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            (_failedAt, _error) = (time.GetTimestamp(), ex.Message);
            return null;
        }
    }

    /// <summary>Loads the saved cursor. An interrupted pass is discarded if the operator has turned scrubbing off.</summary>
    private async Task<ScrubCursor> LoadAsync(CancellationToken cancellationToken)
    {
        ScrubCursor saved = await _walk.LoadAsync(cancellationToken);
        return IsScheduled ? saved : saved with { Pass = null };
    }

    private async Task<ScrubReport?> AdvanceAsync(ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        // An error that occurs during a pass must trigger another pass, because it may be in a segment that was already checked. So update
        // _knownErrors only when a pass starts.
        if (Cursor.Pass is null)
            (_cursor, _isRequested, _knownErrors) = (Cursor with { Pass = new ScrubPass() }, false, SegmentsWithErrors);
        ScrubPass pass = await _walk.StepAsync(Cursor.Pass!, callbacks, cancellationToken);
        _knownDamage = store.GetStatistics().DamagedRecords;
        ScrubCursor next = pass.IsComplete
            ? new ScrubCursor { Ended = time.GetUtcNow(), Last = pass.Totals, Skipped = pass.Skipped }
            : Cursor with { Pass = pass };
        if (pass.IsComplete || time.GetElapsedTime(_savedAt) >= SaveInterval)
            await TrySaveAsync(next);
        _cursor = next;
        return pass.IsComplete ? pass.Totals : null;
    }

    private async Task<bool> TrySaveAsync(ScrubCursor cursor)
    {
        _savedAt = time.GetTimestamp();
        try
        {
            await _walk.SaveAsync(cursor);
            return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // Keep scrubbing if the cursor cannot be saved, since a restart then only repeats some work. A separate health check reports a
            // full or read-only disk.
            return false;
        }
    }
}
