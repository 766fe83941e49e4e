namespace Walrus.Core.Signatures.Fields;

/// <summary>The operations that curve formulas need from the field of their coordinates.</summary>
internal interface IField<TSelf> where TSelf : struct, IField<TSelf>
{
    static abstract TSelf Zero { get; }

    static abstract TSelf One { get; }

    static abstract TSelf operator +(in TSelf left, in TSelf right);

    static abstract TSelf operator -(in TSelf left, in TSelf right);

    static abstract TSelf operator -(in TSelf value);

    static abstract TSelf operator *(in TSelf left, in TSelf right);

    /// <summary>Computes a·b and c·d, which may be faster than two separate multiplications.</summary>
    static abstract void MultiplyTwo(in TSelf a, in TSelf b, in TSelf c, in TSelf d, out TSelf ab, out TSelf cd);

    /// <summary>Squares two values.</summary>
    static abstract void SquareTwo(in TSelf a, in TSelf b, out TSelf aa, out TSelf bb);

    TSelf Square();

    /// <summary>Multiplies the value by 2.</summary>
    TSelf Double();

    /// <summary>Returns the multiplicative inverse, or zero if the value is zero.</summary>
    TSelf Invert();

    bool IsZero { get; }
}
