namespace Walrus.Core.Quilts;

/// <summary>The header of a patch, and where its contents lie in its columns.</summary>
/// <param name="Identifier">Its name in the quilt; any text, as not every packer keeps to the rules.</param>
/// <param name="Tags">What else is said of it.</param>
/// <param name="Start">Position of the first byte of the file in the patch's columns, which follow one another.</param>
/// <param name="Length">Bytes of the file.</param>
public sealed record QuiltPatchHead(string Identifier, QuiltTags Tags, int Start, long Length)
{
    /// <summary>Most bytes that a head takes: two parts of any length that their fields can say.</summary>
    public const int MaxBytes = QuiltPatchFormat.HeaderSize + 2 * (sizeof(ushort) + ushort.MaxValue);
}
