using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>One segment. Only the writer changes it, apart from its holes.</summary>
/// <param name="file">Its file.</param>
/// <param name="number">Its number.</param>
/// <param name="end">Its length; null for a closed segment that has not been inspected.</param>
internal sealed class LogSegment(IStorageFile file, uint number, long? end)
{
    private long? _end = end;

    /// <summary>The file.</summary>
    public IStorageFile File { get; } = file;

    /// <summary>The segment's number.</summary>
    public uint Number { get; } = number;

    /// <summary>False when it has the version of programs that do not know bundles: those must refuse a segment that has any.</summary>
    public bool TakesBundles { get; set; } = true;

    /// <summary>Behind the last record: where the next one goes.</summary>
    public long End { get => _end ?? File.Length; set => _end = value; }

    /// <summary>False for an old segment that the start has not opened, because the index covers it.</summary>
    public bool IsInspected => _end is not null;

    /// <summary>Up to where it is known to have been synced since it was opened.</summary>
    public long Synced { get; set; } = end ?? 0;

    /// <summary>Whether what was erased in it could be read again after a power failure; after a start that is not known.</summary>
    public bool HasUnsyncedHoles { get; set; } = end is null or > LogFormat.HeaderLength;

    /// <summary>Whether it has records that the index does not account for. It is kept, and the index is rebuilt.</summary>
    public bool ContradictsIndex { get; set; }

    /// <summary>Whether the index has been rebuilt because of this segment. That happens once between two starts.</summary>
    public bool HasCausedRebuild { get; set; }

    /// <summary>Whether an error has prevented an erasure or its removal. The rewriter tries again later.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Whether the file begins with an intact header.</summary>
    public async ValueTask<bool> HasHeaderAsync(CancellationToken cancellationToken)
    {
        byte[] header = new byte[LogFormat.HeaderLength];
        int read = await File.ReadAsync(0, header, cancellationToken);
        return LogFormat.TryRead(header.AsSpan(0, read), File.Name, Number, out _);
    }

    /// <summary>Makes durable what was erased in it; holes that are made while it syncs count for the next time.</summary>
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
