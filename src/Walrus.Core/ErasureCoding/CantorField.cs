namespace Walrus.Core.ErasureCoding;

/// <summary>Implements GF(2^16) arithmetic on elements represented in the Cantor basis (data plane 4.1). Addition is XOR.</summary>
internal static class CantorField
{
    /// <summary>The order of the multiplicative group. It is also the sentinel value for the logarithm of 0.</summary>
    public const int Order = 65535;

    /// <summary>
    /// Values below this limit form a subfield, which is spanned by the first half of the basis. For a subfield element s and any value x,
    /// the high byte of s·x is s times the high byte of x.
    /// </summary>
    public const int SubfieldSize = 256;

    private const int Polynomial = 0x1002D;

    private static readonly ushort[] Basis =
    [
        0x0001, 0xACCA, 0x3C0E, 0x163E, 0xC582, 0xED2E, 0x914C, 0x4012, 0x6C98, 0x10D8, 0x6A72, 0xB900, 0xFDB8, 0xFB34, 0xFF38, 0x991E,
    ];

    private static readonly ushort[] Logarithms = BuildLogarithms();
    private static readonly ushort[] Powers = BuildPowers();

    /// <summary>The logarithm table. The entry for 0 is the sentinel 65535.</summary>
    public static ReadOnlySpan<ushort> Log => Logarithms;

    /// <summary>The exponential table for exponents 0 to 65535. Exponent 65535 is equivalent to exponent 0.</summary>
    public static ReadOnlySpan<ushort> Exp => Powers;

    /// <summary>Multiplies two field elements.</summary>
    public static ushort Multiply(ushort left, ushort right) =>
        left == 0 || right == 0 ? (ushort)0 : Powers[(Logarithms[left] + Logarithms[right]) % Order];

    /// <summary>Divides one field element by another.</summary>
    /// <exception cref="DivideByZeroException"><paramref name="right"/> is 0.</exception>
    public static ushort Divide(ushort left, ushort right)
    {
        if (right == 0)
            throw new DivideByZeroException();
        return left == 0 ? (ushort)0 : Powers[(Logarithms[left] - Logarithms[right] + Order) % Order];
    }

    private static ushort[] BuildLogarithms()
    {
        ushort[] polynomialLog = new ushort[Order + 1];
        for (int i = 0, state = 1; i < Order; i++)
        {
            polynomialLog[state] = (ushort)i;
            state <<= 1;
            if (state > Order)
                state ^= Polynomial;
        }

        polynomialLog[0] = Order;
        ushort[] log = new ushort[Order + 1];
        ushort[] converted = new ushort[Order + 1];
        for (int bit = 0; bit < Basis.Length; bit++)
        {
            for (int low = 0; low < 1 << bit; low++)
                converted[low | 1 << bit] = (ushort)(converted[low] ^ Basis[bit]);
        }

        for (int value = 0; value < log.Length; value++)
            log[value] = polynomialLog[converted[value]];
        return log;
    }

    private static ushort[] BuildPowers()
    {
        ushort[] exp = new ushort[Order + 1];
        for (int value = 1; value < exp.Length; value++)
            exp[Logarithms[value]] = (ushort)value;
        exp[Order] = exp[0];
        return exp;
    }
}
