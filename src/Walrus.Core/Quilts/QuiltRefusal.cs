namespace Walrus.Core.Quilts;

/// <summary>The reason why files cannot be packed into a quilt.</summary>
internal enum QuiltRefusal
{
    /// <summary>There are more patches than available columns. One column is reserved for the index.</summary>
    TooManyPatches,

    /// <summary>Two patches have the same identifier.</summary>
    DuplicateIdentifier,

    /// <summary>An identifier is empty, too long, ends in white space, has control characters or is not valid Unicode.</summary>
    InvalidIdentifier,

    /// <summary>The tags are too long, are not valid Unicode, or contain a duplicate key.</summary>
    InvalidTags,

    /// <summary>A patch's length does not fit in its length field.</summary>
    PatchTooLarge,

    /// <summary>The patches together exceed the network's maximum blob size.</summary>
    QuiltTooLarge,
}
