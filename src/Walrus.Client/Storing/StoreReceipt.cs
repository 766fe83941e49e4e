using System.Text.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Storing;

/// <summary>A gateway's receipt for a blob that it stored.</summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Object">The new blob object; null when a permanent copy lasts as long and none was needed.</param>
/// <param name="SharedObject">The public object that holds the blob object, if that was asked for.</param>
/// <param name="EndEpoch">First epoch in which the blob may be gone.</param>
/// <param name="Cost">FROST that the gateway paid.</param>
/// <param name="Answer">The whole answer, as the gateway gave it.</param>
public sealed record StoreReceipt(BlobId BlobId, ObjectId? Object, ObjectId? SharedObject, Epoch EndEpoch, ulong Cost, JsonElement Answer);
