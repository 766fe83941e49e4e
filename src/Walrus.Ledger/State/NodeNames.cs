using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.State;

/// <summary>An index of nodes by name, which avoids a slow scan. It is derived from the nodes and is not hashed.</summary>
internal sealed class NodeNames(NodeNames? parent = null) : ILayer
{
    private readonly Table<string, Holder> _holders = new(parent?._holders);

    private sealed record Holder(ObjectId Node);

    public ObjectId? Find(string name) => _holders.Find(name)?.Node;

    /// <summary>Updates the index after a node is registered or its profile changes.</summary>
    public void Follow(StorageNode? before, StorageNode after)
    {
        if (before is not null)
            _holders.Remove(before.Name);
        _holders.Set(after.Name, new Holder(after.Id));
    }

    public void Commit() => _holders.Commit();

    public void Clear() => _holders.Clear();
}
