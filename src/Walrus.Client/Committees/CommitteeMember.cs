using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Committees;

/// <summary>A storage node in an epoch's committee. This class is immutable.</summary>
internal sealed class CommitteeMember
{
    /// <summary>Creates a member. The URL must be absolute.</summary>
    public CommitteeMember(ObjectId nodeId, string name, Uri url, ReadOnlyMemory<byte> publicKey, IEnumerable<ShardIndex> shards)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(url);
        if (!url.IsAbsoluteUri)
            throw new ArgumentException($"'{url}' is not an absolute URL.", nameof(url));
        NodeId = nodeId;
        Name = name;
        Url = url;
        PublicKey = publicKey.ToArray();
        Shards = [.. shards.Order()];
    }

    /// <summary>The id of the node's object on the ledger.</summary>
    public ObjectId NodeId { get; }

    /// <summary>The name that the operator gave the node.</summary>
    public string Name { get; }

    /// <summary>The base URL of the node's HTTP API.</summary>
    public Uri Url { get; }

    /// <summary>The BLS public key, compressed to 48 bytes.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The key that the node's TLS certificate must contain. Empty if the node has not registered one.</summary>
    public ReadOnlyMemory<byte> NetworkKey { get; init; }

    /// <summary>The node's shards, in ascending order.</summary>
    public ImmutableArray<ShardIndex> Shards { get; }

    /// <summary>The number of shards, which is the node's weight in every quorum.</summary>
    public int Weight => Shards.Length;

    /// <summary>Returns the name and URL.</summary>
    public override string ToString() => $"{Name} ({Url})";
}
