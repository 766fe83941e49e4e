using System.Collections.Immutable;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Ledger.Challenges;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Computes the answers of a node's shards to a challenge, from the slivers in its store. Memory use does not depend on the number of
/// challenged blobs.
/// </summary>
/// <param name="store">The node's slivers.</param>
/// <param name="work">The pool that runs the computation.</param>
/// <param name="pace">Limits the read rate. By default, computing answers is not throttled.</param>
internal sealed class ChallengeAnswerer(ISliverStore store, RedStuffParameters parameters, BoundedWork work, ScrubOptions? pace = null)
{
    // Reads that serve requests for challenge values are throttled, because anyone can send such requests and they have no tight deadline.
    private static readonly ScrubOptions ValuesPace = new() { BytesPerSecond = 256 << 20 };

    /// <summary>Creates the question for a seed. Symbol sizes are taken from the slivers in the store.</summary>
    /// <param name="seed">The challenge seed (R in the specification).</param>
    /// <param name="challenged">The challenged blobs in ascending order (C in the specification).</param>
    /// <param name="findLength">Returns a blob's length from the ledger. It is used if the store has no sliver of the blob.</param>
    public ChallengeQuestion Ask(Bytes32 seed, IEnumerable<BlobId> challenged, Func<BlobId, long> findLength) =>
        Ask(seed, new SampledBlobs([.. challenged], Compact: []), findLength);

    internal ChallengeQuestion Ask(Bytes32 seed, SampledBlobs sample, Func<BlobId, long> findLength) =>
        new(parameters, seed, sample.Full.Select(blob => (blob, FindSymbolSize(blob) ?? parameters.SymbolSize(findLength(blob)))))
        {
            Compact = CompactQuestion.For(parameters, seed, sample.Compact),
        };

    /// <summary>Computes the answers of the given shards. A shard that lacks a sliver is omitted.</summary>
    /// <param name="isExcused">
    /// Returns whether a blob's missing slivers count as zeros. This applies to blobs that are on the node's certified deny list or cannot
    /// be recovered.
    /// </param>
    public Task<NodeAnswers> AnswerAsync(
        ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused, CancellationToken cancellation) =>
        AnswerAsync(question, shards, isExcused, readsWholeSlivers: false, cancellation);

    internal async Task<NodeAnswers> AnswerAsync(
        ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused,
        bool readsWholeSlivers, CancellationToken cancellationToken)
    {
        BlockReader reader = new(store, parameters, pace is null ? null : new ReadPace(pace)) { ReadsWholeSlivers = readsWholeSlivers };
        NodeAnswers pairwise = await new NodeAnswering(question, shards, isExcused, reader, work).RunAsync(sink: null, cancellationToken);
        return question.Compact is { } compact
            ? await new CompactAnswering(compact, shards, store, work).AddToAsync(pairwise, cancellationToken)
            : pairwise;
    }

    /// <summary>
    /// Writes the values that one shard computes for each shard of the network to <paramref name="sink"/>. Returns null if the shard is
    /// missing a sliver.
    /// </summary>
    internal async Task<ShardAnswers?> WriteValuesAsync(
        ChallengeQuestion question, ShardIndex shard, Func<BlobId, bool> isExcused,
        IPairValuesSink sink, CancellationToken cancellationToken)
    {
        BlockReader reader = new(store, parameters, new ReadPace(pace ?? ValuesPace));
        NodeAnswers answers = await new NodeAnswering(question, [shard], isExcused, reader, work).RunAsync(sink, cancellationToken);
        return answers.Shards.SingleOrDefault();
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
}

/// <summary>A node's answers to a challenge.</summary>
/// <param name="Shards">The answers of the shards that can answer, in the requested order.</param>
/// <param name="Lacking">The slivers that the remaining shards lack and must recover, ordered by shard and blob.</param>
internal sealed record NodeAnswers(ImmutableArray<ShardAnswers> Shards, ImmutableArray<SliverKey> Lacking)
{
    /// <summary>The shards that cannot answer, in ascending order.</summary>
    public IEnumerable<ShardIndex> ShardsLeftOut => Lacking.Select(static sliver => sliver.Shard).Distinct();

    /// <summary>The picked columns of column blobs that the node lacks. Their shards still answer, and report them as absent.</summary>
    internal ImmutableArray<SliverKey> Absent { get; init; } = [];

    /// <summary>The damaged slivers that were found while answering, whether or not they were challenged.</summary>
    internal ImmutableArray<SliverKey> Damaged { get; init; } = [];

    /// <summary>The slivers of either encoding that the node must recover.</summary>
    internal IEnumerable<SliverKey> Missing => Lacking.Concat(Absent).Union(Damaged);

    internal NodeAnswers Of(ShardIndex shard) =>
        new([.. Shards.Where(answers => answers.Shard == shard)], [.. Lacking.Where(sliver => sliver.Shard == shard)])
        {
            Absent = [.. Absent.Where(sliver => sliver.Shard == shard)],
            Damaged = [.. Damaged.Where(sliver => sliver.Shard == shard)],
        };
}
