using System.Buffers.Binary;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// A request for the same symbols of several slivers of one blob, without proofs. The response has an entry for each sliver that the node
/// holds: the pair index as two little-endian bytes, followed by the symbols.
/// </summary>
/// <param name="Axis">The axis of the slivers.</param>
/// <param name="Pairs">The pair indices of the slivers, without duplicates.</param>
/// <param name="Symbols">The symbol positions within each sliver, in ascending order.</param>
internal sealed record SymbolBundle(BlobId Blob, Axis Axis, IReadOnlyList<SliverPairIndex> Pairs, IReadOnlyList<SliverIndex> Symbols)
{
    /// <summary>The size of an entry's header in bytes.</summary>
    public const int HeaderLength = sizeof(ushort);

    /// <summary>The symbol size of a column blob, which saves the node from reading the metadata. It is null for an RS2 blob.</summary>
    public int? SymbolSize { get; init; }

    public string Path =>
        $"v1/blobs/{Blob}/slivers/symbols?type={Axis.WireName()}&pairs={string.Join(',', Pairs)}&symbols={string.Join(',', Symbols)}"
        + (SymbolSize is { } size ? $"&symbol_size={size}" : "");

    public int EntryLength(int symbolSize) => HeaderLength + Symbols.Count * symbolSize;

    public static void WriteHeader(SliverPairIndex pair, Span<byte> entry) => BinaryPrimitives.WriteUInt16LittleEndian(entry, pair.Value);

    /// <summary>Parses a response, without copying, into slivers that contain only the requested symbols.</summary>
    /// <exception cref="BcsException">The response is truncated, or has an entry that was not requested.</exception>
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
