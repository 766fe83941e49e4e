using Walrus.Client.Reading.Compact;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Client.Reading;

/// <summary>
/// Rebuilds a whole blob from any k1 primary slivers or any k2 secondary slivers (data plane 10.2), or a column blob from any k columns.
/// The slivers and the blob are held in memory at the same time.
/// </summary>
internal sealed class BlobRebuild(
    VerifiedBlobMetadata metadata, SliverFetcher fetcher, BoundedWork work, BlobReaderOptions options, TimeProvider time)
{
    private readonly List<StorageNodeException> _failures = [];

    private RedStuffParameters Parameters => metadata.Parameters;

    /// <summary>Returns the memory needed to rebuild a blob, in bytes.</summary>
    public static long MemoryOf(VerifiedBlobMetadata metadata)
    {
        long slivers = metadata.Parameters.ShardsToRead(metadata.EncodingType);
        return slivers * metadata.SliverLength(Axis.Primary) + metadata.UnencodedLength;
    }

    /// <summary>Rebuilds the blob. Takes ownership of <paramref name="slivers"/>, the primary slivers that were already fetched.</summary>
    /// <exception cref="BlobUnavailableException">Too few slivers are available.</exception>
    /// <exception cref="InconsistentBlobException">The blob does not pass the check.</exception>
    public async Task<NativeBlobTarget> RunAsync(List<FetchedSliver> slivers, ConsistencyCheck check, CancellationToken cancellationToken)
    {
        try
        {
            if (metadata.HasColumns)
            {
                FetchedColumns columns =
                    await fetcher.CreateCompactFetcher(time).FetchWholeAsync(verifies: true, cancellationToken).ConfigureAwait(false);
                slivers.AddRange(columns.ByIndex.Values);
                fetcher.Served.Add(slivers);
            }
            else if (!await GatherAsync(slivers, Axis.Primary, inBundles: true, cancellationToken).ConfigureAwait(false))
            {
                slivers.ForEach(sliver => sliver.Dispose());
                slivers.Clear();
                if (!await GatherAsync(slivers, Axis.Secondary, inBundles: true, cancellationToken).ConfigureAwait(false))
                    throw new BlobUnavailableException(metadata.BlobId, "too few slivers are available", _failures);
            }

            return await DecodeAsync(slivers, check, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            slivers.ForEach(sliver => sliver.Dispose());
        }
    }

    private async Task<bool> GatherAsync(List<FetchedSliver> slivers, Axis axis, bool inBundles, CancellationToken cancellationToken)
    {
        int needed = SliversNeeded(axis) - slivers.Count;
        if (needed <= 0)
            return true;
        HashSet<int> present = [.. slivers.Select(sliver => (int)sliver.Sliver.Index.Value)];
        // Systematic slivers come first, because they need no decoding. Slivers of nodes that failed come last.
        SliverIndex[] absent = [.. SliverIndices.Between(0, Parameters.Shards)
            .Where(index => !present.Contains(index.Value))
            .OrderBy(index => fetcher.IsSuspect(index, axis))];
        SliverIndex[][] bundles = [.. fetcher.Group(absent.Take(needed).Where(index => !fetcher.IsSuspect(index, axis)), axis)
            .Where(static group => group.Length > 1)
            .Take(inBundles ? options.GatheringRequests : 0)];
        HedgedRequests<FetchedSliver> gathering = new(
            needed, options.GatheringRequests, fetcher.SlowAfter(axis), time, static sliver => sliver.Dispose())
        {
            StartFirst = token => bundles.SelectMany(group => fetcher.FetchGroup(group, axis, token)),
        };
        IEnumerable<Func<CancellationToken, Task<FetchedSliver>>> candidates = absent.Except(bundles.SelectMany(static group => group))
            .Select(index => (Func<CancellationToken, Task<FetchedSliver>>)(token => fetcher.FetchAsync(index, axis, token)));
        IReadOnlyList<FetchedSliver>? answers = await gathering.RunAsync(candidates, cancellationToken).ConfigureAwait(false);
        // One invalid sliver fails its whole bundle, so retry without bundles in case the other slivers are enough.
        if (answers is null && bundles.Length > 0 && gathering.Failures.Exists(static failure => failure is InvalidNodeAnswerException))
            return await GatherAsync(slivers, axis, inBundles: false, cancellationToken).ConfigureAwait(false);
        _failures.AddRange(gathering.Failures);
        slivers.AddRange(answers ?? []);
        return answers is not null;
    }

    private int SliversNeeded(Axis axis) => axis == Axis.Primary ? Parameters.PrimarySymbols : Parameters.SecondarySymbols;

    private async Task<NativeBlobTarget> DecodeAsync(
        List<FetchedSliver> slivers, ConsistencyCheck check, CancellationToken cancellationToken)
    {
        NativeBlobTarget target = new(metadata.UnencodedLength);
        try
        {
            EncodingOptions encoding = new() { MaxDegreeOfParallelism = work.Slots, CancellationToken = cancellationToken };
            await work.RunAsync(
                () => new BlobDecoder(metadata).Decode([.. slivers.Select(sliver => sliver.Sliver)], target, check, encoding),
                cancellationToken).ConfigureAwait(false);
            return target;
        }
        catch
        {
            target.Dispose();
            throw;
        }
    }
}
