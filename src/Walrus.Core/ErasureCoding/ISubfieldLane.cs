namespace Walrus.Core.ErasureCoding;

/// <summary>
/// An instruction set implementation that can multiply faster by factors in the subfield (<see cref="CantorField.SubfieldSize"/>).
/// </summary>
internal unsafe interface ISubfieldLane<TVector> : ILane<TVector>
    where TVector : unmanaged
{
    /// <summary>
    /// A faster <see cref="ILane{TVector}.AddHigh"/> for a factor in the subfield. The high byte of the product depends only on the high
    /// input byte, through the same map that takes the low input byte to the low output byte.
    /// </summary>
    static abstract TVector AddHighOfSubfield(TVector sum, TVector high, byte* table);
}
