using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading.Compact;

/// <summary>Gets rows of a column blob's columns from one node at a time, and records how each node behaves.</summary>
internal sealed class ColumnDownloader(
    VerifiedBlobMetadata metadata, SliverDownloader downloader, BoundedWork work, NodeReputation reputation)
{
    private const Axis ColumnAxis = CompactGeometry.ColumnAxis;

    // This covers the header of an entry in either kind of bundle.
    private const int MaxEntryOverhead = 16;

    // A timer can fire early. A request that is abandoned before it counts as slow would not make its node suspect.
    private static readonly TimeSpan TimerTolerance = TimeSpan.FromMilliseconds(20);

    private readonly CompactGeometry _geometry = metadata.Geometry;

    /// <summary>Returns the number of bytes that are transferred for each column. Only a whole column can be verified.</summary>
    public int BytesPerColumn(RowRange rows, bool verifies) => verifies ? _geometry.ColumnLength : rows.Count * _geometry.SymbolSize;

    public static int ColumnsPerRequest(int bytesPerColumn) =>
        Math.Clamp(SliverBundle.MaxBytes / (bytesPerColumn + MaxEntryOverhead), 1, SliverBundle.MaxSliversPerRead);

    public TimeSpan SlowAfter(int bytesPerColumn) => reputation.SlowAfter(bytesPerColumn) + TimerTolerance;

    /// <summary>Gets the rows of the columns that the node holds. Columns that turn out to be wrong are reported and omitted.</summary>
    /// <exception cref="StorageNodeException">The node failed, or has none of the columns.</exception>
    public async Task<IReadOnlyList<FetchedSliver>> GetAsync(
        CommitteeMember node, SliverIndex[] columns, RowRange rows, bool verifies, CancellationToken cancellationToken)
    {
        using NodeReputation.Watch watch = reputation.Begin(node, BytesPerColumn(rows, verifies));
        try
        {
            IReadOnlyList<FetchedSliver>? received = verifies || rows.Count == _geometry.Rows
                ? null
                : await downloader.TryGetSymbolsAsync(node, RequestFor(columns, rows), cancellationToken).ConfigureAwait(false);
            received ??= await GetFromWholeAsync(node, columns, rows, verifies, cancellationToken).ConfigureAwait(false);

            // Success clears the suspicion of a node, so it must not be recorded after a wrong column.
            if (received.Count == columns.Length)
                watch.Succeeded();
            return received;
        }
        catch (StorageNodeException exception)
        {
            reputation.Failed(node, metadata.BlobId, PairOf(columns[0]), ColumnAxis, exception);
            throw;
        }
    }

    /// <summary>Finds out which of the columns a node holds, by requesting one symbol of each.</summary>
    public async Task<SliverSource[]> ProbeAsync(CommitteeMember node, SliverIndex[] columns, CancellationToken timeout)
    {
        try
        {
            SymbolBundle request = RequestFor(columns, new RowRange(0, 1));
            FetchedSliver[] held = await downloader.TryGetSymbolsAsync(node, request, timeout).ConfigureAwait(false) ?? [];
            held.DisposeAll();
            return Array.ConvertAll(held, column => new SliverSource(column.Sliver.Index, node));
        }
        catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
        {
            // The node is not expected to hold these columns, and most former members are no longer running.
            return [];
        }
    }

    public void ReportWrong(SliverSource source)
    {
        string message = $"Column {source.Index} of blob {metadata.BlobId} does not match the blob's metadata.";
        InvalidNodeAnswerException cause = new(source.Node.Url, message);
        reputation.Failed(source.Node, metadata.BlobId, PairOf(source.Index), ColumnAxis, cause);
    }

    private static SliverPairIndex PairOf(SliverIndex column) => new(column.Value);

    private SymbolBundle RequestFor(SliverIndex[] columns, RowRange rows)
    {
        SliverIndex[] symbols = [.. SliverIndices.Between(rows.First, rows.First + rows.Count)];
        return new(metadata.BlobId, ColumnAxis, Array.ConvertAll(columns, PairOf), symbols) { SymbolSize = _geometry.SymbolSize };
    }

    /// <summary>Downloads whole columns, one bundle at a time, and keeps only the wanted rows.</summary>
    private async Task<List<FetchedSliver>> GetFromWholeAsync(
        CommitteeMember node, SliverIndex[] columns, RowRange rows, bool verifies, CancellationToken cancellationToken)
    {
        List<FetchedSliver> kept = new(columns.Length);
        try
        {
            foreach (SliverIndex[] group in columns.Chunk(ColumnsPerRequest(_geometry.ColumnLength)))
            {
                if (await downloader.TryGetBundleAsync(node, group, ColumnAxis, cancellationToken).ConfigureAwait(false) is { } bundle)
                {
                    await KeepAsync(bundle).ConfigureAwait(false);
                    continue;
                }

                foreach (SliverIndex index in group)
                {
                    FetchedSliver column = await downloader.GetAsync(node, index, ColumnAxis, cancellationToken).ConfigureAwait(false);
                    await KeepAsync([column]).ConfigureAwait(false);
                }
            }

            return kept;
        }
        catch
        {
            kept.DisposeAll();
            throw;
        }

        async Task KeepAsync(FetchedSliver[] whole) =>
            kept.AddRange((await RemoveWrongAsync(node, whole, verifies).ConfigureAwait(false)).Select(column => Trim(column, rows)));
    }

    /// <summary>Checks each column separately, because the blob may need the good columns of a node that has a bad one.</summary>
    private async Task<List<FetchedSliver>> RemoveWrongAsync(CommitteeMember node, FetchedSliver[] columns, bool verifies)
    {
        Sliver[] slivers = Array.ConvertAll(columns, static column => column.Sliver);
        SliverFault[] faults = verifies
            ? await work.RunAsync(() => CheckRoots(slivers), CancellationToken.None).ConfigureAwait(false)
            : Array.ConvertAll(slivers, sliver => SliverVerifier.CheckShape(sliver, metadata));
        List<FetchedSliver> valid = new(columns.Length);
        foreach ((FetchedSliver column, SliverFault fault) in columns.Zip(faults))
        {
            if (fault == SliverFault.None)
            {
                valid.Add(column);
                continue;
            }

            column.Dispose();
            ReportWrong(new SliverSource(column.Sliver.Index, node));
        }

        return valid;
    }

    private SliverFault[] CheckRoots(Sliver[] columns) =>
        SliverVerifier.Check(columns, metadata, new EncodingOptions { MaxDegreeOfParallelism = 1 });

    private FetchedSliver Trim(FetchedSliver column, RowRange rows)
    {
        if (rows.Count == _geometry.Rows)
            return column;
        using (column)
        {
            int size = _geometry.SymbolSize;
            PooledBytes copy = PooledBytes.Copy(column.Sliver.Data.Span.Slice(rows.First * size, rows.Count * size));
            return new FetchedSliver(copy, new Sliver(ColumnAxis, column.Sliver.Index, size, copy.Memory)) { Node = column.Node };
        }
    }
}
