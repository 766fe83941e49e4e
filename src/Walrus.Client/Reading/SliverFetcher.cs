using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.Reading.Compact;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>Gets slivers of one blob from the nodes that hold them, and verifies them.</summary>
internal sealed class SliverFetcher(
    VerifiedBlobMetadata metadata, CommitteeSnapshot committee, StorageNodeClients clients,
    BoundedWork work, NodeReputation reputation, KnownSlivers? known = null)
{
    // The timeout is divided by this for a node that was recently slow.
    private const int SuspectTimeoutDivisor = 8;

    // A bundle is smaller than the prefetch window, so that one bundle is verified while the next is in transit.
    private const int BundleBytes = 1 << 20;

    // The bundle size for in-process nodes, where a request costs little more than its disk read. It is just under the sliver store's
    // maximum read size.
    private const int LocalBundleBytes = 2030 << 10;

    // The smallest prefetch windows at which in-process reads are still efficient. Reads that may recover slivers need the larger one.
    private const int NarrowWindowBytes = 1 << 20, NarrowRecoveryBytes = 4 << 20;

    private readonly SliverDownloader _downloader = new(metadata, clients);
    private readonly SliverVerificationQueue _verification = new(metadata, work);
    private readonly ConcurrentDictionary<(SliverIndex, Axis), bool> _failed = new();

    /// <summary>
    /// Whether Merkle root checks are skipped because the caller authenticates the content. Slivers are then checked only for their shape,
    /// unless their node is suspect.
    /// </summary>
    public bool SkipsRoots { get; init; }

    /// <summary>The node that is reading the blob to repair its own slivers. It is queried last.</summary>
    public ObjectId? Healing { get; init; }

    /// <summary>The bytes that each node has served so far.</summary>
    public ServedTally Served { get; } = new();

    public bool IsLocal { get; } = clients.AreLocal(committee);

    private RedStuffParameters Parameters => metadata.Parameters;

    private BlobId Blob => metadata.BlobId;

    /// <summary>Whether this sliver failed before, or its node failed recently or is the healing node.</summary>
    public bool IsSuspect(SliverIndex index, Axis axis) =>
        _failed.ContainsKey((index, axis)) || reputation.IsSuspect(HolderOf(index, axis)) || HolderOf(index, axis).NodeId == Healing;

    /// <summary>Whether <see cref="FetchGroup"/> would skip this sliver, because its node is down.</summary>
    public bool Skips(SliverIndex index, Axis axis) => committee.Fallback is null && reputation.IsDown(HolderOf(index, axis));

    /// <summary>Returns the time after which a response for this sliver is considered slow.</summary>
    public TimeSpan SlowAfter(SliverIndex index, Axis axis) => SlowAfter(axis) / (IsSuspect(index, axis) ? SuspectTimeoutDivisor : 1);

    /// <summary>Returns the time after which a response for any sliver of this axis is considered slow.</summary>
    public TimeSpan SlowAfter(Axis axis) => reputation.SlowAfter(metadata.SliverLength(axis));

    /// <summary>Returns the prefetch size, up to a limit. Local reads that skip hashing use a small window when memory is scarce.</summary>
    public int WindowBytes(int limit, bool isMemoryAmple) => SkipsRoots && IsLocal && !isMemoryAmple
        ? Math.Min(limit, committee.Members.All(IsInProcess) ? NarrowWindowBytes : NarrowRecoveryBytes)
        : limit;

    /// <summary>Returns the maximum number of slivers of this axis in one request.</summary>
    public int SliversPerRequest(Axis axis) =>
        Math.Clamp((IsLocal ? LocalBundleBytes : BundleBytes) / _downloader.EntryLength(axis), 1, SliverBundle.MaxSliversPerRead);

    /// <summary>Groups slivers so that each group can be fetched from one node with a single request.</summary>
    public IEnumerable<SliverIndex[]> Group(IEnumerable<SliverIndex> indices, Axis axis) => indices
        .GroupBy(index => HolderOf(index, axis))
        .SelectMany(share => share.Chunk(clients.For(share.Key).Bundles.IsOffered ? SliversPerRequest(axis) : 1));

    /// <summary>
    /// Starts to fetch a <see cref="Group"/> of slivers that are not essential, because other slivers can replace them. A node that was
    /// recently unreachable is skipped.
    /// </summary>
    /// <returns>A task for each sliver, as from <see cref="FetchAsync(SliverIndex, Axis, CancellationToken)"/>.</returns>
    public Task<FetchedSliver>[] FetchGroup(SliverIndex[] group, Axis axis, CancellationToken cancellationToken)
    {
        CommitteeMember holder = HolderOf(group[0], axis);
        if (holder.NodeId == Healing || (committee.Fallback is null && !reputation.IsWorthTrying(holder)))
        {
            NodeUnreachableException skipped = new(holder.Url, UnreachableKind.Refused, "It could not be reached a moment ago.");
            return [.. Enumerable.Repeat(Task.FromException<FetchedSliver>(skipped), group.Length)];
        }

        Task<FetchedSliver?[]>? bundle =
            group.Length > 1 || IsInProcess(holder) ? FetchBundleAsync(holder, group, axis, cancellationToken) : null;
        return [.. group.Select((index, position) => FetchAsync(index, axis, bundle, position, cancellationToken))];
    }

    /// <summary>Fetches a sliver from the node that holds its shard, or from the fallback committee while shards are moving.</summary>
    /// <exception cref="StorageNodeException">The node failed, or returned an invalid sliver.</exception>
    public Task<FetchedSliver> FetchAsync(SliverIndex index, Axis axis, CancellationToken cancellationToken) =>
        FetchAsync(index, axis, bundle: null, 0, cancellationToken);

    /// <summary>Creates the object that recovers this read's missing slivers.</summary>
    public CrossingRecovery CreateRecovery(TimeProvider time) => new(metadata, committee, clients, work, reputation, this, time);

    /// <summary>Creates the object that fetches this read's columns, if the blob is compact.</summary>
    public CompactFetcher CreateCompactFetcher(TimeProvider time, params IEnumerable<ObjectId> askedLast)
    {
        ColumnSources sources = new(Blob, committee, reputation, askedLast);
        return new CompactFetcher(metadata, sources, new ColumnDownloader(metadata, _downloader, work, reputation), time);
    }

    public CommitteeMember HolderOf(SliverIndex index, Axis axis) => committee.HolderOf(Parameters.PairOf(index, axis), Blob);

    private bool IsInProcess(CommitteeMember node) => clients.For(node).FindInProcess() is not null;

    private bool PassesByShape(CommitteeMember node, params Sliver[] slivers) =>
        SkipsRoots && !reputation.IsSuspect(node) && slivers.All(sliver => SliverVerifier.CheckShape(sliver, metadata) == SliverFault.None);

    private async Task<FetchedSliver> FetchAsync(
        SliverIndex index, Axis axis, Task<FetchedSliver?[]>? bundle, int position, CancellationToken cancellationToken)
    {
        SliverPairIndex pair = Parameters.PairOf(index, axis);
        CommitteeMember holder = committee.HolderOf(pair, Blob);
        CommitteeMember other = committee.Fallback?.HolderOf(pair, Blob) ?? holder;
        try
        {
            if (bundle is not null && (await bundle.ConfigureAwait(false))[position] is { } bundled)
                return bundled;
            // A sliver that the bundle omitted is also requested individually, so that the node reports the reason.
            return await FetchAsync(holder, pair, axis, cancellationToken).ConfigureAwait(false);
        }
        catch (StorageNodeException) when (other.NodeId != holder.NodeId)
        {
            return await FetchAsync(other, pair, axis, cancellationToken).ConfigureAwait(false);
        }
        catch (StorageNodeException)
        {
            _failed.TryAdd((index, axis), true);
            throw;
        }
    }

    private async Task<FetchedSliver> FetchAsync(CommitteeMember node, SliverPairIndex pair, Axis axis, CancellationToken cancellationToken)
    {
        using NodeReputation.Watch watch = reputation.Begin(node, metadata.SliverLength(axis));
        try
        {
            SliverIndex index = Parameters.SliverOf(pair, axis);
            FetchedSliver sliver = await _downloader.GetAsync(node, index, axis, cancellationToken).ConfigureAwait(false);
            await VerifyAsync(node, sliver, pair, axis).ConfigureAwait(false);
            watch.Succeeded();
            Served.Add(node.NodeId, Sliver.BcsLength(sliver.Sliver.Data.Length));
            return sliver;
        }
        catch (StorageNodeException exception)
        {
            reputation.Failed(node, Blob, pair, axis, exception);
            throw;
        }
    }

    private async Task VerifyAsync(CommitteeMember node, FetchedSliver fetched, SliverPairIndex pair, Axis axis)
    {
        try
        {
            Sliver sliver = fetched.Sliver;
            if (!PassesByShape(node, sliver) && known?.Contains(metadata, sliver) != true)
            {
                await _verification.VerifyAsync(sliver).ConfigureAwait(false);
                known?.AddVerified(metadata, sliver);
            }
        }
        catch (Exception e)
        {
            fetched.Dispose();
            if (e is ProtocolException)
                throw new InvalidNodeAnswerException(node.Url, $"The {axis} sliver of pair {pair} of blob {Blob} is wrong: {e.Message}", e);
            throw;
        }
    }

    /// <summary>
    /// Fetches a group as one bundle. An entry is null if the node omitted it or does not support bundles. One invalid sliver fails the
    /// whole bundle.
    /// </summary>
    private async Task<FetchedSliver?[]> FetchBundleAsync(
        CommitteeMember node, SliverIndex[] group, Axis axis, CancellationToken cancellationToken)
    {
        FetchedSliver?[] fetched = new FetchedSliver?[group.Length];
        SliverIndex blamed = group[0];
        using NodeReputation.Watch watch = reputation.Begin(node, metadata.SliverLength(axis));
        try
        {
            if (await _downloader.TryGetBundleAsync(node, group, axis, cancellationToken).ConfigureAwait(false) is not { } received)
                return fetched;
            Sliver[] slivers = Array.ConvertAll(received, static sliver => sliver.Sliver);
            // Verification is not cancelled, because a reader that stops waiting can still use the slivers that have arrived.
            if (!PassesByShape(node, slivers)
                && await work.RunAsync(() => FindWrong(slivers), CancellationToken.None).ConfigureAwait(false) is { } wrong)
            {
                received.DisposeAll();
                blamed = wrong.Index;
                throw InvalidBundle(node, new InvalidSliverException(wrong.Fault, axis, blamed, Blob));
            }

            foreach (FetchedSliver sliver in received)
                fetched[Array.IndexOf(group, sliver.Sliver.Index)] = sliver;
            watch.Succeeded();
            if (slivers.Length > 0)
                Served.Add(node.NodeId, slivers.Length * Sliver.BcsLength(metadata.SliverLength(axis)));
            return fetched;
        }
        catch (StorageNodeException exception)
        {
            reputation.Failed(node, Blob, Parameters.PairOf(blamed, axis), axis, exception);
            throw;
        }
    }

    /// <summary>Returns the first invalid sliver, or null if all are valid.</summary>
    public (SliverIndex Index, SliverFault Fault)? FindWrong(Sliver[] slivers)
    {
        Sliver[] unknown = Array.FindAll(slivers, sliver => known?.Contains(metadata, sliver) != true);
        SliverFault[] faults = SliverVerifier.Check(unknown, metadata, new EncodingOptions { MaxDegreeOfParallelism = work.Slots });
        for (int i = 0; i < faults.Length; i++)
        {
            if (faults[i] != SliverFault.None)
                return (unknown[i].Index, faults[i]);
            known?.AddVerified(metadata, unknown[i]);
        }

        return null;
    }

    private InvalidNodeAnswerException InvalidBundle(CommitteeMember node, ProtocolException cause) =>
        new(node.Url, $"A bundle of slivers of blob {Blob} is wrong: {cause.Message}", cause);
}
