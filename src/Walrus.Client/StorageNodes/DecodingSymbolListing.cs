using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;

namespace Walrus.Client.StorageNodes;

/// <summary>Serializes the decoding symbols of several slivers as a BCS map, ordered by sliver index.</summary>
internal static class DecodingSymbolListing
{
    /// <summary>Serializes a listing.</summary>
    public static byte[] ToBytes(IReadOnlyDictionary<SliverIndex, IReadOnlyList<TaggedDecodingSymbol>> symbols)
    {
        ArgumentNullException.ThrowIfNull(symbols);
        BcsWriter writer = new();
        writer.Vector([.. symbols.OrderBy(static entry => entry.Key)], static (output, entry) =>
        {
            output.U16(entry.Key.Value);
            output.Vector(entry.Value);
        });
        return writer.ToArray();
    }

    /// <summary>Parses a listing, which must use all the bytes.</summary>
    /// <exception cref="BcsException">The input is truncated or has trailing bytes, or the slivers are out of order.</exception>
    public static IReadOnlyDictionary<SliverIndex, IReadOnlyList<TaggedDecodingSymbol>> FromBytes(ReadOnlySpan<byte> bytes)
    {
        BcsReader reader = new(bytes);
        Dictionary<SliverIndex, IReadOnlyList<TaggedDecodingSymbol>> symbols = [];
        int count = reader.Uleb();
        SliverIndex? last = null;
        for (int i = 0; i < count; i++)
        {
            SliverIndex sliver = new(reader.U16());
            if (last >= sliver)
                throw new BcsException($"Sliver {sliver} does not come after {last}.");
            last = sliver;
            symbols.Add(sliver, reader.Vector<TaggedDecodingSymbol>());
        }

        reader.End();
        return symbols;
    }
}
