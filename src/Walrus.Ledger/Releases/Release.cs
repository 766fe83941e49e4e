using System.Globalization;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Releases;

/// <summary>A release of the program, which identifies the ledger rules that it supports (control plane 8.5).</summary>
internal readonly record struct Release(ushort Major, ushort Minor) : IComparable<Release>
{
    /// <summary>The entry of a profile's <see cref="NodeMetadata.Extra"/> in which a node states its release.</summary>
    public const string ProfileKey = "walrus.release";

    /// <summary>Release 1.0, whose nodes do not state their release.</summary>
    public static readonly Release First = new(1, 0);

    /// <summary>The release that introduced <see cref="Feature.OpenNetwork"/>.</summary>
    public static readonly Release OfOpenNetwork = new(1, 1);

    /// <summary>The release of this program.</summary>
    public static readonly Release Current = new(2, 0);

    /// <summary>Parses <c>MAJOR.MINOR</c>. Ledger execution depends on the result, so any other string is treated as release 1.0.</summary>
    public static Release Parse(string? text)
    {
        if (text?.Split('.') is not [string major, string minor] || !IsNumber(major) || !IsNumber(minor))
            return First;
        CultureInfo culture = CultureInfo.InvariantCulture;
        return Max(First, new Release(ushort.Parse(major, culture), ushort.Parse(minor, culture)));
    }

    /// <summary>Returns the release that introduced a feature.</summary>
    public static Release Introducing(Feature feature) => feature switch
    {
        <= Feature.ShortChallenges => First,
        Feature.OpenNetwork => OfOpenNetwork,
        <= Feature.DeclaredRepairs => new Release(1, 2),
        <= Feature.ImmediateCapacity => new Release(1, 3),
        Feature.KeptShards => new Release(1, 4),
        Feature.BalancedBlobs => new Release(1, 5),
        _ => new Release(2, 0),
    };

    public static Release StatedIn(NodeProfile profile) => Parse(profile.Metadata.Extra.Find(ProfileKey));

    public static Release Max(Release left, Release right) => left < right ? right : left;

    public static bool operator <(Release left, Release right) => left.CompareTo(right) < 0;

    public static bool operator >(Release left, Release right) => left.CompareTo(right) > 0;

    public static bool operator <=(Release left, Release right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Release left, Release right) => left.CompareTo(right) >= 0;

    /// <summary>Returns a copy of the profile that states this release.</summary>
    public NodeProfile StateIn(NodeProfile profile) =>
        profile with { Metadata = profile.Metadata with { Extra = profile.Metadata.Extra.With(ProfileKey, ToString()) } };

    public int CompareTo(Release other) => (Major, Minor).CompareTo((other.Major, other.Minor));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}");

    private static bool IsNumber(string text) => text.Length is >= 1 and <= 4 && text.All(char.IsAsciiDigit);
}
