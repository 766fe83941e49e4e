using Walrus.Core.Identifiers;

namespace Walrus.Core.Quilts;

/// <summary>The index entry of one patch.</summary>
/// <param name="Identifier">Its name in the quilt.</param>
/// <param name="Tags">What else is said of it.</param>
/// <param name="Columns">Its position in the quilt.</param>
public sealed record QuiltPatch(string Identifier, QuiltTags Tags, QuiltColumns Columns)
{
    /// <summary>Its identifier within the network.</summary>
    /// <param name="quilt">The blob id of the quilt.</param>
    public QuiltPatchId IdIn(BlobId quilt) => new(quilt, Columns);
}
