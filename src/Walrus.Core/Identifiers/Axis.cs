namespace Walrus.Core.Identifiers;

/// <summary>The two axes of the message matrix. The numeric values are the BCS variant indices.</summary>
public enum Axis : byte
{
    /// <summary>The rows of the matrix. A primary sliver holds k2 symbols.</summary>
    Primary = 0,

    /// <summary>The columns of the matrix. A secondary sliver holds k1 symbols.</summary>
    Secondary = 1,
}

/// <summary>Operations on <see cref="Axis"/>.</summary>
internal static class AxisExtensions
{
    /// <summary>Returns the other axis.</summary>
    public static Axis Orthogonal(this Axis axis) => axis == Axis.Primary ? Axis.Secondary : Axis.Primary;
}
