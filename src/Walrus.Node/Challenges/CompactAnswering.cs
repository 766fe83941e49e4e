using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Reads the symbols that a round picks from a node's column blobs. It reads whole columns, because a symbol's Merkle path depends on all
/// of its column.
/// </summary>
internal sealed class CompactAnswering(CompactQuestion question, IReadOnlyList<ShardIndex> shards, ISliverStore store, BoundedWork work)
{
    // A hard disk reads about this many bytes in the time of a seek.
    private const int SeekBytes = 1_500_000;

    private readonly Dictionary<ShardIndex, PickedSymbol[]> _symbols = shards.ToDictionary(
        static shard => shard, static _ => Enumerable.Repeat(PickedSymbol.Absent, CompactQuestion.PicksPerShard).ToArray());

    private readonly ConcurrentQueue<SliverCorruptedException> _damage = new();

    /// <summary>Adds each shard's symbols to its pairwise answers.</summary>
    public async Task<NodeAnswers> AddToAsync(NodeAnswers pairwise, CancellationToken cancellationToken)
    {
        SymbolPick[] picks = [.. shards.SelectMany(question.PicksOf)];
        await BlockReader.ForEachDiskAsync(
            store, picks.GroupBy(static pick => pick.Blob), static blob => blob.Key, ReadAsync, cancellationToken);

        ImmutableArray<ShardAnswers> answers =
            [.. pairwise.Shards.Select(own => own with { Compact = question.Answer(own.Shard, [.. _symbols[own.Shard]]) })];
        IEnumerable<SliverKey> absent = picks
            .Where(pick => _symbols[pick.Shard][pick.Index].IsAbsent)
            .Select(static pick => KeyOf(pick.Blob, pick.Shard));
        IEnumerable<SliverKey> damaged = _damage.Select(static damage => damage.Key).OfType<SliverKey>();
        return pairwise with { Shards = answers, Absent = [.. absent.Distinct()], Damaged = [.. damaged] };
    }

    private async Task ReadAsync(IGrouping<BlobId, SymbolPick> blob, CancellationToken cancellationToken)
    {
        ILookup<ShardIndex, SymbolPick> picks = blob.ToLookup(static pick => pick.Shard);
        if (picks.Max(shard => store.FindSliverLength(KeyOf(blob.Key, shard.Key))) is not int length || length == 0)
            return;
        foreach (SliverKey[] run in ListColumns(blob.Key, picks, length).Chunk(Math.Max(1, BlockReader.BytesAtOnce / length)))
        {
            using StoredSlivers stored = await store.ReadSliversAsync(run, cancellationToken);
            foreach (SliverCorruptedException damage in stored.Damaged)
                _damage.Enqueue(damage);
            await work.RunAsync(() => TakeSymbols(run, stored, picks), cancellationToken);
        }
    }

    /// <summary>Lists the picked columns in their order on disk, and those between them that cost less to read than to skip.</summary>
    private List<SliverKey> ListColumns(BlobId blob, ILookup<ShardIndex, SymbolPick> picks, long columnLength)
    {
        List<SliverKey> columns = [];
        List<SliverKey> gap = [];
        foreach (ShardIndex shard in shards.OrderBy(shard => question.Parameters.PairOf(shard, blob)))
        {
            if (!picks.Contains(shard))
            {
                gap.Add(KeyOf(blob, shard));
                continue;
            }

            if (columns.Count > 0 && gap.Count * columnLength < SeekBytes)
                columns.AddRange(gap);
            columns.Add(KeyOf(blob, shard));
            gap.Clear();
        }

        return columns;
    }

    private void TakeSymbols(SliverKey[] run, StoredSlivers stored, ILookup<ShardIndex, SymbolPick> picks)
    {
        foreach ((int index, SliverKey key) in run.Index())
        {
            if (!picks.Contains(key.Shard) || !stored.TryGet(index, out ReadOnlyMemory<byte> bytes) || Parse(bytes) is not { } column)
                continue;
            MerkleTree tree = CompactColumns.TreeOf(column);
            foreach (SymbolPick pick in picks[key.Shard])
                _symbols[pick.Shard][pick.Index] = pick.TakeFrom(column, tree);
        }
    }

    /// <summary>Returns null for a malformed column. It counts as absent, so that the node's other shards can still answer.</summary>
    private static Sliver? Parse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            Sliver column = Sliver.FromBytes(bytes, CompactGeometry.ColumnAxis);
            return !column.Data.IsEmpty && column.Data.Length % column.SymbolSize == 0 ? column : null;
        }
        catch (BcsException)
        {
            return null;
        }
    }

    private static SliverKey KeyOf(BlobId blob, ShardIndex shard) => new(blob, shard, CompactGeometry.ColumnAxis);
}
