using Walrus.Core.Bcs;
using Walrus.Ledger.Blobs;

namespace Walrus.Ledger.Committees;

/// <summary>An operator's public description of a node.</summary>
/// <param name="ImageUrl">A picture.</param>
/// <param name="ProjectUrl">The operator's page.</param>
/// <param name="Description">Some sentences.</param>
/// <param name="Extra">Anything else.</param>
[BcsRecord]
public sealed partial record NodeMetadata(string ImageUrl, string ProjectUrl, string Description, BlobAttributes Extra) : IBcs<NodeMetadata>
{
    /// <summary>Nothing told.</summary>
    public static readonly NodeMetadata Empty = new(string.Empty, string.Empty, string.Empty, BlobAttributes.Empty);
}
