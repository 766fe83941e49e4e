using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>Detects, at startup or at run time, that a node's disks have changed since its cursors were saved.</summary>
internal sealed class KnownStores(ISliverStore store)
{
    private volatile StoreMark[]? _marks;

    /// <summary>Whether data may have been lost, or a disk has been added.</summary>
    public bool HasChanged => Compare() != StoreContinuity.Unbroken || store.ListParts().Count != _marks!.Length;

    /// <summary>
    /// Restores the store markers that an earlier run saved. They are ignored for a store that is not on disk, because its identity cannot
    /// be verified.
    /// </summary>
    public void Resume(StoreMark[]? saved) => _marks = store.ListParts().All(static part => part is IDiskStore) ? saved : null;

    /// <summary>Accepts the current state of the disks, and returns the most severe change to any of them.</summary>
    public StoreContinuity Accept()
    {
        StoreMark[] present = TakeMarks();
        StoreContinuity found = Compare();
        _marks = present;
        return found;
    }

    /// <summary>Returns the store markers to save after a flush. They remain unchanged until a pending change is accepted.</summary>
    /// <param name="before">The markers from before the cursors were read. They do not reflect any later data loss.</param>
    public StoreMark[] Advance(StoreMark[] before)
    {
        StoreMark[] present = TakeMarks();
        if (!HasChanged)
            _marks = Array.ConvertAll(present, WithEarlierLoss);
        return _marks ?? throw new InvalidOperationException("A cursor cannot be saved before the stores are accepted.");

        StoreMark WithEarlierLoss(StoreMark mark) => mark with { LastLoss = Array.Find(before, old => old.Store == mark.Store).LastLoss };
    }

    public StoreMark[] TakeMarks() =>
        [.. store.ListParts().Select(static part => part is IDiskStore disk ? disk.Mark : new StoreMark { Store = part.StoreId })];

    private StoreContinuity Compare() => _marks?.Select(Compare).DefaultIfEmpty().Max() ?? StoreContinuity.Doubtful;

    private StoreContinuity Compare(StoreMark mark) => store.ListParts().FirstOrDefault(part => part.StoreId == mark.Store) switch
    {
        // The disk may have been drained before its removal. If it still held data, the id of the whole store has changed too.
        null => StoreContinuity.Doubtful,
        IDiskStore disk => disk.CompareWith(mark),
        _ => StoreContinuity.Unbroken,
    };
}
