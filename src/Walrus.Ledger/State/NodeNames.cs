using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.State;

/// <summary>Which node has which name. Follows from the nodes, and so is in no hash; kept because scanning them takes long.</summary>
internal sealed class NodeNames(NodeNames? parent = null) : ILayer
{
    private readonly Table<string, Holder> _holders = new(parent?._holders);

    private sealed record Holder(ObjectId Node);

    public ObjectId? Find(string name) => _holders.Find(name)?.Node;

    /// <summary>Follows a node that is new, or whose profile changes.</summary>
    public void Follow(StorageNode? before, StorageNode after)
    {
        if (before is not null)
            _holders.Remove(before.Name);
        _holders.Set(after.Name, new Holder(after.Id));
    }

    public void Commit() => _holders.Commit();

    public void Clear() => _holders.Clear();
}
