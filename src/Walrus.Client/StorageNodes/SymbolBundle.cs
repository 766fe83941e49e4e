using System.Buffers.Binary;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Asks for the same symbols of several slivers of one blob, without proofs. The answer has an entry for each sliver that the node holds:
/// its pair in two bytes, little-endian, then the symbols.
/// </summary>
/// <param name="Blob">The blob.</param>
/// <param name="Axis">The axis of the slivers.</param>
/// <param name="Pairs">The slivers, each once.</param>
/// <param name="Symbols">The positions within each sliver, ascending.</param>
internal sealed record SymbolBundle(BlobId Blob, Axis Axis, IReadOnlyList<SliverPairIndex> Pairs, IReadOnlyList<SliverIndex> Symbols)
{
    /// <summary>Bytes before the symbols of an entry.</summary>
    public const int HeaderLength = sizeof(ushort);

    public string Path =>
        $"v1/blobs/{Blob}/slivers/symbols?type={Axis.WireName()}&pairs={string.Join(',', Pairs)}&symbols={string.Join(',', Symbols)}";

    public int EntryLength(int symbolSize) => HeaderLength + Symbols.Count * symbolSize;

    public static void WriteHeader(SliverPairIndex pair, Span<byte> entry) => BinaryPrimitives.WriteUInt16LittleEndian(entry, pair.Value);

    /// <summary>The entries of an answer, as slivers that have only the symbols asked for. Their data stay where they are.</summary>
    /// <exception cref="BcsException">The answer is cut off, or has an entry that was not asked for.</exception>
    public List<Sliver> Parse(ReadOnlyMemory<byte> answer, RedStuffParameters parameters, int symbolSize)
    {
        HashSet<SliverPairIndex> asked = [.. Pairs];
        List<Sliver> slivers = new(Pairs.Count);
        for (int length = EntryLength(symbolSize); !answer.IsEmpty; answer = answer[length..])
        {
            if (answer.Length < length)
                throw new BcsException("The last entry is cut off.");
            SliverPairIndex pair = new(BinaryPrimitives.ReadUInt16LittleEndian(answer.Span));
            if (!asked.Remove(pair))
                throw new BcsException($"Pair {pair} was not asked for.");
            slivers.Add(new Sliver(Axis, parameters.SliverOf(pair, Axis), symbolSize, answer[HeaderLength..length]));
        }

        return slivers;
    }
}
