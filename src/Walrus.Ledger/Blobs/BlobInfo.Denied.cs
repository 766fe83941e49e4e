using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Ledger.Blobs;

/// <content>The part of a blob's record that tracks whether the blob is denied network-wide.</content>
internal sealed partial record BlobInfo
{
    // The position in this list shares a byte with the flag of the denial, so the record of a full blob keeps the format of release 1.0.
    private static readonly ImmutableArray<EncodingType> StoredEncodings = [EncodingType.RS2, EncodingType.Compact, EncodingType.Balanced];

    /// <summary>
    /// The network-wide denial of the blob, or null. It is set once a correct node denies the blob, if
    /// <see cref="Networks.Feature.DeniedBlobsEnd"/> is active. As with <see cref="Invalid"/>, all later changes to the blob are ignored.
    /// </summary>
    public DeniedBlob? Denied { get; private init; }

    /// <summary>Whether the blob is invalid or denied, so that its current and future objects are ignored.</summary>
    public bool IsClosed => Invalid is not null || Denied is not null;

    internal BlobInfo DeniedAt(Epoch at, EventPlace place) =>
        IsClosed ? this : new BlobInfo(BlobId) { EncodingType = EncodingType, Denied = new DeniedBlob(at, place.Id) };

    private void WriteDenialAndEncoding(BcsWriter writer)
    {
        writer.U8((byte)((StoredEncodings.IndexOf(EncodingType) << 1) | (Denied is null ? 0 : 1)));
        Denied?.Write(writer);
    }

    private BlobInfo WithDenialAndEncoding(ref BcsReader reader)
    {
        byte flags = reader.U8();
        return flags >> 1 < StoredEncodings.Length
            ? this with { Denied = (flags & 1) == 0 ? null : DeniedBlob.Read(ref reader), EncodingType = StoredEncodings[flags >> 1] }
            : throw new BcsException($"{flags} does not name the encoding of a blob.");
    }
}

/// <summary>Records when a blob was denied network-wide.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Event">The event.</param>
internal sealed record DeniedBlob(Epoch Epoch, EventId Event)
{
    internal void Write(BcsWriter writer)
    {
        writer.U32(Epoch.Value);
        writer.Value(Event);
    }

    internal static DeniedBlob Read(ref BcsReader reader) => new(new Epoch(reader.U32()), EventId.Read(ref reader));
}
