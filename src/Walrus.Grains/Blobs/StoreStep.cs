using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;

namespace Walrus.Grains.Blobs;

/// <summary>An instruction from <see cref="BlobGrain"/> to the gateway of the leading store.</summary>
[GenerateSerializer, Immutable, Alias("walrus.store-step")]
internal closed record StoreStep
{
    /// <summary>The ledger position that the step is based on. The orderer refuses a payment that another one has overtaken.</summary>
    [Id(0)]
    public long DecidedAt { get; init; }

    /// <summary>Pay for a new blob object, in the given reservation of the account or else in a new one.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.register")]
    public sealed record Register([property: Id(0)] ObjectId? Space) : StoreStep;

    /// <summary>Encode the slivers that the committee's nodes lack, send them, and collect the confirmations.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.upload")]
    public sealed record Upload([property: Id(0)] BlobRegistration Registration, [property: Id(1)] Epoch Committee) : StoreStep;

    /// <summary>Submit the committee's confirmations as a certificate, which completes the store.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.certify")]
    public sealed record Certify([property: Id(0)] BlobRegistration Registration, [property: Id(1)] Epoch Committee) : StoreStep;

    /// <summary>Send the slivers before anything is paid, and wait until the nodes have synced them.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.upload-first")]
    public sealed record UploadFirst([property: Id(0)] Epoch Committee) : StoreStep;

    /// <summary>Pay for a new blob object and certify it in the same transaction, which completes the store.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.register-and-certify")]
    public sealed record RegisterAndCertify([property: Id(0)] ObjectId? Space) : StoreStep;

    /// <summary>Check that the committee still holds a certified blob, and upload the blob again if it does not.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.ensure-readable")]
    public sealed record EnsureReadable([property: Id(0)] ObjectId? DeletableObject, [property: Id(1)] Epoch Committee) : StoreStep;

    /// <summary>Add epochs and the request's attributes to a certified object of the account, which completes the store.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.extend")]
    public sealed record Extend([property: Id(0)] ObjectId Object, [property: Id(1)] uint Epochs) : StoreStep;

    /// <summary>Respond with the object that an identical store certified but never reported.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.report-created")]
    public sealed record ReportCreated([property: Id(0)] ObjectId Object, [property: Id(1)] ObjectId? SharedBlob) : StoreStep;

    /// <summary>Respond that a sufficient copy exists. Either its certifying event or its object identifies the copy.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.report-existing")]
    public sealed record ReportExisting(
        [property: Id(0)] LedgerEventId? Event, [property: Id(1)] ObjectId? Object, [property: Id(2)] Epoch End) : StoreStep;

    /// <summary>Respond that the blob id is known to be inconsistent.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.report-invalid")]
    public sealed record ReportInvalid([property: Id(0)] LedgerEventId Event) : StoreStep;

    /// <summary>Respond that the requested lifetime ended during the upload.</summary>
    [GenerateSerializer, Immutable, Alias("walrus.store-step.report-expired")]
    public sealed record ReportExpired([property: Id(0)] Epoch End) : StoreStep;
}
