using System.Buffers;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Node.Http;

/// <summary>
/// A storage node that also accepts and serves a <see cref="SliverBundle"/>. Other nodes expose only the official routes.
/// </summary>
internal interface IBundleNode : IStorageNode
{
    /// <summary>
    /// Verifies the entries that the node lacks, and stores them only if all are valid. Slivers that this process has encoded itself
    /// (<paramref name="isOwn"/>) are checked only for their shape.
    /// </summary>
    /// <exception cref="StorageNodeRefusalException">
    /// The same reasons as for metadata and single slivers, and InvalidSliver if the body cannot be decoded.
    /// </exception>
    ValueTask<StoreOutcome> PutBundleAsync(BlobId blob, ReadOnlyMemory<byte> body, bool isOwn, CancellationToken cancellationToken);

    /// <summary>Returns the requested slivers that the node holds, in the order of the pairs.</summary>
    /// <exception cref="StorageNodeRefusalException">SliverNotFound when it holds none; ForbiddenBlob, IndexOutOfRange,
    /// SliverCountExceedsLimit.</exception>
    ValueTask<LentSlivers> GetBundleAsync(
        BlobId blob, Axis axis, IReadOnlyList<SliverPairIndex> pairs, CancellationToken cancellationToken);

    /// <summary>Returns symbols of the requested slivers that the node holds, or null if its store can only read whole slivers.</summary>
    /// <exception cref="StorageNodeRefusalException">The same reasons as for slivers, and RecoverySymbolOutOfRange.</exception>
    ValueTask<IMemoryOwner<byte>?> GetSymbolsAsync(SymbolBundle request, CancellationToken cancellationToken);
}

/// <summary>Marks a connection that comes from this process. Only a transport can set this feature, so a client cannot forge it.</summary>
internal interface IInProcessConnection;

/// <summary>Handles requests that transfer several slivers of a blob at once.</summary>
internal sealed class BundleHandlers(IBundleNode node, RequestBodies bodies)
{
    // A piece of this size is still in the processor's cache when it is encrypted and sent.
    private const int FlushBytes = 256 << 10;

    public async Task GetAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        Axis axis = context.AxisOf("type") ?? throw Malformed("type is missing");
        using LentSlivers lent = await node.GetBundleAsync(blob, axis, Pairs(context), context.RequestAborted);
        context.Response.ContentType = WalrusJson.BcsMediaType;
        context.Response.ContentLength = lent.Slivers.Sum(static sliver => SliverBundle.TagLength + sliver.Length);
        if (HttpMethods.IsHead(context.Request.Method))
            return;

        await context.Response.StartAsync(context.RequestAborted);
        foreach (ReadOnlyMemory<byte>[] piece in lent.Slivers.Chunk(Math.Max(FlushBytes / lent.Slivers[0].Length, 1)))
        {
            foreach (ReadOnlyMemory<byte> sliver in piece)
                SliverBundle.WriteEntry(axis, sliver.Span, context.Response.BodyWriter);
            await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        }
    }

    public async Task GetSymbolsAsync(HttpContext context)
    {
        Axis axis = context.AxisOf("type") ?? throw Malformed("type is missing");
        SliverIndex[] symbols = [.. Numbers(context, "symbols").Order().Select(static symbol => new SliverIndex(symbol))];
        SymbolBundle request = new(context.Blob(), axis, Pairs(context), symbols) { SymbolSize = SymbolSize(context) };
        await context.BcsAsync(
            await node.GetSymbolsAsync(request, context.RequestAborted)
            ?? throw new RefusalException(StatusCodes.Status501NotImplemented, "this node's store reads only whole slivers"));
    }

    public async Task PutAsync(HttpContext context)
    {
        BlobId blob = context.Blob();
        BlobPersistence? confirm = Persistence(context);
        bool isOwn = context.Features.Get<IInProcessConnection>() is not null;
        StoreOutcome outcome = await bodies.UseAsync(
            context, SliverBundle.MaxBytes, body => node.PutBundleAsync(blob, body, isOwn, context.RequestAborted));
        SignedMessage? signed = confirm is { } persistence
            ? await node.ConfirmAsync(blob, persistence, TimeSpan.Zero, context.RequestAborted)
            : null;
        await ConfirmationHandlers.WriteAsync(
            context, outcome == StoreOutcome.Stored ? StatusCodes.Status201Created : StatusCodes.Status200OK, signed);
    }

    /// <summary>Reads the registration that the request wants confirmed, or null if it wants no confirmation.</summary>
    public static BlobPersistence? Persistence(HttpContext context) => context.Request.Query["confirm"] switch
    {
        [] => null,
        ["permanent"] => BlobPersistence.Permanent,
        [var text] when ObjectId.TryParse(text, out ObjectId deletable) => BlobPersistence.Deletable(deletable),
        _ => throw Malformed("confirm is neither permanent nor the id of one object"),
    };

    private static int? SymbolSize(HttpContext context) => context.Request.Query["symbol_size"] switch
    {
        [] => null,
        [var text] when ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort size) && size > 0 => size,
        _ => throw Malformed("symbol_size is not a number from 1 to 65535"),
    };

    private static SliverPairIndex[] Pairs(HttpContext context) =>
        [.. Numbers(context, "pairs").Select(static pair => new SliverPairIndex(pair))];

    /// <summary>Parses a comma-separated list of numbers from the query, and removes duplicates.</summary>
    private static IEnumerable<ushort> Numbers(HttpContext context, string name)
    {
        string[] texts = context.Request.Query[name].ToString().Split(',');
        if (texts.Length > SliverBundle.MaxSliversPerRead)
        {
            throw new StorageNodeRefusalException(
                StorageNodeReason.SliverCountExceedsLimit,
                $"{texts.Length} {name} exceed the limit of {SliverBundle.MaxSliversPerRead} for one request");
        }

        return texts.Select(Parse).Distinct();

        ushort Parse(string text) => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number)
            ? number
            : throw Malformed($"{name} is not a comma-separated list of 16-bit numbers");
    }

    private static RefusalException Malformed(string cause) => RefusalException.Malformed($"Failed to deserialize query string: {cause}");
}
