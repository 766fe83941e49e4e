namespace Walrus.Core.Signatures.Curves;

/// <summary>This part of the type implements scalar multiplication.</summary>
internal readonly partial struct Point<TField, TCurve>
{
    /// <summary>
    /// The absolute value of the BLS parameter, -0xd201000000010000. The curve, the twist and the pairing are all derived from it.
    /// </summary>
    public const ulong AbsoluteParameter = 0xd201000000010000;

    /// <summary>Multiplies the point by |x|, where x is the curve parameter. This takes 63 doublings and 5 additions.</summary>
    public Point<TField, TCurve> TimesAbsoluteParameter() => Multiply([AbsoluteParameter]);

    /// <summary>
    /// Multiplies the point by a scalar, given with its least significant word first. This is not constant-time, so the scalar must be
    /// public.
    /// </summary>
    public Point<TField, TCurve> Multiply(ReadOnlySpan<ulong> scalar)
    {
        Point<TField, TCurve> result = Infinity;
        bool started = false;
        for (int bit = 64 * scalar.Length - 1; bit >= 0; bit--)
        {
            if (started)
                result = result.Double();
            if ((scalar[bit >> 6] >> (bit & 63) & 1) == 0)
                continue;
            result = started ? result + this : this;
            started = true;
        }

        return result;
    }
}
