using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>Identifies an entry in a store, which is either a blob's metadata or one of its slivers.</summary>
/// <param name="Slot">The entry within the blob: twice the shard index plus the axis, or <see cref="MetadataSlot"/>.</param>
internal readonly record struct EntryKey(BlobId Blob, uint Slot)
{
    /// <summary>The slot of the metadata, which sorts after all sliver slots.</summary>
    public const uint MetadataSlot = uint.MaxValue;

    /// <summary>Whether this is the blob's metadata.</summary>
    public bool IsMetadata => Slot == MetadataSlot;

    /// <summary>Returns the key of a blob's metadata.</summary>
    public static EntryKey Metadata(BlobId blob) => new(blob, MetadataSlot);

    /// <summary>Returns the key of a sliver.</summary>
    public static EntryKey Sliver(SliverKey key) => new(key.Blob, SlotOf(key.Shard, key.Axis));

    /// <summary>The slot of a shard's sliver.</summary>
    public static uint SlotOf(ShardIndex shard, Axis axis) => (uint)shard.Value << 1 | (uint)axis & 1;

    /// <summary>Converts the key to a sliver key. Not valid for metadata.</summary>
    public SliverKey ToSliverKey() => new(Blob, new ShardIndex((ushort)(Slot >> 1)), (Axis)(Slot & 1));

    /// <summary>Creates the exception that reports this entry as damaged.</summary>
    public SliverCorruptedException Corrupted(Exception? inner) =>
        IsMetadata ? new SliverCorruptedException(Blob, inner) : new SliverCorruptedException(ToSliverKey(), inner);
}
