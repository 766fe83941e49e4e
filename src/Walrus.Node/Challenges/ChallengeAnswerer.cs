using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Challenges;

/// <summary>
/// Computes what the shards of a node answer to a challenge, from the slivers in its store.
/// Takes about 8 MB for each shard in progress, however many blobs are challenged.
/// </summary>
/// <param name="store">The node's slivers.</param>
/// <param name="parameters">The network's parameters.</param>
/// <param name="work">Where the computing is done.</param>
/// <param name="pace">How fast the store is read. The default, 256 MiB a second, is enough for all of 1000 shards.</param>
public sealed class ChallengeAnswerer(ISliverStore store, RedStuffParameters parameters, BoundedWork work, ScrubOptions? pace = null)
{
    private const int BlobsAtOnce = 16;

    // Some read while others compute.
    internal const int ShardsAtOnce = 4;

    private readonly ScrubOptions _pace = pace ?? new ScrubOptions { BytesPerSecond = 256 << 20 };

    /// <summary>The question for a seed. Symbol sizes are taken from the slivers in the store.</summary>
    /// <param name="seed">R.</param>
    /// <param name="challenged">C, ascending.</param>
    /// <param name="findLength">Bytes of a blob of which the store has no sliver, as the ledger says.</param>
    public ChallengeQuestion Ask(Bytes32 seed, IEnumerable<BlobId> challenged, Func<BlobId, long> findLength) =>
        new(parameters, seed, challenged.Select(blob => (blob, FindSymbolSize(blob) ?? parameters.SymbolSize(findLength(blob)))));

    /// <summary>Answers for some shards; one that lacks a sliver is left out.</summary>
    /// <param name="question">What is asked.</param>
    /// <param name="shards">The node's shards.</param>
    /// <param name="isExcused">
    /// Whether a blob's missing slivers count as zeros: it is on the node's certified deny list, or cannot be recovered.
    /// </param>
    /// <param name="cancellation">Stops reading and computing.</param>
    public Task<NodeAnswers> AnswerAsync(
        ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused, CancellationToken cancellation) =>
        AnswerAsync(question, shards, isExcused, StartReading(), cancellation);

    /// <summary>A reader whose users share one rate limit.</summary>
    internal SliverBlocks StartReading() => new(store, parameters, new ReadPace(_pace));

    internal async Task<NodeAnswers> AnswerAsync(
        ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused,
        SliverBlocks blocks, CancellationToken cancellationToken)
    {
        ConcurrentBag<SliverKey> lacking = [];
        ShardAnswers?[] answers = new ShardAnswers?[shards.Count];
        ParallelOptions options = new() { MaxDegreeOfParallelism = ShardsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, shards.Count, options, async (i, stopping) =>
            answers[i] = await AnswerAsync(question, shards[i], isExcused, blocks, lacking, sink: null, stopping));
        return new NodeAnswers(
            [.. answers.OfType<ShardAnswers>()],
            [.. lacking.OrderBy(static key => key.Shard).ThenBy(static key => key.Blob).ThenBy(static key => key.Axis)]);
    }

    /// <summary>Writes the values of one shard with all shards to <paramref name="sink"/>; null if it lacks a sliver.</summary>
    internal Task<ShardAnswers?> WriteValuesAsync(
        ChallengeQuestion question, ShardIndex shard, Func<BlobId, bool> isExcused,
        IPairValuesSink sink, CancellationToken cancellationToken) =>
        AnswerAsync(question, shard, isExcused, StartReading(), [], sink, cancellationToken);

    private async Task<ShardAnswers?> AnswerAsync(
        ChallengeQuestion question, ShardIndex shard, Func<BlobId, bool> isExcused, SliverBlocks blocks, ConcurrentBag<SliverKey> lacking,
        IPairValuesSink? sink, CancellationToken cancellationToken)
    {
        using ShardAnswering answering = new(question, shard, sink);
        using BlocksInMemory read = new(parameters);
        bool isWhole = true;
        foreach (ChallengedBlob[] blobs in question.Blobs.Chunk(BlobsAtOnce))
        {
            read.Clear();
            foreach (ChallengedBlob blob in blobs)
            {
                foreach (Axis axis in (Axis[])[Axis.Primary, Axis.Secondary])
                {
                    Memory<byte> target = read.Next(blocks.LengthOf(blob, axis));
                    if (await blocks.TryReadAsync(blob, shard, axis, target, cancellationToken))
                        continue;
                    read.DropLast();
                    if (isExcused(blob.Id))
                        continue;
                    // The rest is read all the same: whatever else is damaged is found now.
                    lacking.Add(new SliverKey(blob.Id, shard, axis));
                    isWhole = false;
                }
            }

            if (isWhole)
                await work.RunAsync(() => read.AddTo(answering), cancellationToken);
        }

        return isWhole ? await work.RunAsync(answering.Finish, cancellationToken) : null;
    }

    private int? FindSymbolSize(BlobId blob)
    {
        foreach (SliverKey key in store.ListSlivers(blob))
        {
            if (store.FindSliverLength(key) is { } length)
                return Sliver.DataLength(length) / parameters.SymbolsPerSliver(key.Axis);
        }

        return null;
    }

    /// <summary>The blocks of a few blobs between reading and computing.</summary>
    private sealed class BlocksInMemory(RedStuffParameters parameters) : IDisposable
    {
        private readonly byte[] _bytes = ArrayPool<byte>.Shared.Rent(
            BlobsAtOnce * ChallengedBlob.MaxBlockLength * (parameters.PrimarySymbols + parameters.SecondarySymbols));

        private readonly List<Memory<byte>> _slivers = [];
        private int _length;

        public void Clear()
        {
            _slivers.Clear();
            _length = 0;
        }

        public Memory<byte> Next(int length)
        {
            _slivers.Add(_bytes.AsMemory(_length, length));
            _length += length;
            return _slivers[^1];
        }

        /// <summary>The last sliver counts as zeros.</summary>
        public void DropLast() => _slivers[^1] = default;

        public void AddTo(ShardAnswering answering)
        {
            for (int i = 0; i < _slivers.Count; i += 2)
                answering.Add(_slivers[i].Span, _slivers[i + 1].Span);
        }

        public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
    }
}

/// <summary>A node's answers to a challenge.</summary>
/// <param name="Shards">Answers of the shards that can answer, in the order in which they were asked for.</param>
/// <param name="Lacking">Slivers that the other shards lack, ordered by shard and blob: they are to be recovered.</param>
public sealed record NodeAnswers(ImmutableArray<ShardAnswers> Shards, ImmutableArray<SliverKey> Lacking)
{
    /// <summary>Shards that cannot answer, ascending.</summary>
    public IEnumerable<ShardIndex> ShardsLeftOut => Lacking.Select(static sliver => sliver.Shard).Distinct();
}

/// <summary>Reads the challenged blocks of slivers out of a store, no faster than the pace allows.</summary>
internal sealed class SliverBlocks(ISliverStore store, RedStuffParameters parameters, ReadPace pace)
{
    // The minimum that a disk reads for a block.
    private const int PageSize = 4 << 10;

    /// <summary>Bytes that the blocks of a sliver take.</summary>
    public int LengthOf(ChallengedBlob blob, Axis axis) => parameters.SymbolsPerSliver(axis) * blob.BlockLength;

    /// <summary>Reads the blocks of all symbols of a sliver; false when it is not held, or damaged.</summary>
    public async ValueTask<bool> TryReadAsync(
        ChallengedBlob blob, ShardIndex shard, Axis axis, Memory<byte> target, CancellationToken cancellationToken)
    {
        SliverKey key = new(blob.Id, shard, axis);
        int symbols = parameters.SymbolsPerSliver(axis), length = symbols * blob.SymbolSize;
        SliverPieces pieces =
            new(Sliver.BcsLength(length), Sliver.DataOffset(length) + blob.BlockOffset, blob.BlockLength, blob.SymbolSize, symbols);
        try
        {
            bool isHeld = await store.ReadPiecesAsync(key, pieces, target, cancellationToken);
            await pace.KeepAsync(Math.Min(length, (long)symbols * PageSize), cancellationToken);
            return isHeld;
        }
        catch (SliverCorruptedException)
        {
            return false;
        }
    }
}
