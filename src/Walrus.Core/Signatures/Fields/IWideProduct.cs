using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Walrus.Core.Signatures.Fields;

/// <summary>Computes the 128-bit product of two words. The best instruction for this depends on the processor.</summary>
internal unsafe interface IWideProduct
{
    /// <summary>
    /// Returns the upper word of the product, and writes the lower word to <paramref name="low"/>. A computation can reuse that memory for
    /// all of its products.
    /// </summary>
    static abstract ulong Multiply(ulong a, ulong b, ulong* low);
}

/// <summary>Multiplies with the MULX instruction of x86 processors that support BMI2.</summary>
internal readonly unsafe struct Bmi2Product : IWideProduct
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Multiply(ulong a, ulong b, ulong* low) => Bmi2.X64.MultiplyNoFlags(a, b, low);
}

/// <summary>Multiplies with the runtime's portable implementation.</summary>
internal readonly unsafe struct PortableProduct : IWideProduct
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Multiply(ulong a, ulong b, ulong* low) => Math.BigMul(a, b, out *low);
}
