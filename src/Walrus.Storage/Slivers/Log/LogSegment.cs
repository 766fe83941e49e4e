using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>A segment of the log. Only the writer changes it, except for syncing its holes.</summary>
/// <param name="file">The segment's file.</param>
/// <param name="number">The segment number.</param>
/// <param name="end">The segment's length, or null for a closed segment that has not been inspected.</param>
internal sealed class LogSegment(IStorageFile file, uint number, long? end)
{
    private long? _end = end;

    public IStorageFile File { get; } = file;

    public uint Number { get; } = number;

    /// <summary>
    /// Whether bundles may be written to the segment. This is false if its format version predates bundles, because older releases would
    /// open such a segment.
    /// </summary>
    public bool TakesBundles { get; set; } = true;

    /// <summary>The offset after the last record, where the next one is appended.</summary>
    public long End { get => _end ?? File.Length; set => _end = value; }

    /// <summary>False for an old segment that was not opened at startup, because the index covers it.</summary>
    public bool IsInspected => _end is not null;

    /// <summary>The offset up to which the segment is known to have been synced since it was opened.</summary>
    public long Synced { get; set; } = end ?? 0;

    /// <summary>Whether erased records could reappear after a power failure. After a restart, this is assumed to be true.</summary>
    public bool HasUnsyncedHoles { get; set; } = end is null or > LogFormat.HeaderLength;

    /// <summary>Whether the segment has records that the index does not account for. If so, it is kept and the index is rebuilt.</summary>
    public bool ContradictsIndex { get; set; }

    /// <summary>Whether the index has been rebuilt because of this segment. That happens at most once per process lifetime.</summary>
    public bool HasCausedRebuild { get; set; }

    /// <summary>
    /// Whether the rewriter has reported damage in this segment. Each segment is reported only once until the next restart.
    /// </summary>
    public bool IsReportedDamaged { get; set; }

    /// <summary>Whether an error prevented erasing records or removing the segment. The rewriter retries later.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Whether the file begins with an intact header.</summary>
    public async ValueTask<bool> HasHeaderAsync(CancellationToken cancellationToken)
    {
        byte[] header = new byte[LogFormat.HeaderLength];
        int read = await File.ReadAsync(0, header, cancellationToken);
        return LogFormat.TryRead(header.AsSpan(0, read), File.Name, Number, out _);
    }

    /// <summary>Makes the segment's erasures durable. Holes that are punched during the sync are made durable by the next sync.</summary>
    public async ValueTask SyncHolesAsync()
    {
        HasUnsyncedHoles = false;
        try
        {
            await File.SyncAsync();
        }
        catch
        {
            HasUnsyncedHoles = true;
            throw;
        }
    }
}
