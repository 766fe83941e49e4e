using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus;

/// <summary>A stored blob.</summary>
/// <param name="BlobId">The id to read it by.</param>
/// <param name="ObjectId">Its object on the ledger; null when an existing permanent copy lasts as long and none was needed.</param>
/// <param name="Size">Its length as it is stored, after encryption.</param>
/// <param name="EndEpoch">The first epoch in which it may be gone.</param>
public sealed record WalrusBlob(BlobId BlobId, ObjectId? ObjectId, long Size, Epoch EndEpoch);

/// <summary>The time for which the network keeps a blob.</summary>
/// <param name="EndEpoch">The first epoch in which it may be gone.</param>
/// <param name="CurrentEpoch">The network's epoch at the time of the answer.</param>
/// <param name="IsPermanent">False when an owner can delete it earlier.</param>
public sealed record BlobLifetime(Epoch EndEpoch, Epoch CurrentEpoch, bool IsPermanent);

/// <summary>A file to pack into a quilt.</summary>
/// <param name="Name">Its name, unique in the quilt.</param>
/// <param name="Content">Its bytes, from the stream's position on. Not disposed.</param>
/// <param name="Tags">Tags such as <c>content-type</c>.</param>
public sealed record QuiltFile(string Name, Stream Content, IReadOnlyDictionary<string, string>? Tags = null);

/// <summary>Files that are stored as one blob.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Files">The id to read each file by, under its name.</param>
public sealed record WalrusQuilt(WalrusBlob Blob, IReadOnlyDictionary<string, QuiltPatchId> Files);

/// <summary>An event of the ledger.</summary>
/// <param name="Position">Its position among all events; continue with the next one after a restart.</param>
/// <param name="Kind">Its kind, such as <c>BlobCertified</c>.</param>
/// <param name="Fields">The fields of that kind.</param>
public sealed record WalrusEvent(ulong Position, string Kind, JsonElement Fields);
