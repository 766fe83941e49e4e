using System.Text;
using Walrus.Core.Bcs;

namespace Walrus.Ledger.Committees;

/// <summary>A node's name, address and description; changes at once.</summary>
/// <param name="Name">Its operator's name for it, unique on the ledger.</param>
/// <param name="Url">Where it is reached, beginning with <c>http://</c> or <c>https://</c>.</param>
/// <param name="NetworkKey">The public key of its transport.</param>
/// <param name="Metadata">What it tells people.</param>
[BcsRecord]
public sealed partial record NodeProfile(
    string Name, string Url, ReadOnlyMemory<byte> NetworkKey, NodeMetadata Metadata) : IBcs<NodeProfile>
{
    /// <summary>Most bytes of a name.</summary>
    public const int MaxNameLength = 100;

    /// <summary>Most bytes of a URL.</summary>
    public const int MaxUrlLength = 259;

    /// <summary>Most bytes of a network key.</summary>
    public const int MaxNetworkKeyLength = 128;

    /// <summary>Most bytes of all metadata.</summary>
    public const int MaxMetadataLength = 16 * 1024;

    /// <summary>Whether every field keeps to its bounds.</summary>
    internal bool IsWithinBounds =>
        Encoding.UTF8.GetByteCount(Name) is > 0 and <= MaxNameLength
        && Url.Length <= MaxUrlLength
        && IsAddress(Url)
        && NetworkKey.Length <= MaxNetworkKeyLength
        && BcsFormat.ToBytes(Metadata).Length <= MaxMetadataLength;

    // Printable ASCII only; clients validate the rest of the URL when they connect.
    private static bool IsAddress(string url) =>
        (url.StartsWith("http://", StringComparison.Ordinal) || url.StartsWith("https://", StringComparison.Ordinal))
        && url.All(static letter => letter is > ' ' and <= '~');
}
