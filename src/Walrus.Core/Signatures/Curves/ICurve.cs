using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Curves;

/// <summary>A curve y^2 = x^3 + b of odd order, over a field.</summary>
internal interface ICurve<TField> where TField : struct, IField<TField>
{
    static abstract TField B { get; }

    /// <summary>Computes 3 · b · <paramref name="value"/>. For a small b, this needs only additions.</summary>
    static abstract TField TimesThreeB(in TField value);
}
