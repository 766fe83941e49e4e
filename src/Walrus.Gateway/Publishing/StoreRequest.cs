using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Publishing;

/// <summary>Finds space for a blob that is about to be registered.</summary>
internal interface ISpaceSource
{
    /// <summary>
    /// Calls <paramref name="register"/> with commands that create a reservation of the given size, and retries until it succeeds.
    /// </summary>
    Task<T> UseAsync<T>(ulong size, Func<TransactionBuilder, ObjectArgument, Task<T>> register);
}

/// <summary>The parameters for storing a blob (HTTP API 5.1).</summary>
internal sealed record StoreRequest
{
    /// <summary>The names of the query parameters.</summary>
    public static readonly string[] Parameters =
        ["epochs", "permanent", "deletable", "send_object_to", "share", "force", "reuse_resources", "encoding_type", "quilt_version"];

    /// <summary>The lifetime in epochs, counted from the current epoch.</summary>
    public required uint Epochs { get; init; }

    /// <summary>Whether the blob is permanent. Blobs are deletable by default.</summary>
    public required bool Permanent { get; init; }

    /// <summary>The account that receives the blob object.</summary>
    public required Address? Receiver { get; init; }

    /// <summary>Whether to share the blob object so that any account can extend it.</summary>
    public required bool Share { get; init; }

    /// <summary>Whether to store the blob even if a sufficient permanent copy is already certified.</summary>
    public required bool Force { get; init; }

    /// <summary>Whether to reuse storage and registered blobs that the publisher's account owns.</summary>
    public required bool ReuseResources { get; init; }

    public EncodingType Encoding { get; init; } = EncodingType.RS2;

    /// <summary>Whether a store gives up as soon as too many nodes are absent, and then deletes its registration.</summary>
    public bool FailsFast { get; init; }

    /// <summary>
    /// Whether the blob's id has never been in a transaction, because the content is encrypted with a new random key and this is its first
    /// store. Only such a blob may be uploaded before it is registered: nodes erase a blob's slivers when they learn of its deletion.
    /// </summary>
    public bool IsFresh { get; init; }

    /// <summary>Whether a full blob waits for every node that responds, and not only for a quorum.</summary>
    public bool AwaitsEveryNode { get; init; }

    /// <summary>Provides the reservation for a new blob object. If it is null, a reservation is purchased.</summary>
    public ISpaceSource? Space { get; init; }

    /// <summary>The attributes to set on the new blob object.</summary>
    public BlobAttributes Attributes { get; init; } = BlobAttributes.Empty;

    /// <summary>
    /// Distinguishes a retry from a separate upload of the same content. It is also included in <see cref="Attributes"/>.
    /// </summary>
    public IdempotencyKey? Key { get; init; }

    /// <summary>
    /// Returns a hash that identifies the requests for a blob that may share one result. It is the same on every gateway.
    /// </summary>
    public string Fingerprint(Address account, Epoch epoch, bool burns)
    {
        BcsWriter writer = new(128);
        writer.Value(account);
        writer.U32(epoch.Value);
        writer.U32(Epochs);
        writer.Option(Receiver, static (w, receiver) => w.Value(receiver));
        foreach (bool flag in (ReadOnlySpan<bool>)[Permanent, Share, Force, ReuseResources, burns])
            writer.Bool(flag);
        writer.Value(Attributes);
        return Convert.ToBase64String(SHA256.HashData(writer.Written.Span));
    }

    /// <summary>Parses the query of <c>PUT /v1/blobs</c> and <c>PUT /v1/quilts</c>, and rejects unknown parameters.</summary>
    /// <exception cref="RefusalException">
    /// A parameter is unknown, repeated or malformed, or both permanent and deletable are set.
    /// </exception>
    public static StoreRequest Parse(IQueryCollection query, uint defaultEpochs) =>
        Parse(QueryReader.Strict(query, Parameters), defaultEpochs);

    /// <summary>Parses the store parameters from a query that may contain other parameters too.</summary>
    public static StoreRequest Parse(QueryReader read, uint defaultEpochs)
    {
        bool permanent = read.Flag("permanent") ?? false;
        bool deletable = read.Flag("deletable") ?? false;
        StoreRequest request = new()
        {
            Epochs = read.Number("epochs") ?? defaultEpochs,
            Permanent = permanent,
            Receiver = read.Recipient("send_object_to"),
            Share = read.Flag("share") ?? false,
            Force = read.Flag("force") ?? false,
            ReuseResources = read.Flag("reuse_resources") ?? false,
            Encoding = read.Text("encoding_type") is { } encoding ? ParseEncoding(encoding) : EncodingType.RS2,
        };
        if (request.Share && request.Receiver is not null)
            throw RefusalException.Malformed("share and send_object_to cannot be combined");
        return permanent && deletable
            ? throw new RefusalException(
                ErrorStatus.InvalidArgument, "INVALID_BLOB_PERSISTENCE", "a blob cannot be both permanent and deletable")
            : request;
    }

    /// <summary>Rejects the other encodings for a quilt, whose files are laid out in the slivers of a full blob.</summary>
    /// <param name="subject">The kind of request, for the error message.</param>
    public void RequireFullEncoding(string subject)
    {
        if (Encoding != EncodingType.RS2)
            throw RefusalException.Malformed($"encoding_type '{Encoding.ToName()}' is not supported for {subject}; it must be RS2");
    }

    private static EncodingType ParseEncoding(string name) => EncodingNames.Find(name)
        ?? throw RefusalException.Malformed($"encoding_type '{name}' is not supported; it must be RS2, balanced or compact");
}
