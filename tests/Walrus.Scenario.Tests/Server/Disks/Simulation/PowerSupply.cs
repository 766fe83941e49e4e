using Microsoft.Win32.SafeHandles;
using Walrus.Hosting.Hardware;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Adds two faults to simulated disks: a disk that needs time to spin up, and a power failure, in which every disk loses what was written
/// to its files after their last sync.
/// </summary>
internal sealed class PowerSupply(SimulatedDisks disks) : IDiskHardware
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Stack<Overwritten>> _unsynced = [];
    private volatile SleepingDisk? _sleeping;
    private Func<string, DeviceOperationKind, bool>? _cutsAt;
    private volatile bool _isCut;

    /// <summary>What a file had before a write: its length, and the bytes that the write has replaced.</summary>
    private sealed record Overwritten(long Length, long Offset, byte[] Bytes);

    public TimeSpan HangTimeout => disks.HangTimeout;

    /// <summary>Whether the journal in the data folder shares the disks' power from the next start on.</summary>
    public bool FeedsJournal { get; set; }

    public bool IsCut => _isCut;

    /// <summary>Cuts the power just before the first change that matches, given its file's path and its kind.</summary>
    public void CutAt(Func<string, DeviceOperationKind, bool> matches)
    {
        lock (_lock)
            _cutsAt = matches;
    }

    /// <summary>Makes the disk's next write of slivers take this long. Its other changes then wait too.</summary>
    public void SpinDown(SimulatedDisk disk, TimeSpan spinUp) => _sleeping = new SleepingDisk(disk.Folder, spinUp);

    /// <summary>Whether a write has reached the disk that was spun down. Until then, that disk works.</summary>
    public bool IsSpinningUp => _sleeping is { IsSpinningUp: true };

    /// <summary>Fails every change from now on, including those that wait for a disk.</summary>
    public void Cut()
    {
        lock (_lock)
            _isCut = true;
        Wake();
    }

    public void Wake() => Interlocked.Exchange(ref _sleeping, null)?.Wake();

    /// <summary>Call this once the server has stopped. Its unsynced writes then reach the disks, unless the power was cut.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            foreach ((string path, Stack<Overwritten> writes) in _unsynced.Where(file => _isCut && File.Exists(file.Key)))
                TakeBack(path, writes);
            _unsynced.Clear();
            (_isCut, _cutsAt) = (false, null);
        }
    }

    public IStorageDevice Open(string folder)
    {
        IStorageDevice device = disks.Open(folder);
        return device is SimulatedDevice ? Feed(device, folder) : device;
    }

    public IStorageDevice OpenJournal(string folder) => FeedsJournal ? Feed(new LocalDevice(folder), folder) : new LocalDevice(folder);

    public Mount FindMount(string folder) => disks.FindMount(folder);

    public DiskSpace Measure(string folder) => disks.Measure(folder);

    public void Probe(string store) => disks.Probe(store);

    private static void TakeBack(string path, Stack<Overwritten> writes)
    {
        using SafeFileHandle file = File.OpenHandle(path, access: FileAccess.Write, share: FileShare.ReadWrite);
        foreach (Overwritten before in writes)
        {
            RandomAccess.Write(file, before.Bytes, before.Offset);
            RandomAccess.SetLength(file, before.Length);
        }
    }

    private static Overwritten ReadBefore(string path, DeviceOperation write)
    {
        using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        long length = RandomAccess.GetLength(file);
        byte[] bytes = new byte[Math.Clamp(length - write.Offset, 0, write.Length)];
        RandomAccess.Read(file, bytes, write.Offset);
        return new Overwritten(length, write.Offset, bytes);
    }

    private FaultyDevice Feed(IStorageDevice device, string folder) => new(device, call => Observe(Path.Combine(folder, call.File), call));

    private DeviceFault Observe(string path, DeviceOperation call)
    {
        if (call.Kind is DeviceOperationKind.Read or DeviceOperationKind.Open or DeviceOperationKind.Lock)
            return default;
        _sleeping?.Delay(path);
        lock (_lock)
        {
            _isCut = _isCut || _cutsAt?.Invoke(path, call.Kind) == true;
            if (_isCut)
                return new DeviceFault(DeviceFaultKind.Error);

            // A real disk may save any write early. Here, that happens whenever a file is changed in another way.
            if (call.Kind == DeviceOperationKind.Write)
                Remember(path, call);
            else
                _unsynced.Remove(path);
            return default;
        }
    }

    private void Remember(string path, DeviceOperation write)
    {
        // The file may have been deleted or renamed while it is open, or its disk unplugged.
        if (!File.Exists(path))
            return;
        _unsynced.TryAdd(path, []);
        _unsynced[path].Push(ReadBefore(path, write));
    }

    private sealed class SleepingDisk(string folder, TimeSpan spinUp)
    {
        private readonly TaskCompletionSource _awake = new();
        private volatile bool _isSpinningUp;

        public bool IsSpinningUp => _isSpinningUp;

        public void Wake() => _awake.TrySetResult();

        public void Delay(string path)
        {
            if (!path.StartsWith($"{folder}/", StringComparison.Ordinal))
                return;
            if (path.EndsWith(".slivers", StringComparison.Ordinal))
                _isSpinningUp = true;
            if (_isSpinningUp && !_awake.Task.Wait(spinUp))
                Wake();
        }
    }
}
