using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>Helpers for reading the segment files of a journal.</summary>
internal static class JournalFiles
{
    /// <summary>Lists the first position of each segment, in ascending order.</summary>
    public static List<long> ListSegments(IStorageDevice device)
    {
        List<long> segments = [];
        foreach (string name in device.List())
        {
            if (JournalSegmentHeader.TryParseName(name, out long first))
                segments.Add(first);
        }
        return segments;
    }

    /// <summary>Reads a segment's header, or returns null if it is incomplete or damaged.</summary>
    public static async ValueTask<JournalSegmentHeader?> ReadHeaderAsync(
        IStorageDevice device, IStorageFile file, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[JournalSegmentHeader.Length];
        int read = await file.ReadAsync(0, bytes, cancellationToken);
        return JournalSegmentHeader.TryRead(bytes.AsSpan(0, read), PathOf(device, file), out JournalSegmentHeader header) ? header : null;
    }

    /// <summary>Finds the durable head for a reader. A crash may have left a beginning that the segments have not reached.</summary>
    public static async ValueTask<long> FindHeadAsync(IStorageDevice device, CancellationToken cancellationToken) =>
        Math.Max(await FindEndOfSegmentsAsync(device, cancellationToken), JournalLayout.Of(device).FirstInSegments);

    /// <summary>Creates the exception for damage in the given file.</summary>
    public static JournalCorruptedException Corrupted(IStorageDevice device, IStorageFile file, long offset, string what) =>
        new(PathOf(device, file), offset, what);

    /// <summary>Uses the head file if it is valid, and otherwise scans the last segment.</summary>
    private static async ValueTask<long> FindEndOfSegmentsAsync(IStorageDevice device, CancellationToken cancellationToken)
    {
        using var headFile = new JournalHeadFile(device);
        if (await headFile.ReadAsync(cancellationToken) is { } durable)
            return durable.Position;
        List<long> segments = ListSegments(device);
        if (segments is not [.., long last])
            return 0;
        using IStorageFile file = device.Open(JournalSegmentHeader.FileName(last), FileAccess.Read);
        if (await ReadHeaderAsync(device, file, cancellationToken) is not { } header)
            return last;
        using var walk = new JournalWalk(file, header.Seed, JournalPoint.StartOf(header));
        while (await walk.NextAsync(cancellationToken))
        {
            // Skip over the valid records to find the end.
        }
        return walk.Point.Position;
    }

    private static string PathOf(IStorageDevice device, IStorageFile file) => Path.Combine(device.Location, file.Name);
}
