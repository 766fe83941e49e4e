using Walrus.Core.Encoding;

namespace Walrus.Core.Quilts;

/// <summary>A patch as it is stored in its columns.</summary>
/// <param name="Identifier">
/// The patch's name in the quilt. It can be any string, because not every packer enforces the naming rules.
/// </param>
/// <param name="Tags">The patch's key-value tags.</param>
/// <param name="Contents">The file's contents, which share memory with the slivers that they were read from.</param>
internal sealed record QuiltPatchData(string Identifier, QuiltTags Tags, IBlobSource Contents)
{
    /// <summary>Copies the file's contents to a new array.</summary>
    /// <exception cref="OverflowException">The contents are too large for an array.</exception>
    public byte[] ToArray()
    {
        byte[] bytes = new byte[checked((int)Contents.Length)];
        Contents.Read(0, bytes);
        return bytes;
    }
}
