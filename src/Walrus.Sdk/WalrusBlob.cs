using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Sdk;

namespace Walrus;

/// <summary>A stored copy of a blob. Equality compares only the ids, the size and the end epoch.</summary>
/// <param name="BlobId">The id for reading the blob. It is computed from the content, so equal content has the same id.</param>
/// <param name="ObjectId">
/// The id of this copy's record on the ledger, which holds its owner, name and expiry. Null if nothing had to be stored, because an
/// existing permanent copy covers the requested lifetime.
/// </param>
/// <param name="Size">The length in bytes, after encryption.</param>
/// <param name="EndEpoch">The copy expires when this epoch begins.</param>
public sealed record WalrusBlob(BlobId BlobId, ObjectId? ObjectId, long Size, Epoch EndEpoch)
{
    /// <summary>The stored file name, if any. Do not use a name from an untrusted owner as a path.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>The stored media type, if any, such as <c>image/png</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ContentType { get; init; }

    /// <summary>The network keeps the blob at least until this time. The client always sets this property.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <summary>The cost of the upload that returned this blob, in FROST, as reported by the gateway.</summary>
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

/// <summary>How long the network keeps a blob. Equality compares only the epochs and <paramref name="IsPermanent"/>.</summary>
/// <param name="EndEpoch">The blob expires when this epoch begins.</param>
/// <param name="CurrentEpoch">The network's epoch at the time of the response.</param>
/// <param name="IsPermanent">False if an owner can delete the blob earlier.</param>
public sealed record BlobLifetime(Epoch EndEpoch, Epoch CurrentEpoch, bool IsPermanent)
{
    /// <summary>The blob does not expire before this time. The client always sets this property.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <inheritdoc/>
    public bool Equals(BlobLifetime? other) =>
        other is not null && (EndEpoch, CurrentEpoch, IsPermanent) == (other.EndEpoch, other.CurrentEpoch, other.IsPermanent);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(EndEpoch, CurrentEpoch, IsPermanent);
}

/// <summary>A small file to store in a quilt, which is a single blob that holds many files.</summary>
/// <param name="Name">The file name, which must be unique in the quilt.</param>
/// <param name="Content">The content, read from the stream's current position. The caller disposes the stream.</param>
/// <param name="Tags">Tags such as <c>content-type</c>.</param>
public sealed record QuiltFile(string Name, Stream Content, IReadOnlyDictionary<string, string>? Tags = null);

/// <summary>Small files that are stored together as one blob.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Files">The id of each file, keyed by name.</param>
public sealed record WalrusQuilt(WalrusBlob Blob, IReadOnlyDictionary<string, QuiltPatchId> Files);

/// <summary>A ledger event.</summary>
/// <param name="Position">The event's position in the event log. To resume after a restart, start at the next position.</param>
/// <param name="Kind">The kind of event, such as <c>BlobCertified</c>.</param>
/// <param name="Fields">The event's fields, which depend on its kind.</param>
public sealed record WalrusEvent(ulong Position, string Kind, JsonElement Fields);
