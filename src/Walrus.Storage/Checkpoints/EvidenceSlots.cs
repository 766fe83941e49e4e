using Walrus.Storage.Devices;

namespace Walrus.Storage.Checkpoints;

/// <summary>
/// Two files that take the newest piece of evidence in turn, so that a torn write costs the newer one at most. One caller at a time.
/// </summary>
/// <param name="device">Where the files are.</param>
/// <param name="name">What their names begin with.</param>
internal sealed class EvidenceSlots(IStorageDevice device, string name)
{
    private readonly string[] _names = [$"{name}-0", $"{name}-1"];
    private Place? _newest;
    private bool _looked;

    private readonly record struct Place(ulong Number, int Slot);

    /// <summary>The piece with the greatest number; null if there is none that is whole.</summary>
    /// <exception cref="StorageFormatException">Another version wrote it.</exception>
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

    /// <summary>Keeps a piece of evidence, unless one with a number as great is there.</summary>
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
