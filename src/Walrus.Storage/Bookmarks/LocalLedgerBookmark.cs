using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Bookmarks;

/// <summary>A bookmark in the folder of a sliver store. The bytes are described in <c>docs/spec/storage-format.md</c>.</summary>
/// <param name="folder">The store's folder. It is not created before the first write.</param>
internal sealed class LocalLedgerBookmark(string folder) : ILedgerBookmark
{
    private EvidenceSlots? _slots;
    private ulong? _next;

    /// <summary>The prefix of the names of the bookmark's two files.</summary>
    public string FileName { get; init; } = "ledger";

    /// <summary>Whether every write waits until it is on the disk.</summary>
    public bool IsSynced { get; init; }

    internal Func<string, IStorageDevice> OpenDevice { get; init; } = static path => new LocalDevice(path);

    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (!Directory.Exists(folder) || await Slots().FindNewestAsync(cancellationToken) is not { } newest)
            return null;
        return newest.Bytes;
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default)
    {
        ulong number = _next ?? (await Slots().FindNewestAsync(cancellationToken) is { } newest ? newest.Number + 1 : 0);
        await Slots().PutAsync(number, place, IsSynced);
        _next = number + 1;
    }

    private EvidenceSlots Slots() => _slots ??= new EvidenceSlots(OpenDevice(folder), FileName);
}
