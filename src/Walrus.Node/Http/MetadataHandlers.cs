using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Http;

/// <summary>Handles requests for blob metadata (HTTP API 7.1).</summary>
internal sealed class MetadataHandlers(IStorageNode node, RequestBodies bodies)
{
    private static readonly StoreResponses PutAnswers =
        new("metadata successfully stored", "metadata already stored", "metadata buffered pending registration");

    public async Task GetAsync(HttpContext context) =>
        await context.BcsAsync(await node.GetMetadataAsync(context.Blob(), context.RequestAborted));

    public async Task PutAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        bool mayWait = context.Flag("pending");
        RequireBcs(context.Request.ContentType);
        StoreOutcome outcome = await bodies.UseAsync(
            context,
            StorageNodeLimits.OtherBody,
            body => mayWait
                ? node.PutPendingMetadataAsync(blob, body, context.RequestAborted)
                : node.PutMetadataAsync(blob, body, context.RequestAborted));
        await PutAnswers.WriteAsync(context, outcome);
    }

    public async Task StatusAsync(HttpContext context)
    {
        StoredStatus status = await node.MetadataStatusAsync(context.Blob(), context.RequestAborted);
        await context.SuccessAsync(StatusCodes.Status200OK, status.WireName());
    }

    private static void RequireBcs(string? contentType)
    {
        if (string.IsNullOrEmpty(contentType))
            return;
        if (!MediaTypeHeaderValue.TryParse(contentType, out MediaTypeHeaderValue? type)
            || !type.MediaType.Equals(WalrusJson.BcsMediaType, StringComparison.OrdinalIgnoreCase))
            throw new StorageNodeRefusalException(
                StorageNodeReason.InvalidContentType, $"the content type of metadata must be {WalrusJson.BcsMediaType}");
    }
}
