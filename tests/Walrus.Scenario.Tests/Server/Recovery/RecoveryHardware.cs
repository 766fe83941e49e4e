using Walrus.Hosting.Hardware;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Simulates disks on which access to the recovery folders can fail or hang, while access to slivers still works.</summary>
internal sealed class RecoveryHardware(SimulatedDisks disks) : IDiskHardware
{
    private volatile Func<string, DeviceOperation, DeviceFault> _intercept = static (_, _) => default;
    private volatile TaskCompletionSource _hang = new();
    private int _calls, _faults;
    private long _writtenBytes;

    /// <summary>The number of file operations in the recovery folders.</summary>
    public int Calls => Volatile.Read(ref _calls);

    public long WrittenBytes => Volatile.Read(ref _writtenBytes);

    /// <summary>The number of file operations that were made to fail.</summary>
    public int Faults => Volatile.Read(ref _faults);

    public TimeSpan HangTimeout => disks.HangTimeout;

    /// <summary>Makes a write fail if the file's path matches the predicate.</summary>
    public void FailWrites(Func<string, bool> matches, DeviceFaultKind kind = DeviceFaultKind.Error) => _intercept = (path, call) =>
    {
        if (call.Kind != DeviceOperationKind.Write || !matches(path))
            return default;
        Interlocked.Increment(ref _faults);
        return new DeviceFault(kind);
    };

    /// <summary>Makes a write hang if the file's path matches the predicate.</summary>
    public void HangWrites(Func<string, bool> matches)
    {
        Task repaired = _hang.Task;
        _intercept = (path, call) =>
        {
            if (call.Kind == DeviceOperationKind.Write && matches(path))
                repaired.Wait();
            return default;
        };
    }

    public void Repair()
    {
        _intercept = static (_, _) => default;
        Interlocked.Exchange(ref _hang, new TaskCompletionSource()).SetResult();
    }

    public IStorageDevice Open(string folder)
    {
        if (Path.GetFileName(Path.GetDirectoryName(folder)) != "recovery")
            return disks.Open(folder);
        return new FaultyDevice(disks.Open(folder), call =>
        {
            Interlocked.Increment(ref _calls);
            if (call.Kind == DeviceOperationKind.Write)
                Interlocked.Add(ref _writtenBytes, call.Length);
            return _intercept(Path.Combine(folder, call.File), call);
        });
    }

    public Mount FindMount(string folder) => disks.FindMount(folder);

    public DiskSpace Measure(string folder) => disks.Measure(folder);

    public void Probe(string store) => disks.Probe(store);
}
