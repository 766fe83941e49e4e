using Walrus.Storage.Devices;

namespace Walrus.Support.Stores;

/// <summary>A device that injects faults. Before every operation, a callback decides whether and how the operation fails.</summary>
/// <param name="inner">The device that does the work.</param>
/// <param name="next">Returns the fault to inject into an operation. It may be called from several threads.</param>
/// <param name="time">The clock for <see cref="DeviceFaultKind.Slow"/>, or null for the system clock.</param>
internal sealed class FaultyDevice(IStorageDevice inner, Func<DeviceOperation, DeviceFault> next, TimeProvider? time = null)
    : IStorageDevice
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

    /// <summary>Throws the error that the operating system would report for the fault. Silent faults do not throw.</summary>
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

/// <summary>The kinds of fault that can be injected into an operation.</summary>
internal enum DeviceFaultKind
{
    /// <summary>The operation succeeds.</summary>
    None,

    /// <summary>An I/O error (EIO). A failed write stores nothing. After a failed sync, it is unknown which data is durable.</summary>
    Error,

    /// <summary>The disk is full (ENOSPC), after <see cref="DeviceFault.Argument"/> bytes of a write.</summary>
    NoSpace,

    /// <summary>The disk is read-only (EROFS).</summary>
    ReadOnly,

    /// <summary>A write stops with an error (EIO) after <see cref="DeviceFault.Argument"/> bytes.</summary>
    ShortWrite,

    /// <summary>Bit number <see cref="DeviceFault.Argument"/> of the data that is read or written is silently flipped.</summary>
    BitFlip,

    /// <summary>The operation succeeds after <see cref="DeviceFault.Argument"/> milliseconds.</summary>
    Slow,
}

/// <summary>A fault to inject.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Argument">Byte count, bit number or milliseconds, depending on the kind.</param>
internal readonly record struct DeviceFault(DeviceFaultKind Kind, long Argument = 0);

/// <summary>The kinds of operation on a device.</summary>
internal enum DeviceOperationKind
{
    /// <summary>A file is read.</summary>
    Read,

    /// <summary>A file is written.</summary>
    Write,

    /// <summary>A file is synced.</summary>
    Sync,

    /// <summary>A file is truncated.</summary>
    Truncate,

    /// <summary>A file is created.</summary>
    Create,

    /// <summary>An existing file is opened.</summary>
    Open,

    /// <summary>A file is removed.</summary>
    Delete,

    /// <summary>A file is renamed.</summary>
    Rename,

    /// <summary>The folder is synced.</summary>
    SyncNames,

    /// <summary>The device's lock is taken.</summary>
    Lock,

    /// <summary>A hole is punched in a file. Any fault makes the device report that it does not support this.</summary>
    Punch,
}

/// <summary>Describes an operation that a device is about to perform.</summary>
/// <param name="Kind">The kind of operation.</param>
/// <param name="File">The name of the file, or an empty string for the folder.</param>
/// <param name="Offset">The offset in the file, in bytes.</param>
/// <param name="Length">The number of bytes.</param>
internal readonly record struct DeviceOperation(DeviceOperationKind Kind, string File, long Offset = 0, long Length = 0);

/// <summary>
/// Generates random faults for a <see cref="FaultyDevice"/> at the given rates. The same seed produces the same sequence.
/// </summary>
/// <param name="seed">The seed of the random number generator.</param>
internal sealed class DeviceFaultRates(int seed)
{
    private readonly Lock _gate = new();
    private readonly Random _random = new(seed);

    /// <summary>The fraction of writes that stop partway, from 0 to 1.</summary>
    public double ShortWrite { get; set; }

    /// <summary>The fraction of writes that fail because the disk is full, from 0 to 1.</summary>
    public double NoSpace { get; set; }

    /// <summary>The fraction of syncs that fail, from 0 to 1.</summary>
    public double SyncError { get; set; }

    /// <summary>The fraction of reads that fail, from 0 to 1.</summary>
    public double ReadError { get; set; }

    /// <summary>The fraction of reads that return a flipped bit, from 0 to 1.</summary>
    public double ReadBitFlip { get; set; }

    /// <summary>The fraction of reads, writes and syncs that take <see cref="SlowMilliseconds"/>, from 0 to 1.</summary>
    public double Slow { get; set; }

    /// <summary>How long a slow operation takes.</summary>
    public int SlowMilliseconds { get; set; } = 5000;

    /// <summary>Whether every change is refused, as on a read-only disk.</summary>
    public bool ReadOnly { get; set; }

    /// <summary>Returns the fault to inject into the operation.</summary>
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
