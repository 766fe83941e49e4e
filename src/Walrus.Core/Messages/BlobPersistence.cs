using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>
/// Specifies whether a blob is registered as permanent or as deletable. A deletable registration identifies its blob object.
/// </summary>
/// <param name="DeletableObject">The blob object of a deletable blob, or null for a permanent blob.</param>
internal readonly record struct BlobPersistence(ObjectId? DeletableObject) : IBcs<BlobPersistence>
{
    /// <summary>A blob that is stored until it expires.</summary>
    public static BlobPersistence Permanent => default;

    /// <summary>A blob that is stored until it expires or until its owner deletes <paramref name="blobObject"/>.</summary>
    public static BlobPersistence Deletable(ObjectId blobObject) => new(blobObject);

    /// <summary>Whether the blob may be deleted.</summary>
    public bool IsDeletable => DeletableObject.HasValue;

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Option(DeletableObject, static (w, id) => id.Write(w));

    /// <inheritdoc/>
    public static BlobPersistence Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => Permanent,
        1 => Deletable(ObjectId.Read(ref reader)),
        int other => throw new BcsException($"{other} is not a known persistence of a blob."),
    };

    /// <summary>Returns "permanent", or "deletable" followed by the object id.</summary>
    public override string ToString() => DeletableObject is { } id ? $"deletable {id}" : "permanent";
}
