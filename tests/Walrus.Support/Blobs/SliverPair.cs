using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;

namespace Walrus.Support.Blobs;

/// <summary>The two slivers of a blob that one shard holds: primary sliver p and secondary sliver n - 1 - p.</summary>
internal sealed class SliverPair : IBcs<SliverPair>
{
    /// <summary>Creates a pair from its two slivers.</summary>
    /// <exception cref="ArgumentException">The first sliver is not primary, or the second is not secondary.</exception>
    public SliverPair(Sliver primary, Sliver secondary)
    {
        if (primary.Axis != Axis.Primary || secondary.Axis != Axis.Secondary)
            throw new ArgumentException("A pair is a primary and a secondary sliver.");
        Primary = primary;
        Secondary = secondary;
    }

    /// <summary>The primary sliver, which is a row of the matrix.</summary>
    public Sliver Primary { get; }

    /// <summary>The secondary sliver, which is a column of the matrix.</summary>
    public Sliver Secondary { get; }

    /// <summary>The sliver on <paramref name="axis"/>.</summary>
    public Sliver this[Axis axis] => axis == Axis.Primary ? Primary : Secondary;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        Primary.Write(writer);
        Secondary.Write(writer);
    }

    /// <inheritdoc/>
    public static SliverPair Read(ref BcsReader reader)
    {
        Sliver primary = Sliver.Read(ref reader, Axis.Primary);
        return new SliverPair(primary, Sliver.Read(ref reader, Axis.Secondary));
    }
}
