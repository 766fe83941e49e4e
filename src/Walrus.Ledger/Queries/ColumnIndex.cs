using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>Counts the certified column blobs, and lists them in the order of their certification. No ledger rule depends on it.</summary>
internal sealed class ColumnIndex
{
    private readonly SortedKeys<(ulong, BlobId)> _byPosition;
    private readonly Cell<Sums> _compact = new(new Sums(0, 0, 0)), _balanced = new(new Sums(0, 0, 0));

    public ColumnIndex(StoreSession? session)
    {
        _byPosition = new(session, Section.ColumnsByPosition, KeyFormats.U64.Then(KeyFormats.BlobId));
        session?.Mirror(Section.CompactSums, _compact, new(Sums.Read, static (sums, w) => sums.Write(w)), isOptional: true);
        session?.Mirror(Section.BalancedSums, _balanced, new(Sums.Read, static (sums, w) => sums.Write(w)), isOptional: true);
    }

    public ulong EncodedBytes => _compact.Value.EncodedBytes + _balanced.Value.EncodedBytes;

    public BlobTotals TotalsOf(EncodingType type) => new((long)SumsOf(type).Value.Blobs, SumsOf(type).Value.Bytes);

    /// <summary>Enumerates the blobs in certification order, starting at the event <paramref name="position"/>.</summary>
    public IEnumerable<CertifiedBlob> From(ulong position) => _byPosition.From((position, default)).Select(ToBlob);

    public void Add(NetworkRules rules, BlobInfo blob, ulong position, ulong size)
    {
        _byPosition.Replace(null, (position, blob.BlobId));
        Cell<Sums> sums = SumsOf(blob.EncodingType);
        (ulong blobs, ulong bytes, ulong encoded) = sums.Value;
        sums.Value = unchecked(new Sums(blobs + 1, bytes + size, encoded + rules.EncodedSize(blob.EncodingType, size)));
    }

    public void Remove(NetworkRules rules, BlobInfo blob, ulong position, ulong size)
    {
        _byPosition.Replace((position, blob.BlobId), null);
        Cell<Sums> sums = SumsOf(blob.EncodingType);
        (ulong blobs, ulong bytes, ulong encoded) = sums.Value;
        sums.Value = unchecked(new Sums(blobs - 1, bytes - size, encoded - rules.EncodedSize(blob.EncodingType, size)));
    }

    private static CertifiedBlob ToBlob((ulong Position, BlobId Blob) key) => new(key.Position, key.Blob);

    private Cell<Sums> SumsOf(EncodingType type) => type == EncodingType.Compact ? _compact : _balanced;

    private sealed record Sums(ulong Blobs, ulong Bytes, ulong EncodedBytes)
    {
        public static Sums Read(ref BcsReader reader) => new(reader.U64(), reader.U64(), reader.U64());

        public void Write(BcsWriter writer)
        {
            writer.U64(Blobs);
            writer.U64(Bytes);
            writer.U64(EncodedBytes);
        }
    }
}

/// <summary>A number of blobs and their total unencoded size.</summary>
internal readonly record struct BlobTotals(long Blobs, ulong Bytes);
