using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Journals;
using Walrus.Storage.Devices;

namespace Walrus.Network.Tests.Hosting.Journals;

public sealed class RoomHoldTests
{
    [Theory]
    [InlineData(2299, true)]
    [InlineData(2300, false)]
    public async Task A_pruning_waits_unless_the_state_fits_twice_and_the_snapshots_once(long free, bool isHeld)
    {
        using TemporaryFolder folder = new();
        DataFolder data = new(folder.Path);
        foreach ((string part, int bytes) in new[] { (data.State, 1000), (data.EpochSnapshots, 300) })
            await File.WriteAllBytesAsync(Path.Combine(Directory.CreateDirectory(part).FullName, "file"), new byte[bytes]);

        Assert.Equal(isHeld, await new RoomHold(data, new Disk(free)).ListAsync(CancellationToken.None) is [{ Height: 0 }]);
    }

    private sealed class Disk(long free) : IDiskHardware
    {
        public TimeSpan HangTimeout => Timeout.InfiniteTimeSpan;

        public IStorageDevice Open(string folder) => new LocalDevice(folder);

        public Mount FindMount(string folder) => Mount.Of(folder);

        public DiskSpace Measure(string folder) => new(Total: 10_000, free);

        public void Probe(string store) => Assert.True(Directory.Exists(store));
    }
}
