using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>The last segment of a journal, and the position in it at which the writer appends.</summary>
/// <param name="File">The last segment, open for writing.</param>
/// <param name="End">The point after the segment's last record.</param>
internal readonly record struct JournalTail(IStorageFile File, JournalSegmentHeader Header, JournalPoint End)
{
    /// <summary>Creates a segment and makes its header and name durable before any record is written to it.</summary>
    public static async ValueTask<JournalTail> CreateAsync(IStorageDevice device, JournalSegmentHeader header)
    {
        IStorageFile file = device.Create(JournalSegmentHeader.FileName(header.First));
        try
        {
            await file.WriteAsync(0, [header.ToBytes()]);
            await file.SyncAsync();
            device.SyncNames();
            return new JournalTail(file, header, JournalPoint.StartOf(header));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
