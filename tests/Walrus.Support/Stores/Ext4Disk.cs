using Microsoft.Win32.SafeHandles;
using Walrus.Support.Servers;

namespace Walrus.Support.Stores;

/// <summary>
/// A real ext4 file system on a thinly provisioned loop device. Its errors come from the kernel, so tests get the same .NET exceptions as a
/// production server.
/// </summary>
internal sealed class Ext4Disk : IAsyncDisposable
{
    private const long Spare = 1 << 20;

    private readonly string _pool;
    private readonly long _bytes;
    private bool _isMounted;

    private Ext4Disk(string point, long bytes) => (Point, _pool, _bytes) = (point, $"{point}.{Guid.NewGuid():N}", bytes);

    public string Point { get; }

    private string Image => Path.Combine(_pool, "image");

    /// <summary>Formats a blank disk, and mounts it.</summary>
    public static async Task<Ext4Disk> CreateAsync(string point, long bytes = 64 << 20)
    {
        Needs.Check(Tool.Ext4);
        Ext4Disk disk = new(point, bytes);
        Directory.CreateDirectory(point);
        Directory.CreateDirectory(disk._pool);
        await ServerProcess.RunAsync("mount", "-t", "tmpfs", "-o", $"size={bytes + Spare}", "tmpfs", disk._pool);
        await ServerProcess.RunAsync("truncate", "--size", $"{bytes}", disk.Image);
        await ServerProcess.RunAsync(
            "/usr/sbin/mkfs.ext4", "-q", "-m0", "-b4096", "-E", "lazy_itable_init=0,lazy_journal_init=0", disk.Image);
        await ServerProcess.RunAsync("fallocate", "--length", $"{bytes}", disk.Image);
        await disk.MountAsync();
        return disk;
    }

    /// <summary>
    /// Fills the storage pool behind the file system. Afterwards, writing to new blocks still succeeds, but syncing them fails.
    /// </summary>
    public async Task ExhaustPoolAsync()
    {
        await ServerProcess.RunAsync("sync", "--file-system", Point);
        await ServerProcess.RunAsync("/usr/sbin/fstrim", Point);
        await using FileStream filler = new(Path.Combine(_pool, "filler"), FileMode.CreateNew, FileAccess.Write, FileShare.None, 0);
        byte[] piece = new byte[1 << 20];
        await Assert.ThrowsAsync<IOException>(async () =>
        {
            while (filler.Length <= _bytes + Spare)
                await filler.WriteAsync(piece);
        });
    }

    /// <summary>
    /// Undoes <c>ExhaustPoolAsync</c> and remounts the disk. Remounting empties the page cache, so later reads see only what reached the
    /// disk.
    /// </summary>
    public async Task RebootAsync()
    {
        File.Delete(Path.Combine(_pool, "filler"));
        await UnmountAsync();
        await MountAsync();
    }

    /// <summary>Simulates a dead disk by making all later file operations fail. Unsynced writes are lost.</summary>
    public void Kill()
    {
        using SafeFileHandle file = File.OpenHandle(Path.Combine(Point, "any"), FileMode.Create, FileAccess.Write);
        Posix.ShutDownFileSystem(file);
    }

    /// <summary>
    /// Discards unsynced writes, and remounts the disk on a new loop device. The old device cannot be reused, because its failed file
    /// system may still be mounted in another test's mount namespace.
    /// </summary>
    public async Task CutPowerAsync()
    {
        Kill();
        await UnmountAsync();
        string device = (await ServerProcess.RunAsync("/usr/sbin/losetup", "--find", "--show", Image)).Trim();
        await ServerProcess.RunAsync("mount", device, Point);
        _isMounted = true;

        // The device is in use, so --detach takes effect only when the device is unmounted.
        await ServerProcess.RunAsync("/usr/sbin/losetup", "--detach", device);
    }

    /// <summary>Unmounts the disk, and retries while a process still has files open on it.</summary>
    public async Task UnmountAsync()
    {
        Exception? failure = null;
        await Waiting.Until(
            $"{Point} can be unmounted",
            async () => (failure = await Record.ExceptionAsync(() => ServerProcess.RunAsync("umount", Point))) is null,
            () => $"{failure?.Message}");
        _isMounted = false;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isMounted)
            await ServerProcess.RunAsync("umount", "--lazy", Point);
        await ServerProcess.RunAsync("umount", "--lazy", _pool);
    }

    private async Task MountAsync()
    {
        await ServerProcess.RunAsync("mount", "-o", "loop", Image, Point);
        _isMounted = true;
    }
}
