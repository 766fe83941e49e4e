using Walrus.Core.Files;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Tests that errors from a real file system reach our code. A fake device would not reveal errors that .NET ignores.</summary>
[Needs(Tool.Root, Tool.Ext4)]
public sealed class FailingFileSystemTests : IAsyncLifetime
{
    private static readonly byte[] Content = Bytes.Random(1, 1 << 20);

    private readonly TemporaryFolder _root = new();
    private Ext4Disk _disk = null!;

    private string Folder => Path.Combine(_disk.Point, "walrus");

    public async ValueTask InitializeAsync() => _disk = await Ext4Disk.CreateAsync(Path.Combine(_root.Path, "disk"));

    public async ValueTask DisposeAsync()
    {
        await _disk.DisposeAsync();
        _root.Dispose();
    }

    [Fact]
    public async Task A_failed_sync_throws_with_the_systems_error_code()
    {
        using IStorageFile file = new LocalDevice(Folder).Create("file");
        await _disk.ExhaustPoolAsync();
        await file.WriteAsync(0, [Content]);

        IOException failure = await Assert.ThrowsAsync<IOException>(() => file.SyncAsync().AsTask());

        const int InputOutputError = 5;
        Assert.True(DiskFull.Is(failure) || failure.HResult == InputOutputError, failure.Message);
    }

    [Fact]
    public async Task A_durable_file_is_not_created_if_its_sync_fails()
    {
        DurableFile.CreateFolder(Folder);
        await _disk.ExhaustPoolAsync();

        Assert.Throws<IOException>(() => DurableFile.Create(Path.Combine(Folder, "key"), Content));

        Assert.Empty(Directory.GetFiles(Folder));
    }

    [Fact]
    public async Task The_journal_does_not_count_a_record_whose_sync_failed_even_after_it_recovers()
    {
        await using (LocalLedgerJournal journal = new(Folder))
        {
            await journal.AppendAsync(await journal.AcquireWriterAsync(), [Content]);
            await _disk.ExhaustPoolAsync();
            await Assert.ThrowsAnyAsync<StorageException>(() => journal.AppendAsync(1, [Content]).AsTask());

            // Acquiring the writer recovers the journal by writing the record again. That must fail, because the disk is still out of
            // space. If recovery only repeated the sync, it would report success without saving the record.
            await Assert.ThrowsAsync<IOException>(() => journal.AcquireWriterAsync().AsTask());
            Assert.Equal(1, await journal.GetHeadAsync());
        }

        await _disk.RebootAsync();
        await using LocalLedgerJournal reopened = new(Folder);
        Assert.Equal(1, await reopened.AcquireWriterAsync());
        Assert.Equal(2, await reopened.AppendAsync(1, [Content]));
    }

    [Fact]
    public async Task Every_call_that_changes_a_dead_file_system_reports_its_failure()
    {
        LocalDevice device = new(Folder);
        using IStorageFile file = device.Create("file");
        await file.WriteAsync(0, [Content]);
        await file.SyncAsync();
        device.Lock("lock").Dispose();
        _disk.Kill();

        await Assert.ThrowsAsync<IOException>(() => file.WriteAsync(Content.Length, [Content]).AsTask());
        await Assert.ThrowsAsync<IOException>(() => file.AppendUncachedAsync(Content.Length, [Content]).AsTask());
        await Assert.ThrowsAsync<IOException>(() => file.SyncAsync().AsTask());
        Assert.Throws<IOException>(() => file.Truncate(0));
        Assert.False(file.TryPunch(0, Content.Length));
        Assert.Throws<IOException>(() => device.Create("new"));
        Assert.Throws<IOException>(() => device.Rename("file", "renamed"));
        Assert.Throws<IOException>(() => PortableFile.Move(Path.Combine(Folder, "file"), Path.Combine(Folder, "moved"), overwrite: false));
        Assert.Throws<IOException>(() => device.Delete("file"));
        Assert.Throws<IOException>(() => device.Lock("lock"));
        Assert.Throws<IOException>(device.SyncNames);
    }
}
