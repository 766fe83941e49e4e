using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Cli.Quilts;

/// <summary>The files of a quilt as a text table.</summary>
internal static class QuiltTable
{
    public static void Write(TextWriter output, QuiltIndex index, BlobId quilt)
    {
        TextTable table = new("FILE", "PATCH ID", "TAGS");
        foreach (QuiltPatch patch in index.Patches)
            table.Add(
                patch.Identifier, patch.IdIn(quilt).ToString(),
                string.Join(", ", patch.Tags.Entries.Select(static tag => $"{tag.Key}={tag.Value}")));
        table.WriteTo(output);
    }
}
