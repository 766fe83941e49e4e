using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Benchmarks.Network;

/// <summary>
/// An append-only file that is flushed like a node's segments. Writeback starts immediately after each write, the file is synced after each
/// blob, and data older than a node's cached tail is evicted from the page cache. It has no checksums, index or ordering.
/// </summary>
internal sealed class PlainFile : INodeWriter
{
    private static readonly long CachedTail = new EmbeddedStoreOptions().CachedTailBytes;

    private readonly IStorageFile _file;
    private long _end;
    private long _uncached;

    private PlainFile(string folder) => _file = new LocalDevice(folder).Create("plain");

    public static Task<INodeWriter> OpenAsync(string folder) => Task.FromResult<INodeWriter>(new PlainFile(folder));

    public async Task WriteAsync(int blob, IEnumerable<(int Shard, Axis Axis, byte[] Bytes)> slivers)
    {
        foreach ((_, _, byte[] bytes) in slivers)
        {
            long offset = Interlocked.Add(ref _end, bytes.Length) - bytes.Length;
            await _file.WriteAsync(offset, [bytes]);
            _file.BeginSync(offset, bytes.Length);
        }
        // The evicted range excludes the tail, which contains the data that this sync makes durable and any writes still in progress.
        long old = Interlocked.Read(ref _end) - CachedTail;
        await _file.SyncAsync();
        long from = old > 0 ? Interlocked.Exchange(ref _uncached, old) : 0;
        if (from < old)
            _file.Uncache(from, old - from);
    }

    public ValueTask DisposeAsync()
    {
        _file.Dispose();
        return ValueTask.CompletedTask;
    }
}
