using Microsoft.Win32.SafeHandles;
using Walrus.Client.Http;
using Walrus.Core.Encoding;
using Walrus.Core.Files;
using Walrus.Gateway;
using Walrus.Grains.Time;
using Walrus.Http;

namespace Walrus.Keeper.Books;

/// <summary>Uploads that wait on disk until their order is complete. Callers hold the order's turn.</summary>
internal sealed class StagedBlobs(GatewayOptions options, NetworkClock clock)
{
    private const string Extension = ".blob", Unfinished = "upload.part";
    private const int BufferBytes = 64 << 10;

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(10);

    private long _bytes;

    public static SafeFileHandle Open(OrderEntry order, BlobId blob) => File.OpenHandle(FileOf(order, blob));

    /// <summary>Finds what an earlier process has received.</summary>
    public void Recall(OrderEntry order)
    {
        File.Delete(Path.Combine(order.Folder, Unfinished));
        order.LastUpload = clock.GetUtcNow();
        foreach (FileInfo file in new DirectoryInfo(order.Folder).EnumerateFiles($"*{Extension}"))
        {
            if (Bytes32.TryParse(Path.GetFileNameWithoutExtension(file.Name), out Bytes32 id) && order.Staged.TryAdd(new(id), file.Length))
                Interlocked.Add(ref _bytes, file.Length);
        }
    }

    /// <summary>Returns when the blob would survive a loss of power.</summary>
    /// <exception cref="RefusalException">There is no room for it.</exception>
    public void Add(OrderEntry order, BlobId blob, IBlobSource source)
    {
        string unfinished = Path.Combine(order.Folder, Unfinished);
        try
        {
            if (Interlocked.Add(ref _bytes, source.Length) > options.Limits.SpoolBytes)
                throw new RefusalException(ErrorStatus.Unavailable, "SPOOL_FULL", "too many uploads wait for the rest of their orders");
            Write(unfinished, source);
            File.Move(unfinished, FileOf(order, blob), overwrite: true);
            DurableFile.SyncFolder(order.Folder);
            order.Staged[blob] = source.Length;
            order.LastUpload = clock.GetUtcNow();
        }
        catch
        {
            Interlocked.Add(ref _bytes, -source.Length);
            File.Delete(unfinished);
            throw;
        }
    }

    /// <summary>
    /// Drops the uploads of the incomplete orders that have been idle longest. Their deposits come back, so they must not block others.
    /// </summary>
    public void MakeRoom(long bytes, IEnumerable<OrderEntry> others)
    {
        others = others.Where(order => !order.IsWatched && clock.GetUtcNow() - order.LastUpload >= IdleTime);
        foreach (OrderEntry idle in others.OrderBy(static order => order.LastUpload))
        {
            if (Volatile.Read(ref _bytes) + bytes <= options.Limits.SpoolBytes || bytes > options.Limits.SpoolBytes)
                return;
            if (!idle.Turn.Wait(0))
                continue;
            try
            {
                Delete(idle);
            }
            finally
            {
                idle.Turn.Release();
            }
        }
    }

    public void Delete(OrderEntry order)
    {
        foreach (BlobId blob in order.Staged.Keys)
            File.Delete(FileOf(order, blob));
        Forget(order);
    }

    public void Forget(OrderEntry order)
    {
        Interlocked.Add(ref _bytes, -order.Staged.Values.Sum());
        order.Staged.Clear();
    }

    // In hex, because some file systems ignore case.
    private static string FileOf(OrderEntry order, BlobId blob) => Path.Combine(order.Folder, $"{blob.Bytes}{Extension}");

    private static void Write(string path, IBlobSource source)
    {
        using FileStream file = File.Create(path);
        byte[] buffer = new byte[BufferBytes];
        for (long offset = 0; offset < source.Length; offset += BufferBytes)
        {
            Span<byte> piece = buffer.AsSpan(0, (int)Math.Min(BufferBytes, source.Length - offset));
            source.Read(offset, piece);
            file.Write(piece);
        }

        file.Flush(flushToDisk: true);
    }
}
