using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// The header <c>Idempotency-Key</c>: a store that is sent again with the same key and the same bytes is not paid for again. The blob
/// object carries a hash of the key, so that every gateway of the network knows it, also after a restart.
/// </summary>
/// <param name="Hash">What the blob object carries.</param>
internal sealed record IdempotencyKey(string Hash)
{
    private const string Header = "Idempotency-Key";
    private const string Attribute = "_walrusIdempotencyKey";
    private const int MaxLength = 255;

    /// <summary>A key that no other store has.</summary>
    public static IdempotencyKey Random() => new(Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SHA256.HashSizeInBytes)));

    /// <summary>The key of a request; null when it has none.</summary>
    /// <exception cref="RefusalException">It is empty, too long, or given twice.</exception>
    public static IdempotencyKey? Of(HttpRequest request)
    {
        if (request.Headers[Header] is not { Count: > 0 } values)
            return null;
        string text = values.ToString();
        return values.Count == 1 && text.Length is > 0 and <= MaxLength
            ? new IdempotencyKey(Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text))))
            : throw RefusalException.Malformed($"{Header} must be given once, with 1 to {MaxLength} characters");
    }

    /// <summary>Adds the key to the attributes of a blob object.</summary>
    public BlobAttributes AddTo(BlobAttributes attributes) => attributes.With(Attribute, Hash);

    /// <summary>Whether an object was registered with this key.</summary>
    public bool IsOn(BlobObject blob) => blob.Attributes?.Find(Attribute) == Hash;

    /// <summary>Whether an object was registered with any key.</summary>
    public static bool IsOnAny(BlobObject blob) => blob.Attributes?.Find(Attribute) is not null;

    /// <summary>The certified object that was stored with this key; null if there is none.</summary>
    public StoredObject? Find(LedgerMachine machine, BlobId blob) => machine.FindBlob(blob)?.Objects.Values
        .Where(static known => known.CertifiedEpoch is not null)
        .Select(known => FindObject(machine, known.Id) ?? FindShared(machine, known))
        .FirstOrDefault(found => found is not null && IsOn(found.Blob) && found.Blob.End > machine.Epoch);

    private static StoredObject? FindObject(LedgerMachine machine, ObjectId id) =>
        machine.FindBlobObject(id) is { } found ? new StoredObject(id, found) : null;

    /// <summary>A shared blob has an id of its own, which the transaction that certified it knows.</summary>
    private static StoredObject? FindShared(LedgerMachine machine, BlobObjectInfo known) =>
        machine.FindEffects(known.Event.TransactionDigest) is { Created: [.., ObjectId last] } ? FindObject(machine, last) : null;

    /// <summary>A blob object under the id that it is found by.</summary>
    internal sealed record StoredObject(ObjectId Id, BlobObject Blob);
}
