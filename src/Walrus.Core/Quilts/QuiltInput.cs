using Walrus.Core.Encoding;

namespace Walrus.Core.Quilts;

/// <summary>A file to be packed into a quilt.</summary>
/// <param name="Identifier">The file's name in the quilt.</param>
/// <param name="Contents">The file's contents, which must not change while the quilt is in use.</param>
/// <param name="Tags">The file's key-value tags.</param>
internal sealed record QuiltInput(string Identifier, IBlobSource Contents, QuiltTags Tags)
{
    /// <summary>Creates an input without tags.</summary>
    public QuiltInput(string identifier, IBlobSource contents) : this(identifier, contents, QuiltTags.Empty) { }
}
