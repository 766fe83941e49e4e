using System.Diagnostics;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Checks that a full index disk is not treated as damage, so that the index is kept and the log is not rescanned.</summary>
[Needs(Tool.Root, Tool.Shell)]
public sealed class FullIndexDiskTests : IDisposable
{
    private static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 2000 };

    private readonly TemporaryFolder _mount = new();
    private readonly MemoryDevice _disk = new();

    public FullIndexDiskTests() => Run("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", _mount.Path);

    private string Filler => Path.Combine(_mount.Path, "filler");

    public void Dispose()
    {
        Run("umount", _mount.Path);
        _mount.Dispose();
    }

    [Fact]
    public async Task A_running_store_continues_with_a_copy_of_its_index_in_memory()
    {
        await FillStoreAsync(blobs: 20);
        await using EmbeddedSliverStore store = await OpenAsync();
        FillDisk();

        // Removing a segment flushes the index.
        await store.DeleteBlobAsync(Bytes.Blob(0));
        await store.FlushAsync();

        AssertIndexWasCopied(store);
        Assert.DoesNotContain(LogFormat.SegmentName(1), _disk.List());
    }

    [Fact]
    public async Task Starting_on_a_full_disk_preserves_the_index_for_the_next_start()
    {
        await FillStoreAsync(blobs: 18);
        FillDisk();
        await using (EmbeddedSliverStore store = await OpenAsync())
        {
            await store.PutSliverAsync(Bytes.Key(18), new byte[1500]);
            AssertIndexWasCopied(store);
        }

        File.Delete(Filler);
        await using EmbeddedSliverStore restarted = await OpenAsync();
        Assert.Null(((ILocalStore)restarted).IndexProblem);
        Assert.Equal((19, 0), (restarted.GetStatistics().Blobs, restarted.GetStatistics().IndexRebuilds));
    }

    [Fact]
    public async Task A_read_only_index_is_copied_into_memory()
    {
        await FillStoreAsync(blobs: 19);
        Run("mount", "-o", "remount,ro", _mount.Path);
        await using EmbeddedSliverStore store = await OpenAsync();
        AssertIndexWasCopied(store);
    }

    private static void AssertIndexWasCopied(EmbeddedSliverStore store)
    {
        Assert.Equal((19, 0), (store.GetStatistics().Blobs, store.GetStatistics().IndexRebuilds));
        Assert.NotNull(((ILocalStore)store).IndexProblem);
    }

    private static void Run(string program, params string[] arguments) => Assert.Equal(0, Process.Run(program, arguments).ExitCode);

    private async Task FillStoreAsync(int blobs)
    {
        await using EmbeddedSliverStore store = await OpenAsync();
        for (byte blob = 0; blob < blobs; blob++)
            await store.PutSliverAsync(Bytes.Key(blob), new byte[1500]);
    }

    private void FillDisk() => File.WriteAllBytes(Filler, new byte[new DriveInfo(_mount.Path).AvailableFreeSpace]);

    private ValueTask<EmbeddedSliverStore> OpenAsync() => EmbeddedSliverStore.OpenAsync(_disk, Path.Combine(_mount.Path, "index"), Options);
}
