using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Sdk;

namespace Walrus;

/// <summary>A stored copy of a blob. Two are equal if their ids, size and end epoch are.</summary>
/// <param name="BlobId">The id to read it by. It is computed from the content, so equal content has the same id.</param>
/// <param name="ObjectId">
/// The id of this copy's record on the ledger, which holds its owner, name and expiry.
/// Null if a permanent copy already lasts as long, so that nothing had to be stored.
/// </param>
/// <param name="Size">Its length in bytes, after encryption.</param>
/// <param name="EndEpoch">It expires when this epoch begins.</param>
public sealed record WalrusBlob(BlobId BlobId, ObjectId? ObjectId, long Size, Epoch EndEpoch)
{
    /// <summary>The file name that it was stored with, if any. Do not use a name from an untrusted owner as a path.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>The media type that it was stored with, such as <c>image/png</c>, if any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ContentType { get; init; }

    /// <summary>The network keeps it at least until this time. The client always sets it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <summary>What a gateway reported to have paid for the store that returned it, in FROST.</summary>
    internal ulong? Cost { get; init; }

    /// <inheritdoc/>
    public bool Equals(WalrusBlob? other) =>
        other is not null && (BlobId, ObjectId, Size, EndEpoch) == (other.BlobId, other.ObjectId, other.Size, other.EndEpoch);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(BlobId, ObjectId, Size, EndEpoch);

    internal static WalrusBlob Of(LedgerBlob blob, EpochCalendar calendar) =>
        new WalrusBlob(blob.BlobId, blob.Id, (long)blob.Size, blob.Storage.End).With(FileHeaders.Of(blob.Attributes), calendar);

    internal WalrusBlob With(FileHeaders file, EpochCalendar calendar) =>
        this with { Name = file.Name, ContentType = file.ContentType, ExpiresOn = calendar.StartOf(EndEpoch) };
}

/// <summary>How long the network keeps a blob. Two are equal if their epochs and <paramref name="IsPermanent"/> are.</summary>
/// <param name="EndEpoch">It expires when this epoch begins.</param>
/// <param name="CurrentEpoch">The network's epoch at the time of the answer.</param>
/// <param name="IsPermanent">False if an owner can delete it earlier.</param>
public sealed record BlobLifetime(Epoch EndEpoch, Epoch CurrentEpoch, bool IsPermanent)
{
    /// <summary>It does not expire before this time. The client always sets it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <inheritdoc/>
    public bool Equals(BlobLifetime? other) =>
        other is not null && (EndEpoch, CurrentEpoch, IsPermanent) == (other.EndEpoch, other.CurrentEpoch, other.IsPermanent);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(EndEpoch, CurrentEpoch, IsPermanent);
}

/// <summary>A small file to store with others as one blob, a quilt.</summary>
/// <param name="Name">Its name, unique in the quilt.</param>
/// <param name="Content">Its bytes, from the stream's current position. The caller disposes the stream.</param>
/// <param name="Tags">Tags such as <c>content-type</c>.</param>
public sealed record QuiltFile(string Name, Stream Content, IReadOnlyDictionary<string, string>? Tags = null);

/// <summary>Small files that are stored together as one blob.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Files">The id to read each file by, keyed by name.</param>
public sealed record WalrusQuilt(WalrusBlob Blob, IReadOnlyDictionary<string, QuiltPatchId> Files);

/// <summary>An event of the ledger.</summary>
/// <param name="Position">Its position among all events; continue with the next one after a restart.</param>
/// <param name="Kind">Its kind, such as <c>BlobCertified</c>.</param>
/// <param name="Fields">The fields of that kind.</param>
public sealed record WalrusEvent(ulong Position, string Kind, JsonElement Fields);
