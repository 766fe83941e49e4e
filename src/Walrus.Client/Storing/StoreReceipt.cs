using System.Text.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Storing;

/// <summary>A gateway's receipt for a blob that it stored.</summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Object">The new blob object, or null if an existing permanent copy covers the requested lifetime.</param>
/// <param name="SharedObject">The shared object that wraps the blob object, if sharing was requested.</param>
/// <param name="EndEpoch">The blob expires when this epoch begins.</param>
/// <param name="Cost">The amount that the gateway paid, in FROST.</param>
/// <param name="Answer">The gateway's complete JSON response.</param>
internal sealed record StoreReceipt(
    BlobId BlobId, ObjectId? Object, ObjectId? SharedObject, Epoch EndEpoch, ulong Cost, JsonElement Answer);
