using Walrus.Storage.Devices;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Disks;

/// <summary>An in-memory disk that can simulate errors and power failures.</summary>
internal sealed class TestDisk(MemoryDevice device)
{
    public TestDisk() : this(new MemoryDevice())
    {
    }

    public MemoryDevice Device => device;

    /// <summary>The files as of the last sync, which is the state after a power failure.</summary>
    public MemoryDevice Synced { get; private set; } = new();

    public Func<DeviceOperationKind, DeviceFaultKind> Fault { get; set; } = static _ => DeviceFaultKind.None;

    public string? UnopenableFile { get; set; }

    /// <summary>Reads of a segment fail if they include this offset.</summary>
    public long? BadOffset { get; set; }

    public DiskStore Part { get; private set; } = null!;

    public long Blobs => Part.Store.GetStatistics().Blobs;

    public async Task<DiskStore> OpenAsync(
        bool isLeaving = false, long room = 1 << 30, TimeProvider? time = null, string? indexFolder = null)
    {
        EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(new FaultyDevice(device, Next), indexFolder);
        return Part = new DiskStore("memory", store, time ?? TimeProvider.System) { IsLeaving = isLeaving, Room = room };
    }

    public void Refuse(DeviceOperationKind operation, DeviceFaultKind fault) =>
        Fault = kind => kind == operation ? fault : DeviceFaultKind.None;

    private DeviceFault Next(DeviceOperation operation)
    {
        if (operation.Kind == DeviceOperationKind.Open && operation.File == UnopenableFile)
            throw new UnauthorizedAccessException("Permission denied.");
        bool includesBadOffset = operation.Offset <= BadOffset && BadOffset < operation.Offset + operation.Length;
        if (operation.Kind == DeviceOperationKind.Read && includesBadOffset)
            return new DeviceFault(DeviceFaultKind.Error);
        DeviceFault fault = new(Fault(operation.Kind));
        if (operation.Kind == DeviceOperationKind.Sync)
            Synced = device.Copy();
        return fault;
    }
}
