namespace Walrus.Core.Quilts;

/// <summary>The header of a patch, and the location of its contents within its columns.</summary>
/// <param name="Identifier">
/// The patch's name in the quilt. It can be any string, because not every packer enforces the naming rules.
/// </param>
/// <param name="Tags">The patch's key-value tags.</param>
/// <param name="Start">The offset of the file's first byte within the patch's concatenated columns.</param>
/// <param name="Length">The length of the file in bytes.</param>
internal sealed record QuiltPatchHead(string Identifier, QuiltTags Tags, int Start, long Length)
{
    /// <summary>
    /// The maximum size of a header in bytes, which is reached when both the identifier and the tags have their maximum length.
    /// </summary>
    public const int MaxBytes = QuiltPatchFormat.HeaderSize + 2 * (sizeof(ushort) + ushort.MaxValue);
}
