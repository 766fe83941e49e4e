using System.Buffers.Binary;
using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Runtime.Operations.History;

/// <summary>The block that ended an epoch, and the figures of that moment, which the ledger's events do not contain.</summary>
internal sealed record EpochMark(ulong Height, ulong StoredBytes, int MovedShards);

/// <summary>
/// Keeps a mark for each epoch, at a place in the file that follows from the epoch's number. The file is not synced, because an epoch
/// without a mark can still be found in the ledger.
/// </summary>
internal sealed class EpochIndex(HistoryFolder folder)
{
    private const int MarkBytes = 24;
    private const uint MarksInMemory = 1000;

    private readonly ConcurrentDictionary<uint, EpochMark> _recent = new();

    public EpochMark? Find(uint epoch)
    {
        if (_recent.TryGetValue(epoch, out EpochMark? recent) || !File.Exists(folder.EpochFile))
            return recent;
        Span<byte> bytes = stackalloc byte[MarkBytes];
        using SafeFileHandle file = File.OpenHandle(folder.EpochFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (RandomAccess.Read(file, bytes, (long)epoch * MarkBytes) < MarkBytes || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != epoch)
            return null;
        return new EpochMark(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]));
    }

    /// <summary>Adds a mark. It stays in memory for a while, even if the file cannot be written.</summary>
    public void Add(uint epoch, EpochMark mark)
    {
        _recent[epoch] = mark;
        _recent.TryRemove(unchecked(epoch - MarksInMemory), out _);
        if (folder.EpochFile is not { } path)
            return;
        Span<byte> bytes = stackalloc byte[MarkBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, epoch);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[4..], mark.MovedShards);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], mark.Height);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], mark.StoredBytes);
        using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, bytes, (long)epoch * MarkBytes);
    }
}
