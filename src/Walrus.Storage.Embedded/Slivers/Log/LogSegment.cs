using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>One open segment file. Changed by the writer alone, but for its holes.</summary>
internal sealed class LogSegment(IStorageFile file, uint number, long end)
{
    /// <summary>The open file.</summary>
    public IStorageFile File { get; } = file;

    /// <summary>The segment's number.</summary>
    public uint Number { get; } = number;

    /// <summary>False when it has the version of programs that do not know bundles: those must refuse a segment that has any.</summary>
    public bool TakesBundles { get; set; } = true;

    /// <summary>Behind the last record: where the next one goes.</summary>
    public long End { get; set; } = end;

    /// <summary>Up to where it is known to have been synced since it was opened.</summary>
    public long Synced { get; set; } = end;

    /// <summary>Whether what was erased in it could be read again after a power failure; after a start that is not known.</summary>
    public bool HasUnsyncedHoles { get; set; } = end > LogFormat.HeaderLength;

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

    /// <summary>Bytes that it takes on the disk; 0 when it was removed.</summary>
    public long AllocatedBytes
    {
        get
        {
            try
            {
                return File.AllocatedBytes;
            }
            catch (ObjectDisposedException)
            {
                return 0;
            }
        }
    }
}
