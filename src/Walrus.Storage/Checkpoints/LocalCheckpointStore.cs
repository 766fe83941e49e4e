using System.Globalization;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Checkpoints;

/// <summary>
/// Stores signatures in a folder. Each hand-over has its own file. Checkpoints are written alternately to two files, so that a torn write
/// loses at most the newest one. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class LocalCheckpointStore : ICheckpointStore
{
    private const string HandoverPrefix = "handover-";
    private const string NewestName = "checkpoint";

    private readonly IStorageDevice _device;
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly EvidenceSlots _newest;

    /// <summary>Creates a store in the given folder. The folder is created if it does not exist.</summary>
    public LocalCheckpointStore(string folder) : this(new LocalDevice(folder)) { }

    /// <summary>Creates a store on the given device.</summary>
    public LocalCheckpointStore(IStorageDevice device) => (_device, _newest) = (device, new EvidenceSlots(device, NewestName));

    /// <inheritdoc/>
    public async ValueTask PutHandoverAsync(Epoch epoch, ReadOnlyMemory<byte> handover)
    {
        await _writing.WaitAsync();
        try
        {
            await EvidenceFile.WriteAsync(_device, NameOf(epoch), epoch.Value, handover, durable: true);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<byte[]?> FindHandoverAsync(Epoch epoch, CancellationToken cancellationToken = default) =>
        await EvidenceFile.ReadAsync(_device, NameOf(epoch), cancellationToken) is { } found && found.Number == epoch.Value
            ? found.Bytes
            : null;

    /// <inheritdoc/>
    public IReadOnlyCollection<Epoch> ListHandovers()
    {
        List<Epoch> epochs = [];
        foreach (string name in _device.List())
        {
            if (name.StartsWith(HandoverPrefix, StringComparison.Ordinal)
                && uint.TryParse(name.AsSpan(HandoverPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out uint epoch))
                epochs.Add(new Epoch(epoch));
        }

        return epochs;
    }

    /// <inheritdoc/>
    public async ValueTask PutCheckpointAsync(ulong height, ReadOnlyMemory<byte> checkpoint)
    {
        await _writing.WaitAsync();
        try
        {
            await _newest.PutAsync(height, checkpoint);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<byte[]?> FindNewestAsync(CancellationToken cancellationToken = default)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            return (await _newest.FindNewestAsync(cancellationToken))?.Bytes;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>
    /// Deletes the newest checkpoint and the hand-overs from the given epoch onward, after the ledger has lost their blocks.
    /// </summary>
    public async ValueTask ForgetFromAsync(Epoch epoch)
    {
        await _writing.WaitAsync();
        try
        {
            foreach (Epoch lost in ListHandovers().Where(handover => handover >= epoch))
                _device.Delete(NameOf(lost));
            _newest.Clear();
            _device.SyncNames();
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _writing.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string NameOf(Epoch epoch) => string.Create(CultureInfo.InvariantCulture, $"{HandoverPrefix}{epoch.Value:D10}");
}
