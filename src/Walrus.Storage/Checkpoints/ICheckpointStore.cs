using Walrus.Core.Identifiers;

namespace Walrus.Storage.Checkpoints;

/// <summary>
/// Stores the committee's signatures for one process as opaque bytes. It keeps the hand-over of every epoch, and the newest checkpoint.
/// Lost signatures can be collected again while their signers are available. Thread-safe.
/// </summary>
internal interface ICheckpointStore : IAsyncDisposable
{
    /// <summary>Durably stores the hand-over from an epoch's committee to the next, replacing any existing one.</summary>
    ValueTask PutHandoverAsync(Epoch epoch, ReadOnlyMemory<byte> handover);

    /// <summary>Returns the hand-over of an epoch's committee, or null if it is missing or corrupt.</summary>
    /// <exception cref="StorageFormatException">The hand-over was written in another format version.</exception>
    ValueTask<byte[]?> FindHandoverAsync(Epoch epoch, CancellationToken cancellationToken = default);

    /// <summary>Lists the epochs that have a stored hand-over, in no particular order. The hand-overs are not verified.</summary>
    IReadOnlyCollection<Epoch> ListHandovers();

    /// <summary>Stores the newest checkpoint. A machine crash may lose it, in which case the previous checkpoint remains.</summary>
    ValueTask PutCheckpointAsync(ulong height, ReadOnlyMemory<byte> checkpoint);

    /// <summary>Returns the intact checkpoint with the greatest height, or null if there is none.</summary>
    /// <exception cref="StorageFormatException">The hand-over was written in another format version.</exception>
    ValueTask<byte[]?> FindNewestAsync(CancellationToken cancellationToken = default);
}
