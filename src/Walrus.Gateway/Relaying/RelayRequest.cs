using System.Buffers;
using System.Buffers.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Gateway.Http;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Relaying;

/// <summary>A request to the relay (HTTP API 8).</summary>
/// <param name="Blob">The blob id that the body must encode to.</param>
/// <param name="Persistence">Whether the client registered the blob as permanent or deletable.</param>
internal sealed record RelayRequest(BlobId Blob, BlobPersistence Persistence)
{
    private const int NonceBytes = 32;

    /// <summary>Parses the query string of a relay request.</summary>
    /// <exception cref="RefusalException">A parameter is unknown, missing or malformed.</exception>
    public static RelayRequest Parse(IQueryCollection query)
    {
        QueryReader read = QueryReader.Strict(query, "blob_id", "deletable_blob_object", "tx_id", "nonce", "encoding_type");
        string id = read.Text("blob_id") ?? throw RefusalException.Malformed("query parameter 'blob_id' is missing");
        if (!BlobId.TryParse(id, out BlobId blob))
            throw RefusalException.Malformed($"query parameter 'blob_id' must be a blob id, not '{id}'");
        if (read.Text("encoding_type") is { } encoding
            && !string.Equals(encoding, nameof(EncodingType.RS2), StringComparison.OrdinalIgnoreCase))
            throw RefusalException.Malformed($"encoding_type '{encoding}' is not supported; it must be RS2");
        // No tip is required, so the proof of a tip is optional. It is still validated, because a malformed one indicates a mistake.
        if (read.Text("tx_id") is { } transaction && !TransactionDigest.TryParse(transaction, out _))
            throw RefusalException.Malformed($"query parameter 'tx_id' must be a transaction digest, not '{transaction}'");
        if (read.Text("nonce") is { } nonce && !IsNonce(nonce))
            throw RefusalException.Malformed($"query parameter 'nonce' must be {NonceBytes} bytes in URL-safe base64, not '{nonce}'");
        return new RelayRequest(
            blob,
            read.Text("deletable_blob_object") is { } text ? BlobPersistence.Deletable(ParseObject(text)) : BlobPersistence.Permanent);
    }

    /// <summary>Creates the error for a blob that is not registered as the request claims. Relay clients expect status 500.</summary>
    public RefusalException NotRegistered() => new(StatusCodes.Status500InternalServerError, Persistence.DeletableObject is { } deletable
        ? $"blob {Blob} is not registered as the deletable object {deletable}"
        : $"blob {Blob} is not registered as permanent; name the object of a deletable one in deletable_blob_object");

    private static ObjectId ParseObject(string text) => ObjectId.TryParse(text, out ObjectId id)
        ? id
        : throw RefusalException.Malformed($"query parameter 'deletable_blob_object' must be an object id, not '{text}'");

    private static bool IsNonce(string text)
    {
        Span<byte> bytes = stackalloc byte[NonceBytes + 1];
        return Base64Url.DecodeFromChars(text, bytes, out _, out int written) == OperationStatus.Done && written == NonceBytes;
    }
}
