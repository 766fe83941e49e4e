using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Recovery;
using Walrus.Core.Signatures;
using Walrus.Node.Shards;

namespace Walrus.Node.Http;

/// <summary>Handles requests for recovery and decoding symbols (HTTP API 7.5).</summary>
internal sealed class SymbolHandlers(IStorageNode node, RequestSlots slots)
{
    public Task RecoveryAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        SymbolFilter filter = FilterOf(context);
        return slots.UseAsync(async () => await context.BcsAsync(await node.GetRecoverySymbolsAsync(blob, filter, context.RequestAborted)));
    }

    public Task DecodingAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        Axis axis = context.AxisOf("targetType")
            ?? throw RefusalException.Malformed("Failed to deserialize query string: missing field targetType");
        SliverIndex[] targets = [.. context.Indices("targetSlivers")];
        return slots.UseAsync(
            async () => await context.BcsAsync(await node.GetDecodingSymbolsAsync(blob, axis, targets, context.RequestAborted)));
    }

    private static SymbolFilter FilterOf(HttpContext context)
    {
        SymbolId[] cells = [.. context.Request.Query["id"].Select(Parse)];
        SliverIndex[] target = [.. context.Indices("targetSliver")];
        Axis? targetType = context.AxisOf("targetType"), proofAxis = context.AxisOf("proofAxis");
        if (cells.Length > 0 && (target.Length > 0 || targetType is not null))
            throw new StorageNodeRefusalException(
                StorageNodeReason.InvalidFilter,
                "the request may name symbols (id) or a target sliver (targetSliver and targetType), not both");
        if (cells.Length > 0)
            return new SymbolFilter.Cells(cells, proofAxis);
        if (target.Length != 1 || targetType is not { } axis)
            throw RefusalException.Malformed("Failed to deserialize query string: expected id, or targetSliver with targetType");
        return new SymbolFilter.Target(axis, target[0], proofAxis);
    }

    private static SymbolId Parse(string? text) => SymbolId.TryParse(text, out SymbolId id)
        ? id
        : throw RefusalException.Malformed("Failed to deserialize query string: id is not two indices joined by a hyphen");
}

/// <summary>Handles proofs that a blob is inconsistent (HTTP API 7.6).</summary>
internal sealed class InconsistencyHandlers(IStorageNode node, RequestBodies bodies, RequestSlots slots)
{
    public Task JudgeAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        Axis axis = context.Axis();
        return slots.UseAsync(async () =>
        {
            SignedMessage signed = await bodies.UseAsync(
                context, StorageNodeLimits.ProofBody(node.Parameters),
                proof => node.JudgeProofAsync(blob, axis, proof, context.RequestAborted));
            await context.SuccessAsync(StatusCodes.Status200OK, writer => JsonSerializer.Serialize(writer, signed));
        });
    }
}

/// <summary>Handles shard synchronisation requests from other nodes (HTTP API 7.8).</summary>
internal sealed class MigrationHandlers(IStorageNode node, RequestBodies bodies, RequestSlots slots)
{
    public Task SyncShardAsync(HttpContext context)
    {
        BlsPublicKey sender = SenderOf(context);
        return slots.UseAsync(async () =>
        {
            SignedMessage request =
                await bodies.UseAsync(context, StorageNodeLimits.OtherBody, body => ValueTask.FromResult(Parse(body.Span)));
            ShardAnswer answer = await node.SyncShardAsync(request, sender, context.RequestAborted);
            context.Response.ContentType = WalrusJson.BcsMediaType;
            context.Response.ContentLength = answer.Length;
            await answer.CopyToAsync(context.Response.Body, context.RequestAborted);
        });
    }

    private static BlsPublicKey SenderOf(HttpContext context)
    {
        string? header = context.Request.Headers.Authorization;
        if (string.IsNullOrEmpty(header))
            throw new RefusalException(
                StatusCodes.Status401Unauthorized, "the Authorization header with the sender's public key is missing");
        byte[] key = new byte[BlsPublicKey.Length];
        try
        {
            if (Convert.TryFromBase64String(header, key, out int length) && length == key.Length)
                return BlsPublicKey.Parse(key);
        }
        catch (ProtocolException)
        {
            // A curve point that is not a valid key is rejected in the same way as invalid Base64.
            throw NoKey();
        }

        throw NoKey();
    }

    private static SignedMessage Parse(ReadOnlySpan<byte> body)
    {
        try
        {
            return BcsFormat.FromBytes<SignedMessage>(body);
        }
        catch (ProtocolException exception)
        {
            throw RefusalException.Malformed($"the body is not a signed message: {exception.Message}");
        }
    }

    private static RefusalException NoKey() =>
        RefusalException.Malformed("the Authorization header is not a public key in base64");
}
