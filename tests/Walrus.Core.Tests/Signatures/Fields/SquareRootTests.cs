using CsCheck;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures.Fields;

public sealed class SquareRootTests
{
    // The constant Z that the map to the curve uses.
    private static readonly Fp2 Z = -new Fp2(Fp.FromInteger(2), Fp.One);

    // Generates Fp2 elements. Some are purely real or purely imaginary, because the formulas treat those values as special cases.
    private static readonly Gen<Fp2> Any = Gen.Frequency(
        (4, Numbers.Fp2),
        (1, Numbers.Fp.Select(a => new Fp2(a, Fp.Zero))),
        (1, Numbers.Fp.Select(a => new Fp2(Fp.Zero, a))));

    [Fact]
    public void A_square_root_in_Fp_is_found_only_for_squares() => Numbers.Fp.ForAll(a =>
    {
        Assert.True(SquareRoot.TryOf(a.Square(), out Fp root));
        Assert.True(root == a || root == -a);
        Assert.Equal(a.IsZero, SquareRoot.TryOf(-a.Square(), out _));
    });

    [Fact]
    public void A_square_root_in_Fp2_is_found_only_for_squares() => Any.ForAll(a =>
    {
        Assert.True(SquareRoot.TryOf(a.Square(), out Fp2 root));
        Assert.True(root == a || root == -a);
        Assert.Equal(a.IsZero, SquareRoot.TryOf(a.Square() * Z, out _));
    });

    [Fact]
    public void OfQuotient_returns_a_root_of_the_quotient_or_of_Z_times_it() => Gen.Select(Any, Any.Where(b => !b.IsZero)).ForAll((a, b) =>
    {
        bool isSquare = SquareRoot.OfQuotient(a, b, out Fp2 root);
        Assert.Equal(isSquare ? a : a * Z, root.Square() * b);
        Assert.Equal(SquareRoot.TryOf(a * b.Invert(), out _), isSquare);
    });
}
