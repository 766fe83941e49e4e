using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Benchmarks.Network;

/// <summary>Simulates an encoded blob for disk benchmarks. The slivers have the correct count and lengths, but random content.</summary>
internal sealed class ExpandedBlob(int nodes, int shards, int size)
{
    private readonly byte[] _primary = Random(new RedStuffParameters(shards).SliverLength(Axis.Primary, size));
    private readonly byte[] _secondary = Random(new RedStuffParameters(shards).SliverLength(Axis.Secondary, size));

    /// <summary>The number of nodes over which the slivers are distributed.</summary>
    public int Nodes => nodes;

    /// <summary>The total size of all slivers in bytes.</summary>
    public long Length => (long)shards * (_primary.Length + _secondary.Length);

    /// <summary>Returns the slivers that are assigned to one node.</summary>
    public IEnumerable<(int Shard, Axis Axis, byte[] Bytes)> SliversOf(int node)
    {
        for (int shard = node; shard < shards; shard += nodes)
        {
            yield return (shard, Axis.Primary, _primary);
            yield return (shard, Axis.Secondary, _secondary);
        }
    }

    private static byte[] Random(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }
}
