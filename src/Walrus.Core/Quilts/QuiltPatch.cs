using Walrus.Core.Identifiers;

namespace Walrus.Core.Quilts;

/// <summary>The index entry of one patch.</summary>
/// <param name="Identifier">The patch's name in the quilt.</param>
/// <param name="Tags">The patch's key-value tags.</param>
/// <param name="Columns">The columns that the patch occupies.</param>
internal sealed record QuiltPatch(string Identifier, QuiltTags Tags, QuiltColumns Columns)
{
    /// <summary>Returns the network-wide id of this patch.</summary>
    public QuiltPatchId IdIn(BlobId quilt) => new(quilt, Columns);
}
