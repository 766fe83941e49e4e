using System.Runtime.InteropServices;

namespace Walrus.Storage.Slivers.Index;

/// <content>The functions that the ledger's store uses, and the functions that prevent a full disk from blocking callers.</content>
internal static unsafe partial class Rocks
{
    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_delete_range")]
    public static partial void BatchDeleteRange(nint batch, ReadOnlySpan<byte> first, nint length, ReadOnlySpan<byte> end, nint endLength);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_seek_to_last")]
    public static partial void SeekToLast(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_prev")]
    public static partial void Previous(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_iterate_lower_bound")]
    public static partial void SetLowerBound(nint options, byte* key, nint keyLength);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_fill_cache")]
    public static partial void SetFillCache(nint options, byte fills);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_snapshot")]
    public static partial void SetSnapshot(nint options, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_create_snapshot")]
    public static partial nint CreateSnapshot(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_release_snapshot")]
    public static partial void ReleaseSnapshot(nint database, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_writeoptions_destroy")]
    public static partial void DestroyWriteOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_flushoptions_destroy")]
    public static partial void DestroyFlushOptions(nint options);

    /// <summary>Makes a write fail with "Result incomplete" instead of waiting for flushes or compactions.</summary>
    [LibraryImport(Library, EntryPoint = "rocksdb_writeoptions_set_no_slowdown")]
    public static partial void SetNoSlowdown(nint options, byte failsInsteadOfWaiting);

    /// <summary>Lets a flush start immediately. Otherwise, even a background flush first waits for compactions.</summary>
    [LibraryImport(Library, EntryPoint = "rocksdb_flushoptions_set_allow_write_stall")]
    public static partial void SetAllowWriteStall(nint options, byte allows);

    /// <summary>Reads a numeric property, such as <c>rocksdb.is-write-stopped</c>. Returns 0 on success.</summary>
    [LibraryImport(Library, EntryPoint = "rocksdb_property_int", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int GetProperty(nint database, string name, out ulong value);
}
