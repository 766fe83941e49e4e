using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Publishing;

/// <summary>Answer to a store (HTTP API 5.1); one case per key of the JSON object.</summary>
internal abstract record StoreOutcome
{
    private StoreOutcome() { }

    /// <summary>What was stored.</summary>
    public abstract BlobId BlobId { get; }

    /// <summary>A new blob object was registered and certified.</summary>
    public sealed record NewlyCreated(LedgerBlob Blob, ResourceOperation Operation, ulong Cost, ObjectId? SharedBlob) : StoreOutcome
    {
        public override BlobId BlobId => Blob.BlobId;

        public static NewlyCreated Of(BlobObject blob, ResourceOperation operation, ulong cost, ObjectId? shared)
        {
            LedgerStorage space = new(blob.Storage.Id, blob.Storage.Start, blob.Storage.End, blob.Storage.Size);
            return new(new LedgerBlob(blob.Id, blob.BlobId, blob.Size, blob.RegisteredEpoch, blob.CertifiedEpoch, blob.Deletable, space, Attributes: []), operation, cost, shared);
        }
    }

    /// <summary>A sufficient permanent copy was there: by the event that certified it, or by an object of the publisher.</summary>
    public sealed record AlreadyCertified(BlobId Blob, EventReference? Event, ObjectId? Object, Epoch EndEpoch) : StoreOutcome
    {
        public override BlobId BlobId => Blob;
    }

    /// <summary>The blob id is known to be inconsistent.</summary>
    public sealed record MarkedInvalid(BlobId Blob, EventReference Event) : StoreOutcome
    {
        public override BlobId BlobId => Blob;
    }
}

/// <summary>Name of a ledger event in the interfaces.</summary>
internal readonly record struct EventReference(string TransactionDigest, ulong Sequence);

/// <summary>How the space of a new blob was obtained; the name is the JSON key.</summary>
internal abstract record ResourceOperation(string Name, ulong EncodedLength)
{
    public sealed record FromScratch(ulong EncodedLength, uint EpochsAhead) : ResourceOperation("registerFromScratch", EncodedLength);

    public sealed record ReuseStorage(ulong EncodedLength) : ResourceOperation("reuseStorage", EncodedLength);

    public sealed record ReuseRegistration(ulong EncodedLength) : ResourceOperation("reuseRegistration", EncodedLength);

    public sealed record ReuseAndExtend(ulong EncodedLength, uint EpochsExtended, bool WasCertified)
        : ResourceOperation(WasCertified ? "reuseAndExtend" : "reuseAndExtendNonCertified", EncodedLength);
}

/// <summary>JSON of <see cref="StoreOutcome"/>.</summary>
internal static class StoreOutcomeJson
{
    /// <summary>HTTP status of the answer.</summary>
    public static int CodeOf(StoreOutcome outcome) => outcome is StoreOutcome.MarkedInvalid ? StatusCodes.Status500InternalServerError : StatusCodes.Status200OK;

    public static void Write(Utf8JsonWriter json, StoreOutcome outcome)
    {
        json.WriteStartObject();
        switch (outcome)
        {
            case StoreOutcome.NewlyCreated created:
                WriteCreated(json, created);
                break;
            case StoreOutcome.AlreadyCertified existing:
                WriteExisting(json, existing);
                break;
            case StoreOutcome.MarkedInvalid invalid:
                json.WriteStartObject("markedInvalid");
                json.WriteString("blobId", invalid.Blob.ToString());
                WriteEvent(json, invalid.Event);
                json.WriteEndObject();
                break;
        }

        json.WriteEndObject();
    }

    private static void WriteCreated(Utf8JsonWriter json, StoreOutcome.NewlyCreated created)
    {
        json.WriteStartObject("newlyCreated");
        json.WritePropertyName("blobObject");
        BlobObjectJson.Write(json, created.Blob);
        json.WriteStartObject("resourceOperation");
        json.WriteStartObject(created.Operation.Name);
        json.WriteNumber("encodedLength", created.Operation.EncodedLength);
        if (created.Operation is ResourceOperation.FromScratch scratch)
            json.WriteNumber("epochsAhead", scratch.EpochsAhead);
        else if (created.Operation is ResourceOperation.ReuseAndExtend extension)
            json.WriteNumber("epochsExtended", extension.EpochsExtended);
        json.WriteEndObject();
        json.WriteEndObject();
        json.WriteNumber("cost", created.Cost);
        if (created.SharedBlob is { } shared)
            json.WriteString("sharedBlobObject", shared.ToString());
        json.WriteEndObject();
    }

    private static void WriteExisting(Utf8JsonWriter json, StoreOutcome.AlreadyCertified existing)
    {
        json.WriteStartObject("alreadyCertified");
        json.WriteString("blobId", existing.Blob.ToString());
        if (existing.Object is { } blobObject)
            json.WriteString("object", blobObject.ToString());
        else if (existing.Event is { } certification)
            WriteEvent(json, certification);
        json.WriteNumber("endEpoch", existing.EndEpoch.Value);
        json.WriteEndObject();
    }

    private static void WriteEvent(Utf8JsonWriter json, EventReference reference)
    {
        json.WriteStartObject("event");
        json.WriteString("txDigest", reference.TransactionDigest);
        json.WriteString("eventSeq", reference.Sequence.ToString(System.Globalization.CultureInfo.InvariantCulture));
        json.WriteEndObject();
    }
}
