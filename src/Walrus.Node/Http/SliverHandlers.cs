using Microsoft.AspNetCore.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Http;

/// <summary>Handles sliver uploads and downloads (HTTP API 7.2).</summary>
internal sealed class SliverHandlers(IStorageNode node, RequestBodies bodies)
{
    private static readonly StoreResponses PutAnswers =
        new("sliver stored successfully", "sliver already stored", "sliver buffered pending registration");

    public async Task GetAsync(HttpContext context)
    {
        SliverPath path = SliverPath.Of(context, node);
        await context.BcsAsync(await node.GetSliverAsync(path.Blob, path.Pair, path.Axis, context.RequestAborted));
    }

    public async Task PutAsync(HttpContext context)
    {
        SliverPath path = SliverPath.Of(context, node);
        bool mayWait = context.Flag("pending");
        StoreOutcome outcome = await bodies.UseAsync(
            context,
            StorageNodeLimits.SliverBody(node.Parameters),
            body => mayWait
                ? node.PutPendingSliverAsync(path.Blob, path.Pair, path.Axis, body, context.RequestAborted)
                : node.PutSliverAsync(path.Blob, path.Pair, path.Axis, body, context.RequestAborted));
        await PutAnswers.WriteAsync(context, outcome);
    }

    public async Task StatusAsync(HttpContext context)
    {
        SliverPath path = SliverPath.Of(context, node);
        StoredStatus status = await node.SliverStatusAsync(path.Blob, path.Pair, path.Axis, context.RequestAborted);
        await context.SuccessAsync(StatusCodes.Status200OK, status.WireName());
    }

    private readonly record struct SliverPath(BlobId Blob, SliverPairIndex Pair, Axis Axis)
    {
        // The type is parsed before the pair, so that a malformed value is reported before an out-of-range index.
        public static SliverPath Of(HttpContext context, IStorageNode node)
        {
            BlobId blob = context.Blob();
            Axis axis = context.Axis();
            return new SliverPath(blob, context.Pair(node.Parameters), axis);
        }
    }
}
