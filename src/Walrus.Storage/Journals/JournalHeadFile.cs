using System.Buffers.Binary;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>
/// The file that records how far the journal is durable. It is written after each append is synced but is not synced itself, so it may lag
/// after a power failure but is never ahead. It distinguishes corruption from a torn tail, and tells readers in other processes how far
/// they may read. Writes alternate between two slots, so a torn write loses only the newer value.
/// </summary>
internal sealed class JournalHeadFile(IStorageDevice device) : IDisposable
{
    public const string FileName = "head";

    private const int SlotLength = 48;
    private const int SlotDistance = 4096;
    private static ReadOnlySpan<byte> Magic => "WALHEAD1"u8;

    private readonly byte[] _slot = new byte[SlotLength];
    private IStorageFile? _file;
    private long _turn;

    /// <summary>Returns the newest recorded durable point, or null if neither slot is valid.</summary>
    public async ValueTask<JournalPoint?> ReadAsync(CancellationToken cancellationToken)
    {
        if (!device.List().Contains(FileName))
            return null;
        using IStorageFile file = device.Open(FileName, FileAccess.Read);
        (long Turn, JournalPoint Point)? first = await ReadSlotAsync(file, 0, cancellationToken);
        (long Turn, JournalPoint Point)? second = await ReadSlotAsync(file, SlotDistance, cancellationToken);
        (long Turn, JournalPoint Point)? newest = first is null || second?.Turn > first.Value.Turn ? second : first;
        _turn = Math.Max(_turn, newest?.Turn ?? 0);
        return newest?.Point;
    }

    /// <summary>Records that everything before this point is durable. Only the writer calls this.</summary>
    public ValueTask WriteAsync(JournalPoint point)
    {
        _file ??= OpenOrCreate();
        _turn++;
        Magic.CopyTo(_slot);
        BinaryPrimitives.WriteInt64LittleEndian(_slot.AsSpan(8), _turn);
        BinaryPrimitives.WriteInt64LittleEndian(_slot.AsSpan(16), point.Position);
        BinaryPrimitives.WriteInt64LittleEndian(_slot.AsSpan(24), point.Segment);
        BinaryPrimitives.WriteInt64LittleEndian(_slot.AsSpan(32), point.Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(_slot.AsSpan(40), point.Chain);
        BinaryPrimitives.WriteUInt32LittleEndian(_slot.AsSpan(44), Checksum.Of(_slot.AsSpan(0, 44)));
        return _file.WriteAsync(_turn % 2 * SlotDistance, [_slot]);
    }

    /// <summary>Syncs the head file itself.</summary>
    public ValueTask SyncAsync() => _file?.SyncAsync() ?? ValueTask.CompletedTask;

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private IStorageFile OpenOrCreate()
    {
        if (device.List().Contains(FileName))
            return device.Open(FileName, FileAccess.ReadWrite);
        IStorageFile file = device.Create(FileName);
        device.SyncNames();
        return file;
    }

    private static async ValueTask<(long Turn, JournalPoint Point)?> ReadSlotAsync(
        IStorageFile file, long offset, CancellationToken cancellationToken)
    {
        byte[] slot = new byte[SlotLength];
        int read = await file.ReadAsync(offset, slot, cancellationToken);
        if (read < SlotLength || !slot.AsSpan().StartsWith(Magic))
            return null;
        if (BinaryPrimitives.ReadUInt32LittleEndian(slot.AsSpan(44)) != Checksum.Of(slot.AsSpan(0, 44)))
            return null;
        var point = new JournalPoint(
            Segment: BinaryPrimitives.ReadInt64LittleEndian(slot.AsSpan(24)),
            Offset: BinaryPrimitives.ReadInt64LittleEndian(slot.AsSpan(32)),
            Position: BinaryPrimitives.ReadInt64LittleEndian(slot.AsSpan(16)),
            Chain: BinaryPrimitives.ReadUInt32LittleEndian(slot.AsSpan(40)));
        return (BinaryPrimitives.ReadInt64LittleEndian(slot.AsSpan(8)), point);
    }
}
