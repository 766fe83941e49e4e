using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Publishing;

namespace Walrus.Ledger.Stores;

/// <summary>
/// Keeps large attributes in rows of their own, so that other changes to an object neither read nor rewrite them. The object's row then
/// has only the labels as its attributes, and ends with the count and size of all attributes.
/// </summary>
/// <remarks>A row's key is the id of the blob object or pool, and the blob id.</remarks>
internal sealed class StoredAttributes
{
    private const int MaxInlineBytes = 2048;
    private const int MaxLabelLength = 128;

    private static readonly KeyFormat<(ObjectId, BlobId)> Keys = KeyFormats.ObjectId.Then(KeyFormats.BlobId);
    private static readonly ValueFormat<BlobAttributes> Values = new(BlobAttributes.Read, static (all, w) => all.Write(w));

    private readonly StoreSession _session;

    // Sharing a blob releases its row and keeps it in the same block, in either order. Rows are therefore deleted only at the end.
    private Dictionary<(ObjectId, BlobId), bool> _isKept = [];

    public StoredAttributes(StoreSession session)
    {
        _session = session;
        session.Saving += DeleteReleased;
    }

    /// <summary>Writes the end of an object's row.</summary>
    public static void WriteSummary(BlobAttributes? attributes, BcsWriter writer)
    {
        if (attributes?.Detached is not { } detached)
            return;
        writer.U32((uint)detached.Count);
        writer.U64((ulong)detached.Size);
    }

    /// <summary>Reads what <see cref="WriteSummary"/> wrote, and returns a placeholder.</summary>
    public BlobAttributes ReadSummary((ObjectId, BlobId) key, BlobAttributes? labels, ref BcsReader reader) =>
        CreatePlaceholder(key, (int)reader.U32(), (long)reader.U64(), labels ?? throw new BcsException("The labels are missing."));

    /// <summary>Saves large attributes if they have changed, and returns their placeholder. Returns null for small attributes.</summary>
    public BlobAttributes? Detach((ObjectId, BlobId) key, BlobAttributes? attributes)
    {
        if (attributes is not { Size: > MaxInlineBytes })
            return null;
        _isKept[key] = true;
        if (attributes.Detached is not null)
            return attributes;
        _session.Put(Keys.Encode(Section.Attributes, key), attributes, Values);
        return CreatePlaceholder(key, attributes.Count, attributes.Size, ExtractLabels(attributes));
    }

    /// <summary>Deletes a row, unless <see cref="Detach"/> keeps it in the same block.</summary>
    public void Release((ObjectId, BlobId) key) => _isKept.TryAdd(key, false);

    // No index interprets a long value, but some check that the name is present.
    private static BlobAttributes ExtractLabels(BlobAttributes attributes) => BlobAttributes.From(
        from pair in attributes.Pairs
        where PublishedObjects.Labels.Contains(pair.Key)
        select KeyValuePair.Create(pair.Key, pair.Value.Length > MaxLabelLength ? "" : pair.Value));

    private BlobAttributes CreatePlaceholder((ObjectId, BlobId) key, int count, long size, BlobAttributes labels) =>
        new(new DetachedAttributes(count, size, labels, () => _session.Get(Keys.Encode(Section.Attributes, key), Values)));

    private void DeleteReleased()
    {
        if (_isKept.Count == 0)
            return;
        foreach (((ObjectId, BlobId) key, bool isKept) in _isKept)
        {
            if (!isKept)
                _session.Put(Keys.Encode(Section.Attributes, key), value: null);
        }

        _isKept = [];
    }
}
