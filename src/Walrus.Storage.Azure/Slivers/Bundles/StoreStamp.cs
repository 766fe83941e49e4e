using Walrus.Core.Bcs;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// The contents of a store's identity blob. The stamp changes whenever the store is opened and before any bundle is deleted, so an index
/// with the current stamp can be missing only the newest uploads.
/// </summary>
/// <param name="Store">The store's id.</param>
/// <param name="Owner">Identifies the open instance that may write and delete.</param>
/// <param name="Generation">Increases by one with each change. It is 0 in a store from release 1.1.</param>
internal readonly record struct StoreStamp(Guid Store, Guid Owner, uint Generation)
{
    // Earlier releases cannot read bundles, so this version number makes them reject the store.
    private const uint Version = 4;
    private const int VersionOffset = 8, StampOffset = 16, ChecksumOffset = 60;

    /// <exception cref="StorageFormatException">The blob is damaged, or a later release wrote it.</exception>
    public static StoreStamp Parse(ReadOnlySpan<byte> bytes, string name)
    {
        if (bytes.Length == LogFormat.HeaderLength && LogFormat.VersionOf(bytes) == Version)
        {
            BcsReader reader = new(bytes[StampOffset..]);
            StoreStamp stamp = Read(ref reader);
            if (bytes.SequenceEqual(stamp.ToBytes()))
                return stamp;
        }

        return LogFormat.TryRead(bytes, name, number: 0, out Guid store)
            ? new StoreStamp(store, Owner: Guid.Empty, Generation: 0)
            : throw new StorageFormatException($"{name} is not the identity of a sliver store.");
    }

    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        writer.Fixed(LogFormat.Header(Store, number: 0).AsSpan(0, VersionOffset));
        writer.U32(Version);
        writer.U32(0);
        Write(writer);
        writer.Fixed(new byte[ChecksumOffset - writer.Written.Length]);
        writer.U32(Checksum.Of(writer.Written.Span));
        return writer.ToArray();
    }

    public void Write(BcsWriter writer)
    {
        writer.Fixed(Store.ToByteArray());
        writer.Fixed(Owner.ToByteArray());
        writer.U32(Generation);
    }

    public static StoreStamp Read(ref BcsReader reader) => new(new Guid(reader.Fixed(16)), new Guid(reader.Fixed(16)), reader.U32());
}
