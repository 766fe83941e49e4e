using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Publishing;

/// <summary>The result of storing a blob (HTTP API 5.1). Each case corresponds to one key of the JSON response.</summary>
internal closed record PublishOutcome
{
    /// <summary>The stored blob.</summary>
    public abstract BlobId BlobId { get; }

    /// <summary>A new blob object was registered and certified.</summary>
    public sealed record NewlyCreated(LedgerBlob Blob, ResourceOperation Operation, ulong Cost, ObjectId? SharedBlob) : PublishOutcome
    {
        public override BlobId BlobId => Blob.BlobId;

        public static NewlyCreated Of(BlobObject blob, ResourceOperation operation, ulong cost, ObjectId? shared)
        {
            LedgerStorage space = new(blob.Storage.Id, blob.Storage.Start, blob.Storage.End, blob.Storage.Size);
            LedgerBlob created = new(
                blob.Id, blob.BlobId, blob.Size, blob.RegisteredEpoch, blob.CertifiedEpoch, blob.Deletable, space, Attributes: [])
            {
                Encoding = blob.EncodingType,
            };
            return new(created, operation, cost, shared);
        }
    }

    /// <summary>
    /// A sufficient copy already exists. It is identified by the event that certified it, or by one of the publisher's objects.
    /// </summary>
    public sealed record AlreadyCertified(BlobId Blob, EventReference? Event, ObjectId? Object, Epoch EndEpoch) : PublishOutcome
    {
        public override BlobId BlobId => Blob;
    }

    /// <summary>The blob id is known to be inconsistent.</summary>
    public sealed record MarkedInvalid(BlobId Blob, EventReference Event) : PublishOutcome
    {
        public override BlobId BlobId => Blob;
    }
}

/// <summary>Identifies a ledger event in API responses.</summary>
internal readonly record struct EventReference(string TransactionDigest, ulong Sequence);

/// <summary>Describes how the storage for a new blob was obtained. The name is used as the JSON key.</summary>
internal closed record ResourceOperation(string Name, ulong EncodedLength)
{
    public sealed record FromScratch(ulong EncodedLength, uint EpochsAhead) : ResourceOperation("registerFromScratch", EncodedLength);

    public sealed record ReuseStorage(ulong EncodedLength) : ResourceOperation("reuseStorage", EncodedLength);

    public sealed record ReuseRegistration(ulong EncodedLength) : ResourceOperation("reuseRegistration", EncodedLength);

    public sealed record ReuseAndExtend(ulong EncodedLength, uint EpochsExtended, bool WasCertified)
        : ResourceOperation(WasCertified ? "reuseAndExtend" : "reuseAndExtendNonCertified", EncodedLength);
}

/// <summary>Converts a <see cref="PublishOutcome"/> to JSON.</summary>
internal static class PublishOutcomeJson
{
    /// <summary>Returns the HTTP status code for an outcome.</summary>
    public static int CodeOf(PublishOutcome outcome) =>
        outcome is PublishOutcome.MarkedInvalid ? StatusCodes.Status500InternalServerError : StatusCodes.Status200OK;

    public static void Write(Utf8JsonWriter json, PublishOutcome outcome) => ApiJson.Write(json, ToBody(outcome));

    public static BlobStoreResultBody ToBody(PublishOutcome outcome) => outcome switch
    {
        PublishOutcome.NewlyCreated created =>
            new(NewlyCreated: new(BlobBody.Of(created.Blob), ToBody(created.Operation), created.Cost, created.SharedBlob)),
        PublishOutcome.AlreadyCertified copy => new(
            AlreadyCertified: new(
                copy.Blob, copy.Object, copy is { Object: null, Event: { } certified } ? ToBody(certified) : null, copy.EndEpoch.Value)),
        PublishOutcome.MarkedInvalid invalid => new(MarkedInvalid: new(invalid.Blob, ToBody(invalid.Event))),
    };

    private static ResourceOperationBody ToBody(ResourceOperation operation) => operation switch
    {
        ResourceOperation.FromScratch space => new(RegisterFromScratch: new(space.EncodedLength, space.EpochsAhead)),
        ResourceOperation.ReuseStorage => new(ReuseStorage: new(operation.EncodedLength)),
        ResourceOperation.ReuseRegistration => new(ReuseRegistration: new(operation.EncodedLength)),
        ResourceOperation.ReuseAndExtend { WasCertified: true } space =>
            new(ReuseAndExtend: new(space.EncodedLength, space.EpochsExtended)),
        ResourceOperation.ReuseAndExtend space => new(ReuseAndExtendNonCertified: new(space.EncodedLength, space.EpochsExtended)),
    };

    private static EventIdBody ToBody(EventReference reference) => new(reference.TransactionDigest, reference.Sequence);
}
