using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>
/// A stored entry does not match its checksum or cannot be read. The store has dropped the entry, so it can be stored again once it is
/// recovered.
/// </summary>
internal sealed class SliverCorruptedException : StorageException
{
    /// <summary>Creates the exception for a damaged sliver.</summary>
    public SliverCorruptedException(SliverKey key, Exception? inner = null)
        : base($"Sliver {key} is damaged on disk; it was dropped and has to be recovered.", inner)
    {
        Blob = key.Blob;
        Key = key;
    }

    /// <summary>Creates the exception for damaged metadata.</summary>
    public SliverCorruptedException(BlobId blob, Exception? inner = null)
        : base($"The metadata of blob {blob} is damaged on disk; it was dropped and has to be recovered.", inner) => Blob = blob;

    /// <summary>The blob that the damaged entry belongs to.</summary>
    public BlobId Blob { get; }

    /// <summary>The damaged sliver, or null if the blob's metadata is damaged.</summary>
    public SliverKey? Key { get; }
}
