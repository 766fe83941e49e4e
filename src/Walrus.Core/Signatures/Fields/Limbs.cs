using System.Runtime.CompilerServices;

namespace Walrus.Core.Signatures.Fields;

/// <summary>Branch-free building blocks for multi-word arithmetic.</summary>
internal static class Limbs
{
    /// <summary>Returns <paramref name="a"/> + <paramref name="b"/> + carry, and sets the carry to 0 or 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Add(ulong a, ulong b, ref ulong carry)
    {
        ulong partial = a + b;
        ulong sum = partial + carry;
        carry = (partial < a ? 1UL : 0) + (sum < partial ? 1UL : 0);
        return sum;
    }

    /// <summary>Returns <paramref name="a"/> - <paramref name="b"/> - borrow, and sets the borrow to 0 or 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Subtract(ulong a, ulong b, ref ulong borrow)
    {
        ulong partial = a - b;
        ulong difference = partial - borrow;
        borrow = (a < b ? 1UL : 0) + (partial < borrow ? 1UL : 0);
        return difference;
    }

    /// <summary>Returns <paramref name="left"/> if the mask is all ones, or <paramref name="right"/> if it is zero.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Select(ulong mask, ulong left, ulong right) => right ^ ((left ^ right) & mask);

    /// <summary>Returns all ones if the words are equal, and zero otherwise.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong EqualMask(ulong a, ulong b)
    {
        ulong difference = a ^ b;
        return ((difference | (0 - difference)) >> 63) - 1;
    }
}
