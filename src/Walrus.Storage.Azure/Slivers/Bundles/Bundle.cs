using System.Globalization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>The location of a sliver, or of the metadata, within its bundle.</summary>
internal readonly record struct BundlePart(uint Slot, int Offset, int Length, uint Checksum);

/// <summary>One Azure blob with entries of one Walrus blob. It never changes after its upload.</summary>
/// <param name="Size">The bundle's length in bytes.</param>
/// <param name="Parts">The parts that the store still holds, in the order of their offsets.</param>
/// <param name="HasHoles">Whether the bundle also contains deleted parts.</param>
internal sealed record Bundle(BundleName Name, int Size, BundlePart[] Parts, bool HasHoles = false)
{
    public IEnumerable<uint> Slots => Parts.Select(static part => part.Slot);

    /// <summary>
    /// Describes an entry that release 1.1 wrote as a bundle with one part. Such an entry keeps its checksum in its header.
    /// </summary>
    public static Bundle OfLegacyEntry(BundleName name, long size)
    {
        int length = (int)Math.Clamp(size - LogRecordHeader.Length, 0, SliverStoreLimits.PayloadBytesMax);
        return new Bundle(name, LogRecordHeader.Length + length, [new(name.Number, LogRecordHeader.Length, length, Checksum: 0)]);
    }

    public Bundle Without(Func<uint, bool> isDeleted)
    {
        BundlePart[] kept = Array.FindAll(Parts, part => !isDeleted(part.Slot));
        return kept.Length == Parts.Length ? this : this with { Parts = kept, HasHoles = true };
    }
}

/// <summary>Identifies a bundle. Names are never reused, so an upload or deletion can safely be repeated or arrive late.</summary>
/// <param name="Store">The store's id.</param>
/// <param name="Generation">The store's generation when the upload began; 0 for an entry that release 1.1 wrote.</param>
/// <param name="Number">A sequence number that increases within a generation. For an entry from release 1.1, it is the slot.</param>
/// <param name="Blob">The Walrus blob whose entries the bundle contains.</param>
internal readonly record struct BundleName(Guid Store, uint Generation, uint Number, BlobId Blob)
{
    public bool IsLegacy => Generation == 0;

    /// <summary>A value that increases with each upload. If an entry has two copies, the later one wins.</summary>
    public ulong Order => (ulong)Generation << 32 | Number;

    /// <summary>The name in the container, without the node's prefix.</summary>
    public string Path => IsLegacy
        ? $"{FolderOf(Store)}entry/{BlobHex}/{Number:x8}"
        : $"{FolderOf(Store, Generation)}{Number:x8}-{BlobHex}";

    private string BlobHex => Convert.ToHexStringLower(Blob.Bytes.ToArray());

    public static string FolderOf(Guid store) => $"{store:N}/";

    public static string FolderOf(Guid store, uint generation) => $"{FolderOf(store)}bundle/{generation:x8}/";

    /// <summary>Parses a <see cref="Path"/>. Returns null if the string is not a bundle's path.</summary>
    public static BundleName? TryParse(string path)
    {
        BundleName? name = path.Split('/', '-') switch
        {
            [var store, "bundle", var generation, var number, var blob] => TryParse(store, generation, number, blob),
            [var store, "entry", var blob, var slot] => TryParse(store, "0", slot, blob),
            _ => null,
        };
        return name?.Path == path ? name : null;
    }

    public void Write(BcsWriter writer)
    {
        writer.Fixed(Store.ToByteArray());
        writer.U32(Generation);
        writer.U32(Number);
        Blob.Write(writer);
    }

    public static BundleName Read(ref BcsReader reader) =>
        new(new Guid(reader.Fixed(16)), reader.U32(), reader.U32(), BlobId.Read(ref reader));

    private static BundleName? TryParse(string storeHex, string generationHex, string numberHex, string blobHex) =>
        Guid.TryParse(storeHex, out Guid store)
        && uint.TryParse(generationHex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint generation)
        && uint.TryParse(numberHex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint number)
        && blobHex.Length == 2 * Bytes32.Length && blobHex.All(char.IsAsciiHexDigit)
            ? new BundleName(store, generation, number, new BlobId(Convert.FromHexString(blobHex)))
            : null;
}
