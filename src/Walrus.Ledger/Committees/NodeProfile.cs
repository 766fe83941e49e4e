using System.Text;
using Walrus.Core.Bcs;

namespace Walrus.Ledger.Committees;

/// <summary>A node's name, address and description. Changes take effect immediately.</summary>
/// <param name="Name">The name that the operator chose. It must be unique on the ledger.</param>
/// <param name="Url">The node's address, which must begin with <c>http://</c> or <c>https://</c>.</param>
/// <param name="NetworkKey">The public key that secures the node's connections.</param>
/// <param name="Metadata">The node's public description.</param>
[BcsRecord]
public sealed partial record NodeProfile(
    string Name, string Url, ReadOnlyMemory<byte> NetworkKey, NodeMetadata Metadata) : IBcs<NodeProfile>
{
    /// <summary>The maximum length of a name, in bytes.</summary>
    public const int MaxNameLength = 100;

    /// <summary>The maximum length of a URL, in bytes.</summary>
    public const int MaxUrlLength = 259;

    /// <summary>The maximum length of a network key, in bytes.</summary>
    public const int MaxNetworkKeyLength = 128;

    /// <summary>The maximum size of the serialized metadata, in bytes.</summary>
    public const int MaxMetadataLength = 16 * 1024;

    /// <summary>Whether every field is within its limits.</summary>
    internal bool IsWithinBounds =>
        Encoding.UTF8.GetByteCount(Name) is > 0 and <= MaxNameLength
        && Url.Length <= MaxUrlLength
        && IsAddress(Url)
        && NetworkKey.Length <= MaxNetworkKeyLength
        && BcsFormat.ToBytes(Metadata).Length <= MaxMetadataLength;

    // Checks the basic form of a URL, which may contain only printable ASCII. Clients validate the rest when they connect.
    private static bool IsAddress(string url) =>
        (url.StartsWith("http://", StringComparison.Ordinal) || url.StartsWith("https://", StringComparison.Ordinal))
        && url.All(static letter => letter is > ' ' and <= '~');
}
