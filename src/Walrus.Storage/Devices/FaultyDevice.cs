namespace Walrus.Storage.Devices;

/// <summary>A device that fails on purpose: before every operation it asks which fault is due.</summary>
/// <param name="inner">The device that does the work.</param>
/// <param name="next">Says how the operation goes wrong; may be called from several threads.</param>
/// <param name="time">Clock of <see cref="DeviceFaultKind.Slow"/>; the system's when null.</param>
public sealed class FaultyDevice(IStorageDevice inner, Func<DeviceOperation, DeviceFault> next, TimeProvider? time = null) : IStorageDevice
{
    /// <inheritdoc/>
    public string Location => inner.Location;

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => inner.List();

    /// <inheritdoc/>
    public IStorageFile Create(string name)
    {
        ThrowWhenDue(new(DeviceOperationKind.Create, name));
        return Wrap(inner.Create(name));
    }

    /// <inheritdoc/>
    public IStorageFile Open(string name, FileAccess access)
    {
        ThrowWhenDue(new(DeviceOperationKind.Open, name));
        return Wrap(inner.Open(name, access));
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        ThrowWhenDue(new(DeviceOperationKind.Delete, name));
        inner.Delete(name);
    }

    /// <inheritdoc/>
    public void Rename(string name, string newName)
    {
        ThrowWhenDue(new(DeviceOperationKind.Rename, name));
        inner.Rename(name, newName);
    }

    /// <inheritdoc/>
    public void SyncNames()
    {
        ThrowWhenDue(new(DeviceOperationKind.SyncNames, ""));
        inner.SyncNames();
    }

    /// <inheritdoc/>
    public IDisposable Lock(string name)
    {
        ThrowWhenDue(new(DeviceOperationKind.Lock, name));
        return inner.Lock(name);
    }

    internal DeviceFault Next(DeviceOperation operation) => next(operation);

    internal Task WaitAsync(long milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), time ?? TimeProvider.System);

    internal void ThrowWhenDue(DeviceOperation operation) => ThrowFor(next(operation), operation);

    /// <summary>The error the operating system would report; kinds that succeed report none.</summary>
    internal static void ThrowFor(DeviceFault fault, DeviceOperation operation)
    {
        switch (fault.Kind)
        {
            case DeviceFaultKind.Error or DeviceFaultKind.ShortWrite:
                throw new IOException($"Injected: input/output error in {operation.Kind} of '{operation.File}'.", 5);
            case DeviceFaultKind.NoSpace:
                throw new IOException($"Injected: no space left on device in {operation.Kind} of '{operation.File}'.", 28);
            case DeviceFaultKind.ReadOnly:
                throw new IOException($"Injected: read-only file system in {operation.Kind} of '{operation.File}'.", 30);
        }
    }

    private FaultyFile Wrap(IStorageFile file) => new(this, file);
}

/// <summary>A file of a <see cref="FaultyDevice"/>.</summary>
internal sealed class FaultyFile(FaultyDevice device, IStorageFile inner) : IStorageFile
{
    public string Name => inner.Name;

    public long Length => inner.Length;

    public long AllocatedBytes => inner.AllocatedBytes;

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var operation = new DeviceOperation(DeviceOperationKind.Read, Name, offset, buffer.Length);
        DeviceFault fault = await BeginAsync(operation);
        FaultyDevice.ThrowFor(fault, operation);
        int read = await inner.ReadAsync(offset, buffer, cancellationToken);
        if (fault.Kind == DeviceFaultKind.BitFlip)
            Flip(buffer.Span[..read], fault.Argument);
        return read;
    }

    public async ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        var operation = new DeviceOperation(DeviceOperationKind.Write, Name, offset, buffers.Sum(buffer => (long)buffer.Length));
        DeviceFault fault = await BeginAsync(operation);
        switch (fault.Kind)
        {
            case DeviceFaultKind.ShortWrite or DeviceFaultKind.NoSpace:
                byte[] part = Join(buffers, operation.Length)[..(int)Math.Min(fault.Argument, operation.Length)];
                await inner.WriteAsync(offset, [part]);
                break;
            case DeviceFaultKind.BitFlip:
                byte[] flipped = Join(buffers, operation.Length);
                Flip(flipped, fault.Argument);
                await inner.WriteAsync(offset, [flipped]);
                return;
        }
        FaultyDevice.ThrowFor(fault, operation);
        await inner.WriteAsync(offset, buffers);
    }

    public async ValueTask SyncAsync()
    {
        var operation = new DeviceOperation(DeviceOperationKind.Sync, Name);
        FaultyDevice.ThrowFor(await BeginAsync(operation), operation);
        await inner.SyncAsync();
    }

    public void Truncate(long length)
    {
        device.ThrowWhenDue(new(DeviceOperationKind.Truncate, Name, length));
        inner.Truncate(length);
    }

    public void BeginSync(long offset, long length) => inner.BeginSync(offset, length);

    public bool TryPunch(long offset, long length) =>
        device.Next(new(DeviceOperationKind.Punch, Name, offset, length)).Kind == DeviceFaultKind.None && inner.TryPunch(offset, length);

    public void Uncache(long offset, long length) => inner.Uncache(offset, length);

    public void Dispose() => inner.Dispose();

    private async ValueTask<DeviceFault> BeginAsync(DeviceOperation operation)
    {
        DeviceFault fault = device.Next(operation);
        if (fault.Kind == DeviceFaultKind.Slow)
            await device.WaitAsync(fault.Argument);
        return fault;
    }

    private static byte[] Join(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long length)
    {
        byte[] joined = new byte[length];
        int offset = 0;
        foreach (ReadOnlyMemory<byte> buffer in buffers)
        {
            buffer.CopyTo(joined.AsMemory(offset));
            offset += buffer.Length;
        }
        return joined;
    }

    private static void Flip(Span<byte> bytes, long bit)
    {
        if (bytes.IsEmpty)
            return;
        int index = (int)(bit / 8 % bytes.Length);
        bytes[index] ^= (byte)(1 << (int)(bit % 8));
    }
}

/// <summary>How an operation goes wrong.</summary>
public enum DeviceFaultKind
{
    /// <summary>Not at all.</summary>
    None,

    /// <summary>The medium fails (EIO). A failed write stores nothing; after a failed sync it is unknown what is durable.</summary>
    Error,

    /// <summary>The disk is full (ENOSPC), after <see cref="DeviceFault.Argument"/> bytes of a write.</summary>
    NoSpace,

    /// <summary>The disk is read-only (EROFS).</summary>
    ReadOnly,

    /// <summary>A write stops with an error (EIO) after <see cref="DeviceFault.Argument"/> bytes.</summary>
    ShortWrite,

    /// <summary>Bit number <see cref="DeviceFault.Argument"/> of what is read or written is flipped, silently.</summary>
    BitFlip,

    /// <summary>It takes <see cref="DeviceFault.Argument"/> milliseconds and succeeds.</summary>
    Slow,
}

/// <summary>One fault.</summary>
/// <param name="Kind">What goes wrong.</param>
/// <param name="Argument">Byte count, bit number or milliseconds, depending on the kind.</param>
public readonly record struct DeviceFault(DeviceFaultKind Kind, long Argument = 0);

/// <summary>The kinds of operation on a device.</summary>
public enum DeviceOperationKind
{
    /// <summary>A file is read.</summary>
    Read,

    /// <summary>A file is written.</summary>
    Write,

    /// <summary>A file is synced.</summary>
    Sync,

    /// <summary>A file is cut.</summary>
    Truncate,

    /// <summary>A file is created.</summary>
    Create,

    /// <summary>A file that exists is opened.</summary>
    Open,

    /// <summary>A file is removed.</summary>
    Delete,

    /// <summary>A file gets another name.</summary>
    Rename,

    /// <summary>The folder is synced.</summary>
    SyncNames,

    /// <summary>The device's lock is taken.</summary>
    Lock,

    /// <summary>A range of a file is given back. A device on which that goes wrong cannot do it.</summary>
    Punch,
}

/// <summary>One operation on a device, before it happens.</summary>
/// <param name="Kind">What is about to be done.</param>
/// <param name="File">To which file; empty for the folder.</param>
/// <param name="Offset">From which byte of it.</param>
/// <param name="Length">How many bytes.</param>
public readonly record struct DeviceOperation(DeviceOperationKind Kind, string File, long Offset = 0, long Length = 0);

/// <summary>Faults drawn from a seed at given rates; what <see cref="FaultyDevice"/> asks. The same seed draws the same sequence.</summary>
/// <param name="seed">Where the sequence begins.</param>
public sealed class DeviceFaultRates(int seed)
{
    private readonly Lock _gate = new();
    private readonly Random _random = new(seed);

    /// <summary>Share of writes that stop in the middle, 0 to 1.</summary>
    public double ShortWrite { get; set; }

    /// <summary>Share of writes that find the disk full, 0 to 1.</summary>
    public double NoSpace { get; set; }

    /// <summary>Share of syncs that fail, 0 to 1.</summary>
    public double SyncError { get; set; }

    /// <summary>Share of reads that fail, 0 to 1.</summary>
    public double ReadError { get; set; }

    /// <summary>Share of reads that come with a wrong bit, 0 to 1.</summary>
    public double ReadBitFlip { get; set; }

    /// <summary>Share of reads, writes and syncs that take <see cref="SlowMilliseconds"/>, 0 to 1.</summary>
    public double Slow { get; set; }

    /// <summary>How long a slow operation takes.</summary>
    public int SlowMilliseconds { get; set; } = 5000;

    /// <summary>Whether every change is refused, as on a read-only disk.</summary>
    public bool ReadOnly { get; set; }

    /// <summary>The fault that is due for this operation.</summary>
    public DeviceFault Next(DeviceOperation operation)
    {
        if (ReadOnly && operation.Kind is not (DeviceOperationKind.Read or DeviceOperationKind.Open))
            return new(DeviceFaultKind.ReadOnly);
        lock (_gate)
        {
            double draw = _random.NextDouble();
            long argument = operation.Length > 0 ? _random.NextInt64(operation.Length * 8) : 0;
            return operation.Kind switch
            {
                DeviceOperationKind.Write => Pick(draw, (ShortWrite, new(DeviceFaultKind.ShortWrite, argument / 8)),
                    (NoSpace, new(DeviceFaultKind.NoSpace, argument / 8)), SlowRate),
                DeviceOperationKind.Sync => Pick(draw, (SyncError, new(DeviceFaultKind.Error)), SlowRate),
                DeviceOperationKind.Read => Pick(draw, (ReadError, new(DeviceFaultKind.Error)),
                    (ReadBitFlip, new(DeviceFaultKind.BitFlip, argument)), SlowRate),
                _ => default,
            };
        }
    }

    private (double Rate, DeviceFault Fault) SlowRate => (Slow, new(DeviceFaultKind.Slow, SlowMilliseconds));

    private static DeviceFault Pick(double draw, params ReadOnlySpan<(double Rate, DeviceFault Fault)> faults)
    {
        foreach ((double rate, DeviceFault fault) in faults)
        {
            if (draw < rate)
                return fault;
            draw -= rate;
        }
        return default;
    }
}
