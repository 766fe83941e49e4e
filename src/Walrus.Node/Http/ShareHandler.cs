using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Node.Services;

namespace Walrus.Node.Http;

/// <summary>A storage node that accepts a <see cref="NodeShare"/> from a gateway that has its key.</summary>
internal interface IShareNode
{
    /// <summary>The node's protocol key in the current epoch.</summary>
    BlsSecretKey Key { get; }

    /// <inheritdoc cref="IBundleNode.PutBundleAsync"/>
    ValueTask<StoreOutcome> PutBundleAsync(
        BlobId blob, ReadOnlyMemory<byte> body, BundleSource source, CancellationToken cancellationToken);

    /// <summary>Makes the checks of a confirmation, waits for the sync, and returns the message without signing it.</summary>
    /// <exception cref="StorageNodeRefusalException">NotRegistered, InvalidBlob, MissingSlivers.</exception>
    Task<byte[]> ConfirmUnsignedAsync(BlobId blob, BlobPersistence persistence, bool isRegistered);
}

/// <summary>Stores a <see cref="NodeShare"/> bundle by bundle as it arrives, and answers with a receipt.</summary>
internal sealed class ShareHandler(IShareNode node, RequestBodies bodies)
{
    public async Task PutAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        BlsSecretKey key = node.Key;
        RequireToken(context, NodeShare.Token(key, blob));
        BlobPersistence persistence = BundleHandlers.Persistence(context) ?? throw RefusalException.Malformed("confirm is missing");
        bool isOwn = context.Features.Get<IInProcessConnection>() is not null;
        BundleSource source = new(isOwn, IsRegistered: !context.Flag("unregistered"));
        await bodies.UseEachAsync(
            context, NodeShare.MaxBytes, SliverBundle.MaxBytes,
            bundle => node.PutBundleAsync(blob, bundle, source, context.RequestAborted));

        byte[] receipt = NodeShare.Receipt(key, await node.ConfirmUnsignedAsync(blob, persistence, source.IsRegistered));
        context.Response.ContentType = WalrusJson.BcsMediaType;
        context.Response.ContentLength = receipt.Length;
        await context.Response.Body.WriteAsync(receipt, context.RequestAborted);
    }

    private static void RequireToken(HttpContext context, string expected)
    {
        string given = context.Request.Headers[NodeShare.TokenHeader].ToString();
        if (!CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(given.AsSpan()), MemoryMarshal.AsBytes(expected.AsSpan())))
            throw new RefusalException(StatusCodes.Status403Forbidden, "only a gateway of this node's own cluster may send a share");
    }
}
