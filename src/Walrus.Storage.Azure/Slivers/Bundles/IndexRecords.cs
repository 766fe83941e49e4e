using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>The index record of one blob. No slot occurs twice.</summary>
/// <param name="End">The blob's recorded end epoch, or 0 if it has none.</param>
/// <param name="Bundles">The blob's bundles. Bundles without parts become garbage when the record is written.</param>
internal sealed record BlobRecord(Epoch End, Bundle[] Bundles)
{
    public static BlobRecord Empty { get; } = new(End: default, Bundles: []);

    public bool IsEmpty => End == default && Bundles is [];

    public bool HasHoles => Array.Exists(Bundles, static bundle => bundle.HasHoles);

    public IEnumerable<uint> Slots => Bundles.SelectMany(static bundle => bundle.Slots);

    public Bundle? Find(BundleName name) => Array.Find(Bundles, bundle => bundle.Name == name);

    public (BundleName Bundle, BundlePart Part)? Find(uint slot)
    {
        foreach (Bundle bundle in Bundles)
        {
            foreach (BundlePart part in bundle.Parts)
            {
                if (part.Slot == slot)
                    return (bundle.Name, part);
            }
        }

        return null;
    }

    /// <summary>Adds the bundles that are not in the record yet. If an entry has two copies, the later one is kept.</summary>
    public BlobRecord With(IEnumerable<Bundle> added)
    {
        HashSet<uint> taken = [];
        IEnumerable<Bundle> newestFirst =
            Bundles.UnionBy(added, static bundle => bundle.Name).OrderByDescending(static bundle => bundle.Name.Order);
        return this with { Bundles = [.. newestFirst.Select(bundle => bundle.Without(slot => !taken.Add(slot)))] };
    }

    /// <summary>Removes entries from all bundles, or from one.</summary>
    public BlobRecord Without(Func<uint, bool> isDeleted, BundleName? only = null) => this with
    {
        Bundles = Array.ConvertAll(Bundles, bundle => only is null || bundle.Name == only ? bundle.Without(isDeleted) : bundle),
    };

    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        writer.U32(End.Value);
        writer.Vector(Bundles, WriteBundle);
        return writer.ToArray();
    }

    public static BlobRecord Parse(ReadOnlySpan<byte> bytes, Guid store, BlobId blob)
    {
        BcsReader reader = new(bytes);
        return bytes.IsEmpty ? Empty : new BlobRecord(new Epoch(reader.U32()), reader.Vector(ReadBundle));

        Bundle ReadBundle(ref BcsReader r) => new(new BundleName(store, r.U32(), r.U32(), blob), r.Uleb(), r.Vector(ReadPart), r.Bool());

        static BundlePart ReadPart(ref BcsReader r) => new(r.U32(), r.Uleb(), r.Uleb(), r.U32());
    }

    private static void WriteBundle(BcsWriter writer, Bundle bundle)
    {
        writer.U32(bundle.Name.Generation);
        writer.U32(bundle.Name.Number);
        writer.Uleb((uint)bundle.Size);
        writer.Vector(bundle.Parts, WritePart);
        writer.Bool(bundle.HasHoles);
    }

    private static void WritePart(BcsWriter writer, BundlePart part)
    {
        writer.U32(part.Slot);
        writer.Uleb((uint)part.Offset);
        writer.Uleb((uint)part.Length);
        writer.U32(part.Checksum);
    }
}

/// <summary>The state of the index relative to the container.</summary>
/// <param name="Id">An id that changes whenever entries may have been lost without the node being notified.</param>
internal sealed record IndexHeader(Guid Id)
{
    /// <summary>The store's address. A copy in another account has the same stamp, but may be incomplete.</summary>
    public string Location { get; init; } = "";

    /// <summary>The last stamp that is known to be written.</summary>
    public StoreStamp Stamp { get; init; }

    /// <summary>The stamp that is being written, or else <see cref="Stamp"/>.</summary>
    public StoreStamp NextStamp { get; init; }

    /// <summary>
    /// The first generation that may contain bundles that are missing from the index. It is 0 until the whole store has been listed.
    /// </summary>
    public uint ReplayFrom { get; init; }

    /// <summary>The continuation token for listing the whole store. It is empty at the start.</summary>
    public string Continuation { get; init; } = "";

    /// <summary>The bundle that was added last.</summary>
    public BundleName Newest { get; init; }

    /// <summary>The number of times that individual entries were dropped, which the node must then recover.</summary>
    public ulong Losses { get; init; }

    public bool Knows(StoreStamp stamp) => stamp == Stamp || stamp == NextStamp;

    public void Write(BcsWriter writer)
    {
        writer.Fixed(Id.ToByteArray());
        writer.String(Location);
        Stamp.Write(writer);
        NextStamp.Write(writer);
        writer.U32(ReplayFrom);
        writer.String(Continuation);
        Newest.Write(writer);
        writer.U64(Losses);
    }

    public static IndexHeader Read(ref BcsReader reader) => new(new Guid(reader.Fixed(16)))
    {
        Location = reader.String(),
        Stamp = StoreStamp.Read(ref reader),
        NextStamp = StoreStamp.Read(ref reader),
        ReplayFrom = reader.U32(),
        Continuation = reader.String(),
        Newest = BundleName.Read(ref reader),
        Losses = reader.U64(),
    };
}

/// <summary>Running totals over all records, so that statistics do not require a scan of every blob.</summary>
internal sealed class IndexTotals
{
    private Dictionary<uint, long> _bySlot = [];
    private long _blobs, _liveBytes, _storedBytes;

    public long Count(uint slot) => _bySlot.GetValueOrDefault(slot);

    /// <summary>Adds a record to the totals if the sign is 1, or subtracts it if the sign is -1.</summary>
    public void Add(BlobRecord record, int sign)
    {
        _blobs += record.Bundles is [] ? 0 : sign;
        foreach (Bundle bundle in record.Bundles)
        {
            _storedBytes += sign * bundle.Size;
            foreach (BundlePart part in bundle.Parts)
            {
                _liveBytes += sign * part.Length;
                _bySlot[part.Slot] = Count(part.Slot) + sign;
            }
        }
    }

    public SliverStoreStatistics ToStatistics()
    {
        long slivers = _bySlot.Values.Sum() - Count(EntryKey.MetadataSlot);
        return new(_blobs, slivers, _liveBytes, _storedBytes, Segments: 0, DamagedRecords: 0, CutBytes: 0, Unwritable: null);
    }

    public void Write(BcsWriter writer)
    {
        writer.U64((ulong)_blobs);
        writer.U64((ulong)_liveBytes);
        writer.U64((ulong)_storedBytes);
        writer.Vector(_bySlot, static (w, count) =>
        {
            w.U32(count.Key);
            w.U64((ulong)count.Value);
        });
    }

    public static IndexTotals Read(ref BcsReader reader) => new()
    {
        _blobs = (long)reader.U64(),
        _liveBytes = (long)reader.U64(),
        _storedBytes = (long)reader.U64(),
        _bySlot = reader.Vector(static (ref BcsReader r) => (r.U32(), (long)r.U64())).ToDictionary(),
    };
}
