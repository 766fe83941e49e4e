using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;

namespace Walrus.Core.Recovery;

/// <summary>
/// A decoding symbol that includes the axis of the sliver to recover. It corresponds to <c>EitherDecodingSymbol</c> in Walrus.
/// </summary>
/// <param name="Axis">The axis of the sliver to recover.</param>
/// <param name="Symbol">The symbol.</param>
internal sealed record TaggedDecodingSymbol(Axis Axis, DecodingSymbol Symbol) : IBcs<TaggedDecodingSymbol>
{
    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        AxisFormat.Write(writer, Axis);
        Symbol.Write(writer);
    }

    /// <inheritdoc/>
    public static TaggedDecodingSymbol Read(ref BcsReader reader) => new(AxisFormat.Read(ref reader), DecodingSymbol.Read(ref reader));
}
