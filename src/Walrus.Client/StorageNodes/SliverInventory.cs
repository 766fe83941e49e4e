using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Records which of a blob's slivers are stored on a node. Each sliver pair has one byte, in which bit 0 stands for the primary sliver and
/// bit 1 for the secondary sliver.
/// </summary>
internal sealed class SliverInventory(byte[] bytes)
{
    public SliverInventory(int shards) : this(new byte[shards]) { }

    public ReadOnlyMemory<byte> Bytes => bytes;

    public void Add(SliverPairIndex pair, Axis axis) => bytes[pair.Value] |= BitOf(axis);

    public bool Contains(SliverPairIndex pair, Axis axis) => pair.Value < bytes.Length && (bytes[pair.Value] & BitOf(axis)) != 0;

    private static byte BitOf(Axis axis) => axis == Axis.Primary ? (byte)1 : (byte)2;
}
