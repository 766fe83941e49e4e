using System.Buffers.Text;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;

namespace Walrus.Grains.Blobs;

/// <summary>
/// The <c>Idempotency-Key</c> header. An upload that is repeated with the same key and content is not paid for again. A hash of the key is
/// stored on the blob object, so every gateway in the network recognizes it, even after a restart.
/// </summary>
/// <param name="Hash">The hash that is stored on the blob object.</param>
[GenerateSerializer, Immutable, Alias("walrus.idempotency-key")]
internal sealed record IdempotencyKey([property: Id(0)] string Hash)
{
    private const string Attribute = "_walrusIdempotencyKey";

    /// <summary>Creates a unique random key.</summary>
    public static IdempotencyKey Random() => new(Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SHA256.HashSizeInBytes)));

    /// <summary>Adds the key to the attributes of a blob object.</summary>
    public BlobAttributes AddTo(BlobAttributes attributes) => attributes.With(Attribute, Hash);

    /// <summary>Whether an object was registered with this key.</summary>
    public bool IsOn(BlobObject blob) => blob.Attributes?.Find(Attribute) == Hash;

    /// <summary>Whether an object was registered with any key.</summary>
    public static bool IsOnAny(BlobObject blob) => blob.Attributes?.Find(Attribute) is not null;

    /// <summary>Returns the certified object that was stored with this key, or null if there is none.</summary>
    public StoredObject? Find(LedgerMachine machine, BlobId blob) => machine.FindBlob(blob)?.Objects.Values
        .Where(static known => known.CertifiedEpoch is not null)
        .Select(known => FindObject(machine, known.Id) ?? FindShared(machine, known))
        .FirstOrDefault(found => found is not null && IsOn(found.Blob) && found.Blob.End > machine.Epoch);

    private static StoredObject? FindObject(LedgerMachine machine, ObjectId id) =>
        machine.FindBlobObject(id) is { } found ? new StoredObject(id, found) : null;

    /// <summary>Finds the shared blob that wraps a blob object. Its id is read from the effects of the certifying transaction.</summary>
    private static StoredObject? FindShared(LedgerMachine machine, BlobObjectInfo known) =>
        machine.FindEffects(known.Event.TransactionDigest) is { Created: [.., ObjectId last] } ? FindObject(machine, last) : null;

    /// <summary>A blob object and the id under which the ledger stores it.</summary>
    internal sealed record StoredObject(ObjectId Id, BlobObject Blob);
}
