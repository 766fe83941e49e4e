using Walrus.Network.Support.Grains.Networks;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>
/// A network of four nodes and 31 shards, with scrubbing off. Tests can make sectors of the first node's disk unreadable.
/// </summary>
internal sealed class BadSectorNetwork : IAsyncDisposable
{
    private const int MetadataEnd = 1000;

    private static readonly string Segment = LogFormat.SegmentName(1);

    private readonly MemoryDevice _disk = new();
    private volatile int _badUntil;

    public WalrusNetwork Network { get; private set; } = null!;

    public EmbeddedSliverStore Store { get; private set; } = null!;

    public static async Task<BadSectorNetwork> StartAsync()
    {
        BadSectorNetwork started = new();
        started.Store = await EmbeddedSliverStore.OpenAsync(new FaultyDevice(started._disk, started.FindFault), indexFolder: null);
        Queue<ISliverStore> stores = new([started.Store, new MemorySliverStore(), new MemorySliverStore(), new MemorySliverStore()]);
        started.Network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 31, Scrub = null, CreateStore = stores.Dequeue });
        await NodeMonitor.EventuallyAllAttestAsync(started.Network);
        return started;
    }

    /// <summary>
    /// Makes the slivers on the faulty node unreadable. Assumes that exactly one blob is stored. The blob's metadata stays readable, and so
    /// does any data that is written later.
    /// </summary>
    public void BreakSlivers() => _badUntil = _disk.Read(Segment).Length;

    public void MendSlivers() => _badUntil = 0;

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    private DeviceFault FindFault(DeviceOperation operation)
    {
        bool isBad = operation is { Kind: DeviceOperationKind.Read, Offset: > MetadataEnd } && operation.Offset < _badUntil;
        return new DeviceFault(isBad ? DeviceFaultKind.Error : DeviceFaultKind.None);
    }
}
