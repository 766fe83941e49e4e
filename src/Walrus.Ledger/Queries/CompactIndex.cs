using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger.Queries;

/// <summary>Counts the certified compact blobs, and lists them in the order of their certification. No ledger rule depends on it.</summary>
internal sealed class CompactIndex
{
    private readonly SortedKeys<(ulong, BlobId)> _byPosition;
    private readonly Cell<Sums> _sums = new(new Sums(0, 0, 0));

    public CompactIndex(StoreSession? session)
    {
        _byPosition = new(session, Section.CompactByPosition, KeyFormats.U64.Then(KeyFormats.BlobId));
        session?.Mirror(Section.CompactSums, _sums, new(Sums.Read, static (sums, w) => sums.Write(w)), isOptional: true);
    }

    public BlobTotals Totals => new((long)_sums.Value.Blobs, _sums.Value.Bytes);

    public ulong EncodedBytes => _sums.Value.EncodedBytes;

    /// <summary>Enumerates the blobs in certification order, starting at the event <paramref name="position"/>.</summary>
    public IEnumerable<CertifiedBlob> From(ulong position) => _byPosition.From((position, default)).Select(ToBlob);

    public void Add(NetworkRules rules, BlobId blob, ulong position, ulong size)
    {
        _byPosition.Replace(null, (position, blob));
        (ulong blobs, ulong bytes, ulong encoded) = _sums.Value;
        _sums.Value = unchecked(new Sums(blobs + 1, bytes + size, encoded + rules.EncodedSize(EncodingType.Compact, size)));
    }

    public void Remove(NetworkRules rules, BlobId blob, ulong position, ulong size)
    {
        _byPosition.Replace((position, blob), null);
        (ulong blobs, ulong bytes, ulong encoded) = _sums.Value;
        _sums.Value = unchecked(new Sums(blobs - 1, bytes - size, encoded - rules.EncodedSize(EncodingType.Compact, size)));
    }

    private static CertifiedBlob ToBlob((ulong Position, BlobId Blob) key) => new(key.Position, key.Blob);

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
