using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>Notices when a node's disks are no longer those that its cursors speak for, at a start or while it runs.</summary>
internal sealed class KnownStores(ISliverStore store)
{
    private volatile StoreMark[]? _marks;

    /// <summary>Whether something may be lost, or a disk has joined.</summary>
    public bool HasChanged => Compare() != StoreContinuity.Unbroken || store.ListParts().Count != _marks!.Length;

    /// <summary>Takes the marks of an earlier run. A store that is not on a disk cannot prove that it is still the same.</summary>
    public void Resume(StoreMark[]? saved) => _marks = store.ListParts().All(static part => part is IDiskStore) ? saved : null;

    /// <summary>Accepts the disks as they are now, and returns the worst that has happened to one.</summary>
    public StoreContinuity Accept()
    {
        StoreMark[] present = TakeMarks();
        StoreContinuity found = Compare();
        _marks = present;
        return found;
    }

    /// <summary>The marks to save after a flush. They stay as they were while a change has not been accepted.</summary>
    /// <param name="before">The marks from before the cursors were read, which know nothing of a later loss.</param>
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
        // The disk may have been emptied first. If it took data with it, the id of the whole store has changed too.
        null => StoreContinuity.Doubtful,
        IDiskStore disk => disk.CompareWith(mark),
        _ => StoreContinuity.Unbroken,
    };
}
