using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>A folder on a <see cref="SimulatedDisk"/>.</summary>
internal sealed class SimulatedDevice : IStorageDevice
{
    private readonly SimulatedDisk _disk;
    private readonly object? _connection;
    private readonly FaultyDevice _files;

    public SimulatedDevice(SimulatedDisk disk, string folder)
    {
        (_disk, _connection, Location) = (disk, disk.Connection, folder);
        DeviceOperation opening = new(Directory.Exists(folder) ? DeviceOperationKind.Open : DeviceOperationKind.Create, folder);
        FaultyDevice.ThrowFor(FindFault(opening), opening);
        _files = new FaultyDevice(new LocalDevice(folder), FindFault);
    }

    public string Location { get; }

    public IReadOnlyList<string> List() => Allows(DiskCalls.Listing) ? _files.List() : throw _disk.CreateError();

    public IStorageFile Create(string name) => _files.Create(name);

    public IStorageFile Open(string name, FileAccess access)
    {
        if (_disk.IsReadOnly && access.HasFlag(FileAccess.Write))
            FaultyDevice.ThrowFor(new DeviceFault(DeviceFaultKind.ReadOnly), new DeviceOperation(DeviceOperationKind.Open, name));
        return _files.Open(name, access);
    }

    public void Delete(string name) => _files.Delete(name);

    public void Rename(string name, string newName) => _files.Rename(name, newName);

    public void SyncNames() => _files.SyncNames();

    public IDisposable Lock(string name) => _files.Lock(name);

    private bool Allows(DiskCalls call) => _disk.Allows(call) && _disk.Connection == _connection;

    private DeviceFault FindFault(DeviceOperation operation)
    {
        DiskCalls call = operation.Kind switch
        {
            DeviceOperationKind.Read => DiskCalls.Reads,
            DeviceOperationKind.Open or DeviceOperationKind.Lock => DiskCalls.Opens,
            _ => DiskCalls.Writes,
        };
        bool isFailingSync = operation.Kind == DeviceOperationKind.Sync && _disk.Failing.HasFlag(DiskCalls.Syncs);
        if (isFailingSync || !Allows(call) || _disk.Sectors.Fail(Location, operation))
            return new DeviceFault(DeviceFaultKind.Error);
        if (_disk.IsReadOnly && (call == DiskCalls.Writes || operation.Kind == DeviceOperationKind.Lock))
            return new DeviceFault(DeviceFaultKind.ReadOnly);
        return operation.Kind == DeviceOperationKind.Write && LacksSpaceFor(operation) ? new DeviceFault(DeviceFaultKind.NoSpace) : default;
    }

    private bool LacksSpaceFor(DeviceOperation write)
    {
        FileInfo file = new(Path.Combine(Location, write.File));
        long growth = write.Offset + write.Length - (file.Exists ? file.Length : 0);
        return growth > 0 && growth > _disk.MeasureFree();
    }
}
