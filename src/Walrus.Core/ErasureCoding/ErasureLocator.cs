using System.Numerics;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Evaluates the erasure locator polynomial for one pattern of received symbols (data plane 4.6), over the smallest domain that contains
/// every received symbol. It is computed once per pattern, regardless of the number of code words.
/// </summary>
internal sealed class ErasureLocator
{
    private readonly ushort[] _logarithms;

    /// <summary>Creates the locator from exactly k distinct code indices.</summary>
    public ErasureLocator(CodeShape shape, ReadOnlySpan<int> received)
    {
        // The domain must contain all source symbols, but may exclude recovery symbols that were not received.
        int last = shape.Position(shape.Sources - 1);
        foreach (int index in received)
            last = Math.Max(last, shape.Position(index));
        DomainSize = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(last + 1, shape.ChunkSize));
        _logarithms = SumLogarithms(MarkErased(shape, received));
    }

    /// <summary>The number of positions in the transform, which is a power of two.</summary>
    public int DomainSize { get; }

    /// <summary>
    /// Returns the factor by which the received symbol at <paramref name="position"/> is multiplied before the transform.
    /// </summary>
    public ushort FactorBefore(int position) => CantorField.Exp[_logarithms[position]];

    /// <summary>Returns the factor by which the erased symbol at <paramref name="position"/> is multiplied after the transform.</summary>
    public ushort FactorAfter(int position) => CantorField.Exp[CantorField.Order - _logarithms[position]];

    private long[] MarkErased(CodeShape shape, ReadOnlySpan<int> received)
    {
        long[] erased = new long[DomainSize];
        erased.AsSpan().Fill(1);
        (int zeroStart, int zeroEnd) = shape.Rate == CodeRate.Low ? (shape.Sources, shape.ChunkSize) : (shape.End, DomainSize);
        erased.AsSpan(zeroStart, zeroEnd - zeroStart).Clear();
        foreach (int index in received)
            erased[shape.Position(index)] = 0;
        return erased;
    }

    // For every q, computes the sum of log(q ^ e) over all erased positions e other than q. This is an XOR convolution.
    private static ushort[] SumLogarithms(long[] erased)
    {
        int size = erased.Length;
        long[] logarithms = new long[size];
        for (int value = 1; value < size; value++)
            logarithms[value] = CantorField.Log[value];
        Walsh(logarithms);
        Walsh(erased);
        for (int i = 0; i < size; i++)
            erased[i] *= logarithms[i];
        Walsh(erased);
        ushort[] sums = new ushort[size];
        for (int i = 0; i < size; i++)
            sums[i] = (ushort)(erased[i] / size % CantorField.Order);
        return sums;
    }

    // Applies the Walsh-Hadamard transform in place. The 64-bit values cannot overflow, because each is at most a sum over 2048 positions
    // of 2048 sums of up to 2048 16-bit logarithms.
    private static void Walsh(long[] values)
    {
        for (int distance = 1; distance < values.Length; distance *= 2)
        {
            for (int start = 0; start < values.Length; start += 2 * distance)
            {
                for (int i = start; i < start + distance; i++)
                    (values[i], values[i + distance]) = (values[i] + values[i + distance], values[i] - values[i + distance]);
            }
        }
    }
}
