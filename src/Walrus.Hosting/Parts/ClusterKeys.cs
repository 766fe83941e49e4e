using System.Collections.Concurrent;
using Walrus.Core.Signatures;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Parts;

/// <summary>Finds the protocol keys of the nodes that share this process's cluster secret. This class is thread-safe.</summary>
/// <param name="keys">A key ring that derives its keys from that secret, and so writes no files.</param>
internal sealed class ClusterKeys(KeyRing keys)
{
    private readonly ConcurrentDictionary<(string Node, BlsPublicKey Key), BlsSecretKey?> _found = new();

    /// <summary>Returns the secret key for a node's public key, or null if the node belongs to another operator.</summary>
    public BlsSecretKey? Find(string node, BlsPublicKey key) =>
        _found.GetOrAdd((node, key), _ => keys.ListRotated(node).Prepend(keys.Protocol(node)).FirstOrDefault(own => own.PublicKey == key));
}
