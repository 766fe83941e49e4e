using System.Globalization;

namespace Walrus.Ledger.Challenges;

/// <summary>
/// An input to the hash that determines a window's start. All shards use lane 0, so they are challenged on the same blobs.
/// </summary>
internal readonly record struct ChallengeLane(ushort Value)
{
    /// <summary>Returns the lane as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
