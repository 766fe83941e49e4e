using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Tests closing a store while it is in use, and while its disk is failing.</summary>
public sealed class ClosingStoreTests : IDisposable
{
    private static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 2000 };

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private volatile bool _isFailing;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string IndexFolder => Path.Combine(_folder.Path, "index");

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    [LinuxOnly]
    public async Task All_files_are_closed_although_the_log_and_the_index_fail()
    {
        EmbeddedSliverStore store = await OpenAsync();
        for (byte blob = 0; blob < 10; blob++)
            await store.PutTogetherAsync(Bytes.Keys(blob, 4), Bytes.For);
        await store.FlushAsync(Cancel);
        Assert.NotEmpty(ListOpenFiles());
        Directory.Delete(IndexFolder, recursive: true);
        _isFailing = true;

        await store.DisposeAsync();

        Assert.Empty(ListOpenFiles());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_during_and_after_the_close_complete_or_throw(bool isFailing)
    {
        EmbeddedSliverStore store = await OpenAsync();
        int rounds = 0;
        Task[] users = [.. Enumerable.Range(0, 4).Select(user => Task.Run(() => UseUntilClosedAsync((byte)user), Cancel))];
        await Until("the store is in use", () => Volatile.Read(ref rounds) > 20);
        _isFailing = isFailing;

        await store.DisposeAsync();

        foreach (Task user in users)
            await Assert.ThrowsAsync<ObjectDisposedException>(() => user);
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await SliverScrub.WalkOf(store).SaveAsync(new ScrubCursor()));

        async Task UseUntilClosedAsync(byte blob)
        {
            SliverKey[] keys = Bytes.Keys(blob, 4);
            for (; ; Interlocked.Increment(ref rounds))
            {
                try
                {
                    await store.PutTogetherAsync(keys, Bytes.For);
                    await store.FlushAsync(Cancel);
                    await store.ReadPartsAsync(keys[..1], offset: 0, [new byte[1]], Cancel);
                    await store.ReadTogetherAsync(keys);
                    await store.DeleteBlobAsync(keys[0].Blob, Cancel);
                }
                catch (StorageException) when (isFailing)
                {
                    await Task.Yield();
                }
            }
        }
    }

    private string[] ListOpenFiles() => [.. Directory.GetFiles("/proc/self/fd").Select(FindTarget).OfType<string>().Where(IsInFolder)];

    private bool IsInFolder(string path) => path.StartsWith(_folder.Path, StringComparison.Ordinal);

    private static string? FindTarget(string descriptor) => new FileInfo(descriptor).LinkTarget;

    private ValueTask<EmbeddedSliverStore> OpenAsync() =>
        EmbeddedSliverStore.OpenAsync(new FaultyDevice(new LocalDevice(_folder.Path), FindFault), IndexFolder, Options, Cancel);

    private DeviceFault FindFault(DeviceOperation operation) =>
        new(_isFailing && operation.Kind == DeviceOperationKind.Read ? DeviceFaultKind.Error : DeviceFaultKind.None);
}
