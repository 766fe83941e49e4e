using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Storage;
using Walrus.Storage.Devices;

namespace Walrus.Runtime.Consensus.Voters;

/// <summary>
/// Stores a node's signing record on disk (consensus 7). Two files are overwritten alternately, so a write needs one sync, and a torn write
/// leaves the previous record intact. Messages covered by a torn write have not been sent yet. The synced record is then copied over the
/// older one, so that later damage to one file cannot restore an outdated record.
/// </summary>
internal sealed class SigningRecordFile(IStorageDevice device, string node)
{
    // The header holds the hash of the remaining bytes, the format version, the write's sequence number and the record's length.
    private const int HashLength = 32, HeaderLength = HashLength + 1 + 8 + 4;
    private const byte Version = 1;

    private readonly BcsWriter _writer = new();
    private readonly bool[] _exists = new bool[2];
    private ulong _writes;

    /// <summary>The record that was synced last; null if there is none.</summary>
    public SigningRecord? Synced { get; private set; }

    /// <exception cref="StorageFormatException">The record was written by a later release.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        for (int slot = 0; slot < 2; slot++)
        {
            _exists[slot] = device.List().Contains(NameOf(slot));
            if (!_exists[slot])
                continue;
            using IStorageFile file = device.Open(NameOf(slot), FileAccess.Read);
            byte[] bytes = new byte[file.Length];
            Take(bytes.AsSpan(0, await file.ReadAsync(0, bytes, cancellationToken)), slot);
        }
    }

    public async Task SaveAsync(SigningRecord record)
    {
        _writer.Clear();
        MessageFormat.WriteRecord(_writer, record);
        int slot = (int)((_writes + 1) % 2);
        byte[] frame = Frame(_writes + 1, _writer.Written.Span);
        using (IStorageFile file = Open(slot))
        {
            await file.WriteAsync(0, [frame]);
            await file.SyncAsync();
        }

        Synced = record;
        _writes++;
        using IStorageFile copy = Open(1 - slot);
        await copy.WriteAsync(0, [frame]);
    }

    private IStorageFile Open(int slot)
    {
        if (!_exists[slot])
        {
            if (!device.List().Contains(NameOf(slot)))
                device.Create(NameOf(slot)).Dispose();
            device.SyncNames();
            _exists[slot] = true;
        }

        return device.Open(NameOf(slot), FileAccess.ReadWrite);
    }

    private static byte[] Frame(ulong number, ReadOnlySpan<byte> record)
    {
        byte[] bytes = new byte[HeaderLength + record.Length];
        bytes[HashLength] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(HashLength + 1), number);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(HashLength + 9), record.Length);
        record.CopyTo(bytes.AsSpan(HeaderLength));
        SHA256.HashData(bytes.AsSpan(HashLength), bytes);
        return bytes;
    }

    private void Take(ReadOnlySpan<byte> file, int slot)
    {
        if (file.Length < HeaderLength)
            return;
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(file[(HashLength + 9)..]);
        if (length > file.Length - HeaderLength || !file.StartsWith(SHA256.HashData(file[HashLength..(HeaderLength + (int)length)])))
            return;
        if (file[HashLength] != Version)
            throw new StorageFormatException(
                $"{device.Location}: {NameOf(slot)} has version {file[HashLength]}; this release reads {Version}.");
        ulong number = BinaryPrimitives.ReadUInt64LittleEndian(file[(HashLength + 1)..]);
        BcsReader reader = new(file.Slice(HeaderLength, (int)length));
        if (number > _writes)
            (_writes, Synced) = (number, MessageFormat.ReadRecord(ref reader));
    }

    private string NameOf(int slot) => $"{node}.record-{slot}";
}
