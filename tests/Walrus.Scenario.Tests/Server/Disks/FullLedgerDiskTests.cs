using Walrus.Ledger.Stores;
using Walrus.Support.Servers;
using Walrus.Support.Stores;
using StateFolder = Walrus.Hosting.Stores.StateFolder;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests the ledger's store on a tmpfs with about 100 MB free, which is enough for flushes but not for compaction.</summary>
[Needs(Tool.Root)]
public sealed class FullLedgerDiskTests : IAsyncLifetime
{
    private const int LargeFiles = 4, ValuesPerFile = 32, ValueBytes = 1 << 20;

    private readonly TemporaryFolder _root = new();

    private string Disk => Path.Combine(_root.Path, "disk");

    private string Folder => Path.Combine(Disk, "state");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Disk);
        await ServerProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=230m", "tmpfs", Disk);
    }

    public async ValueTask DisposeAsync()
    {
        await ServerProcess.RunAsync("umount", "--lazy", Disk);
        _root.Dispose();
    }

    [Fact]
    public async Task The_ledger_store_warns_and_then_fails_cleanly_when_its_disk_fills_up()
    {
        int saves = await Task.Run(FillAsync).WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.InRange(saves, 100, 1000);

        await ServerProcess.RunAsync("mount", "-o", "remount,size=500m", Disk);
        using StateFolder again = new(Folder, isExpected: true);
        Assert.Null(again.Loss);
        Assert.Equal(ValueBytes, again.Options.Store.Find([0, 0])!.Length);
        Save(again, [new StateChange([0], [])]);
        Assert.Null(again.FindLackOfSpace());
    }

    private static void Save(StateFolder state, StateChange[] changes)
    {
        state.Options.Store.Write(changes);
        state.Flush(wait: true);
    }

    /// <summary>Returns the number of small saves that succeed after compaction has started to fail.</summary>
    private async Task<int> FillAsync()
    {
        using StateFolder state = new(Folder, isExpected: false);
        byte[] value = Bytes.Random(1, ValueBytes);
        for (int file = 0; file < LargeFiles; file++)
            Save(state, [.. Enumerable.Range(0, ValuesPerFile).Select(i => new StateChange([(byte)i, (byte)file], value))]);
        await Until("the store reports its disk", () => state.FindLackOfSpace() is not null);
        await Until("the failed merge has given its space back", () => new DriveInfo(Disk).AvailableFreeSpace > 90 << 20);

        int saves = 0;
        StateStoreException failure = Assert.Throws<StateStoreException>(() =>
        {
            for (; saves <= 1000; saves++)
                Save(state, [new StateChange([0], []), new StateChange([byte.MaxValue], [])]);
        });
        Assert.Contains("cannot merge its files", failure.Message, StringComparison.Ordinal);
        Assert.False(failure.NeedsRebuild, failure.Message);
        state.Fail(failure);
        return saves;
    }
}
