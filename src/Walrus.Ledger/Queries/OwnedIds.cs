using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>An index of object ids by owner. Each owner's ids are in ascending order.</summary>
internal sealed class OwnedIds(StoreSession? session, Section section)
{
    private static readonly KeyFormat<(Address, ObjectId)> Keys = KeyFormats.Address.Then(KeyFormats.ObjectId);

    private readonly SortedKeys<(Address Owner, ObjectId Id)> _ids = new(session, section, Keys);

    public IEnumerable<ObjectId> Of(Address owner, ObjectId? after = null) => _ids
        .Between((owner, after ?? default), (owner, KeyFormats.ObjectId.Last))
        .Select(static entry => entry.Id)
        .SkipWhile(id => id == after);

    /// <summary>Updates the index after an object is created, removed or transferred.</summary>
    public void Follow(LedgerObject? before, LedgerObject? after)
    {
        if (before?.Owner != after?.Owner)
            Replace(KeyOf(before), KeyOf(after));
    }

    public void Replace((Address, ObjectId)? before, (Address, ObjectId)? after) => _ids.Replace(before, after);

    private static (Address, ObjectId)? KeyOf(LedgerObject? item) => item?.Owner is { } owner ? (owner, item.Id) : null;
}
