using Walrus.Core.Bcs;
using Walrus.Ledger.Blobs;

namespace Walrus.Ledger.Committees;

/// <summary>An operator's public description of a node.</summary>
/// <param name="ImageUrl">The URL of an image for the node.</param>
/// <param name="ProjectUrl">The URL of the operator's website.</param>
/// <param name="Description">A free-text description.</param>
/// <param name="Extra">Additional name-value pairs.</param>
[BcsRecord]
public sealed partial record NodeMetadata(string ImageUrl, string ProjectUrl, string Description, BlobAttributes Extra) : IBcs<NodeMetadata>
{
    /// <summary>An instance in which all fields are empty.</summary>
    public static readonly NodeMetadata Empty = new(string.Empty, string.Empty, string.Empty, BlobAttributes.Empty);
}
