using Walrus.Storage.Devices;

namespace Walrus.Storage.Checkpoints;

/// <summary>Writes the newest record alternately to two files, so that a torn write loses at most that record. Not thread-safe.</summary>
/// <param name="device">The device that holds the files.</param>
/// <param name="name">The prefix of the file names.</param>
internal sealed class EvidenceSlots(IStorageDevice device, string name)
{
    private readonly string[] _names = [$"{name}-0", $"{name}-1"];
    private Place? _newest;
    private bool _looked;

    private readonly record struct Place(ulong Number, int Slot);

    /// <summary>Returns the intact record with the highest number, or null if there is none.</summary>
    /// <exception cref="StorageFormatException">A file has an unsupported format version.</exception>
    public async ValueTask<(ulong Number, byte[] Bytes)?> FindNewestAsync(CancellationToken cancellationToken)
    {
        (ulong Number, byte[] Bytes)? newest = null;
        for (int slot = 0; slot < _names.Length; slot++)
        {
            if (await EvidenceFile.ReadAsync(device, _names[slot], cancellationToken) is not { } found || found.Number < newest?.Number)
                continue;
            newest = found;
            _newest = new Place(found.Number, slot);
        }

        _looked = true;
        return newest;
    }

    /// <summary>Stores a record, unless one with the same or a higher number is already stored.</summary>
    public async ValueTask PutAsync(ulong number, ReadOnlyMemory<byte> bytes, bool durable = false)
    {
        if (!_looked)
            await FindNewestAsync(CancellationToken.None);
        if (_newest?.Number >= number)
            return;
        int slot = _newest is { } before ? 1 - before.Slot : 0;
        await EvidenceFile.WriteAsync(device, _names[slot], number, bytes, durable || _newest is null);
        _newest = new Place(number, slot);
    }

    /// <summary>Removes both files.</summary>
    public void Clear()
    {
        foreach (string slot in _names)
            device.Delete(slot);
        (_newest, _looked) = (null, true);
    }
}
