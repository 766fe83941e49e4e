using Microsoft.Win32.SafeHandles;
using Walrus.Client.Http;
using Walrus.Core.Encoding;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>Holds uploads on disk until their order is complete. Callers must hold the order's lock.</summary>
internal sealed class StagedBlobs(GatewaySettings settings, NetworkClock clock)
{
    private const string Extension = ".blob", Unfinished = "upload.part";
    private const int BufferBytes = 64 << 10;

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(10);

    private long _bytes;

    public static SafeFileHandle Open(OrderEntry order, BlobId blob) => File.OpenHandle(FileOf(order, blob));

    /// <summary>Loads the uploads that an earlier process received.</summary>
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

    /// <summary>Stages a blob, and returns once it is durable on disk.</summary>
    /// <exception cref="RefusalException">There is not enough space for the blob.</exception>
    public void Add(OrderEntry order, BlobId blob, IBlobSource source)
    {
        string unfinished = Path.Combine(order.Folder, Unfinished);
        try
        {
            if (Interlocked.Add(ref _bytes, source.Length) > settings.Limits.SpoolBytes)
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
    /// Frees space by deleting the uploads of the incomplete orders that have been idle the longest. Their deposits are refundable, so
    /// these orders must not be able to block others.
    /// </summary>
    public void MakeRoom(long bytes, IEnumerable<OrderEntry> others)
    {
        others = others.Where(order => !order.IsWatched && clock.GetUtcNow() - order.LastUpload >= IdleTime);
        foreach (OrderEntry idle in others.OrderBy(static order => order.LastUpload))
        {
            if (Volatile.Read(ref _bytes) + bytes <= settings.Limits.SpoolBytes || bytes > settings.Limits.SpoolBytes)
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

    // The name is hexadecimal because some file systems are case-insensitive.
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

        DurableFile.Sync(file);
    }
}
