using System.Buffers;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>
/// Downloads slivers or symbols of one blob from a node, or borrows them if the node is in this process. It parses the responses, but does
/// not verify their content. Failures throw a <see cref="StorageNodeException"/>.
/// </summary>
internal sealed class SliverDownloader(VerifiedBlobMetadata metadata, StorageNodeClients clients)
{
    private BlobId Blob => metadata.BlobId;

    /// <summary>Returns the size of a sliver in a bundle.</summary>
    public int EntryLength(Axis axis) => SliverBundle.TagLength + Sliver.BcsLength(metadata.SliverLength(axis));

    public async Task<FetchedSliver> GetAsync(CommitteeMember node, SliverIndex index, Axis axis, CancellationToken cancellationToken)
    {
        SliverPairIndex pair = metadata.Parameters.PairOf(index, axis);
        PooledBytes body = await clients.For(node).GetSliverAsync(metadata, pair, axis, cancellationToken).ConfigureAwait(false);
        return Unpack(node, body, () => RequireRequested([Sliver.FromBytes(body.Memory, axis)], [index], axis))[0];
    }

    /// <summary>Gets the requested slivers that the node holds. Returns null if they must be fetched individually.</summary>
    public async Task<FetchedSliver[]?> TryGetBundleAsync(
        CommitteeMember node, SliverIndex[] group, Axis axis, CancellationToken cancellationToken)
    {
        StorageNodeClient client = clients.For(node);
        IEnumerable<SliverPairIndex> pairs = group.Select(index => metadata.Parameters.PairOf(index, axis));
        if (client.FindInProcess() is { } own
            && await own.TryLendAsync(Blob, axis, pairs, cancellationToken).ConfigureAwait(false) is { } lent)
            return Unpack(node, lent.Buffers, () => RequireRequested(lent.Slivers.Select(bcs => Sliver.FromBytes(bcs, axis)), group, axis));
        if (group.Length == 1)
            return null;

        int limit = group.Length * EntryLength(axis);
        PooledBytes? body = await client.Bundles.TryGetAsync(Blob, axis, pairs, limit, cancellationToken).ConfigureAwait(false);
        return body is null ? null : Unpack(node, body, () => RequireRequested(ParseBundle(body.Memory), group, axis));
    }

    /// <summary>Gets slivers that contain only the requested symbols. Returns null if the node serves only whole slivers.</summary>
    public async Task<FetchedSliver[]?> TryGetSymbolsAsync(CommitteeMember node, SymbolBundle request, CancellationToken cancellationToken)
    {
        StorageNodeClient client = clients.For(node);
        IMemoryOwner<byte>? body =
            client.FindInProcess() is { } own ? await own.TryLendAsync(request, cancellationToken).ConfigureAwait(false) : null;
        body ??= await client.Bundles.TryGetAsync(request, metadata.SymbolSize, cancellationToken).ConfigureAwait(false);
        return body is null ? null : Unpack(node, body, () => request.Parse(body.Memory, metadata.Parameters, metadata.SymbolSize));
    }

    private static List<Sliver> RequireRequested(IEnumerable<Sliver> received, SliverIndex[] group, Axis axis)
    {
        List<Sliver> slivers = [.. received];
        return slivers.Find(sliver => sliver.Axis != axis || !group.Contains(sliver.Index)) is { } other
            ? throw new BcsException($"{other.Axis} sliver {other.Index} was not asked for.")
            : slivers;
    }

    private IEnumerable<Sliver> ParseBundle(ReadOnlyMemory<byte> body)
    {
        SliverBundle bundle = SliverBundle.Parse(body, metadata.Parameters);
        return bundle.Metadata.IsEmpty
            ? bundle.Slivers.Select(static entry => entry.Sliver)
            : throw new BcsException("The metadata was not asked for.");
    }

    /// <summary>Parses a response into slivers that share the ownership of its buffer.</summary>
    private FetchedSliver[] Unpack(CommitteeMember node, IDisposable body, Func<List<Sliver>> parse)
    {
        using SharedBuffer buffer = new(body);
        try
        {
            return [.. parse().Select(sliver => new FetchedSliver(buffer.Share(), sliver) { Node = node })];
        }
        catch (BcsException exception)
        {
            throw new InvalidNodeAnswerException(node.Url, $"The response for blob {Blob} is wrong: {exception.Message}", exception);
        }
    }
}
