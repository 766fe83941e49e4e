using System.Collections.Immutable;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Node.Challenges;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Challenges;

/// <summary>
/// Computes what the shards of a node answer to a challenge, from the slivers in its store.
/// Its memory does not depend on how many blobs are challenged.
/// </summary>
/// <param name="store">The node's slivers.</param>
/// <param name="parameters">The network's parameters.</param>
/// <param name="work">Where the computing is done.</param>
/// <param name="pace">How fast the store is read. By default, answers have no limit.</param>
public sealed class ChallengeAnswerer(ISliverStore store, RedStuffParameters parameters, BoundedWork work, ScrubOptions? pace = null)
{
    // Anybody may ask for values, and they have no tight deadline.
    private static readonly ScrubOptions ValuesPace = new() { BytesPerSecond = 256 << 20 };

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
        AnswerAsync(question, shards, isExcused, readsWholeSlivers: false, cancellation);

    internal Task<NodeAnswers> AnswerAsync(
        ChallengeQuestion question, IReadOnlyList<ShardIndex> shards, Func<BlobId, bool> isExcused,
        bool readsWholeSlivers, CancellationToken cancellationToken)
    {
        BlockReader reader = new(store, parameters, pace is null ? null : new ReadPace(pace)) { ReadsWholeSlivers = readsWholeSlivers };
        return new NodeAnswering(question, shards, isExcused, reader, work).RunAsync(sink: null, cancellationToken);
    }

    /// <summary>Writes the values of one shard with all shards to <paramref name="sink"/>; null if it lacks a sliver.</summary>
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
/// <param name="Shards">Answers of the shards that can answer, in the order in which they were asked for.</param>
/// <param name="Lacking">Slivers that the other shards lack, ordered by shard and blob: they are to be recovered.</param>
public sealed record NodeAnswers(ImmutableArray<ShardAnswers> Shards, ImmutableArray<SliverKey> Lacking)
{
    /// <summary>Shards that cannot answer, ascending.</summary>
    public IEnumerable<ShardIndex> ShardsLeftOut => Lacking.Select(static sliver => sliver.Shard).Distinct();
}
