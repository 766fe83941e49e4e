using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Implements the additive Fourier transforms (data plane 4.5) and the other operations on whole positions. There is one implementation
/// (tier) per instruction set, and all produce the same results. The fastest supported tier is selected at startup.
/// </summary>
internal abstract unsafe class TransformEngine
{
    /// <summary>The implementations that this processor supports, from slowest to fastest.</summary>
    public static readonly IReadOnlyList<TransformEngine> Available = FindAvailable();

    /// <summary>The fastest implementation, which is the last entry of <see cref="Available"/>.</summary>
    public static readonly TransformEngine Best = Available[^1];

    /// <summary>The display name of the implementation.</summary>
    public abstract string Name { get; }

    /// <summary>The size in bytes of one multiplier's table.</summary>
    public abstract int TableSize { get; }

    /// <summary>
    /// Writes the table that <see cref="Scale"/> and <see cref="AddScaled"/> use to multiply by <paramref name="factor"/>.
    /// </summary>
    public abstract void WriteTable(ushort factor, byte* table);

    /// <summary>
    /// Evaluates a polynomial at consecutive points, starting at <paramref name="delta"/>. Its coefficients are the first
    /// <paramref name="size"/> positions of <paramref name="source"/>, which may be the same as the target. The result is defined only from
    /// position <paramref name="first"/> up to but not including <paramref name="end"/>.
    /// </summary>
    public abstract void Evaluate(byte* source, byte* target, PlaneLayout layout, int size, int first, int end, int delta);

    /// <summary>
    /// Applies the inverse transform in place. Positions before <paramref name="first"/>, and at or after <paramref name="end"/>, must be
    /// zero.
    /// </summary>
    public abstract void Interpolate(byte* planes, PlaneLayout layout, int size, int first, int end, int delta);

    /// <summary>
    /// Adds the result of <see cref="Interpolate"/> on <paramref name="size"/> positions to <paramref name="sum"/>. Positions at or after
    /// <paramref name="end"/> are treated as zero and need not be initialized. The contents of the planes are undefined afterwards.
    /// </summary>
    public abstract void AddInterpolated(byte* planes, byte* sum, PlaneLayout layout, int size, int end, int delta);

    /// <summary>
    /// Multiplies <paramref name="count"/> positions by the factor of <paramref name="table"/>. The source and target may be the same.
    /// </summary>
    public abstract void Scale(byte* source, byte* target, PlaneLayout layout, int count, byte* table);

    /// <summary>
    /// Multiplies <paramref name="count"/> source positions by the factor of <paramref name="table"/>, and adds them to the target.
    /// </summary>
    public abstract void AddScaled(byte* source, byte* target, PlaneLayout layout, int count, byte* table);

    /// <summary>Adds <paramref name="count"/> source positions to the target.</summary>
    public abstract void Add(byte* source, byte* target, PlaneLayout layout, int count);

    private static List<TransformEngine> FindAvailable()
    {
        List<TransformEngine> tiers = [new LaneTransformEngine<byte, ScalarLane, ScalarLane>()];
        if (Vector128.IsHardwareAccelerated)
            tiers.Add(new LaneTransformEngine<Vector128<byte>, Shuffle128Lane, SubfieldLane<Vector128<byte>, Shuffle128Lane>>());
        if (Avx2.IsSupported)
            tiers.Add(new LaneTransformEngine<Vector256<byte>, Shuffle256Lane, SubfieldLane<Vector256<byte>, Shuffle256Lane>>());
        // Every real processor with GFNI also has AVX2. It is checked anyway, because without AVX2 each 256-bit vector would be emulated
        // with two halves.
        if (Gfni.V256.IsSupported && Avx2.IsSupported)
            tiers.Add(new LaneTransformEngine<Vector256<byte>, Affine256Lane, Affine256Lane>());
        if (Gfni.V512.IsSupported && Avx512F.IsSupported)
            tiers.Add(new LaneTransformEngine<Vector512<byte>, Affine512Lane, Affine512Lane>());
        return tiers;
    }
}
