using Walrus.Core.Identifiers;
using Walrus.S3.Catalog;

namespace Walrus.S3.Content.Room;

/// <summary>
/// The bytes that this process's requests have added to the catalog since the last snapshot, beyond what the number of its rows suggests.
/// A row can be forty times as large as the average, and thousands fit between two measurements. This class is not thread-safe.
/// </summary>
internal sealed class AddedRows
{
    private ObjectId? _head;
    private long _bytesBeforeAttempt;

    public long Bytes { get; private set; }

    /// <summary>Adds bytes, or takes back bytes that were not written after all if the number is negative.</summary>
    public void Add(long bytes) => Bytes = Math.Max(Bytes + bytes, 0);

    /// <summary>Forgets the bytes that a snapshot has saved. Those that were added while it was being taken still count.</summary>
    public void Observe(SnapshotState state)
    {
        if (state is { Head: not null, HasChanges: false })
            Bytes = 0;
        if (state.Head != _head)
        {
            Add(-_bytesBeforeAttempt);
            (_head, _bytesBeforeAttempt) = (state.Head, 0);
        }

        bool isBeingTaken = state.Token is not null;
        if (!isBeingTaken)
            _bytesBeforeAttempt = Bytes;
    }
}
