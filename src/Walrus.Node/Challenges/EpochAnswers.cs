using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Slivers;
using Walrus.Ledger.Challenges;

namespace Walrus.Grains.Challenges;

/// <summary>
/// A node's answers to the rounds of the current epoch, collected from its shards when they are first needed. They are not stored: after a
/// restart the shards compute them again from the ledger and their slivers.
/// </summary>
public sealed class EpochAnswers(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, NodeHealer healer, IGrainFactory grains, BoundedWork work)
{
    private const int MaxReportedBlobs = 1000;

    private readonly ChallengeAnswerer _answerer = new(node.Store, committees.Current.Parameters, work);
    private readonly Lock _lock = new();
    private readonly Dictionary<byte, Task<RoundAnswers?>> _rounds = [];
    private readonly ConcurrentDictionary<(Epoch, byte), RoundQuestion> _questions = new();
    private Epoch _epoch;

    /// <summary>The answers to a round of the current epoch; null when it was not opened.</summary>
    public Task<RoundAnswers?> FindAsync(byte round)
    {
        lock (_lock)
        {
            ForgetPast();
            if (_rounds.TryGetValue(round, out Task<RoundAnswers?>? known) && known is { IsFaulted: false, IsCanceled: false })
                return known;
            Epoch epoch = _epoch;
            return _rounds[round] = Task.Run(() => CollectAsync(epoch, round));
        }
    }

    /// <summary>Answers a seed of its own, as if a round were opened now. Nothing is committed, and reads are not paused.</summary>
    public async Task<RehearsalReport> RehearseAsync(CancellationToken cancellation)
    {
        ChallengeSeed seed = new(new Bytes32(RandomNumberGenerator.GetBytes(Bytes32.Length)));
        IReadOnlyList<BlobId> blobs = replica.Read(machine => machine.BlobsAskedBy(seed));
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        NodeAnswers found = await _answerer.AnswerAsync(Ask(seed.Bytes, blobs), shards, IsExcused, cancellation);
        return new RehearsalReport(
            blobs.Count, shards.Length, [.. found.ShardsLeftOut],
            [.. found.Lacking.Select(static sliver => sliver.Blob).Distinct().Take(MaxReportedBlobs)]);
    }

    /// <summary>Answers are of use for one epoch.</summary>
    private void ForgetPast()
    {
        Epoch now = replica.Read(static machine => machine.Epoch);
        if (now == _epoch)
            return;
        _epoch = now;
        foreach (Task<RoundAnswers?> past in _rounds.Values)
            DropAsync(past).Ignore();
        _rounds.Clear();
        _questions.Clear();
    }

    private static async Task DropAsync(Task<RoundAnswers?> past)
    {
        if (await past is { } answers)
            await answers.DisposeAsync();
    }

    /// <summary>The question of a round, prepared once for all shards; null when the round was not opened, or the epoch is over.</summary>
    internal RoundQuestion? FindQuestion(Epoch epoch, byte round)
    {
        if (_questions.TryGetValue((epoch, round), out RoundQuestion? known))
            return known;
        (Bytes32 Seed, IReadOnlyList<BlobId>? Blobs) asked = replica.Read(machine =>
            machine.Epoch == epoch && machine.Challenge.FindRound(round)?.Opening is { } opening
                ? (opening.Seed.Bytes, machine.ChallengedBlobs(round))
                : default);
        return asked.Blobs is null
            ? null
            : _questions.GetOrAdd((epoch, round), new RoundQuestion(_answerer, Ask(asked.Seed, asked.Blobs), IsExcused));
    }

    private async Task<RoundAnswers?> CollectAsync(Epoch epoch, byte round)
    {
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        if (FindQuestion(epoch, round)?.Question is not { } question)
            return null;
        ParallelOptions options = new() { MaxDegreeOfParallelism = ChallengeAnswerer.ShardsAtOnce };
        await Parallel.ForEachAsync(shards, options, async (shard, _) =>
            await grains.GetGrain<IOwnShard>(SliverGrainKey.Of(node.Name, shard)).AnswerAsync(epoch, round));
        ShardResponse[] responses =
            [.. shards.Order().Select(shard => node.Shards.Find(shard)?.FindResponse(epoch, round)).OfType<ShardResponse>()];
        // The epoch ended before all shards had answered.
        if (responses.Length < shards.Length)
            return null;
        NodeAnswers own = new(
            [.. responses.Select(static response => response.Answers).OfType<ShardAnswers>()],
            [.. responses.SelectMany(static response => response.Lacking)]);
        // Shards recover their own slivers; metadata belong to the node.
        foreach (ChallengedBlob blob in question.Blobs.Where(blob => !node.Store.ContainsMetadata(blob.Id)))
            healer.Add(blob.Id);
        string files = Path.Combine(Path.GetTempPath(), $"walrus-challenge-{Environment.ProcessId}-{node.Name}");
        return new RoundAnswers(question, own, new ChallengeValues(_answerer, question, IsExcused, files));
    }

    private ChallengeQuestion Ask(Bytes32 seed, IEnumerable<BlobId> blobs) =>
        _answerer.Ask(seed, blobs, blob => replica.Read(machine => machine.LengthOf(blob)));

    /// <summary>An inconsistent blob cannot be recovered, so no node has to hold it.</summary>
    private bool IsExcused(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null);
}

/// <summary>The question of one round. The shards that answer it share one limit on the rate of reading.</summary>
internal sealed class RoundQuestion(ChallengeAnswerer answerer, ChallengeQuestion question, Func<BlobId, bool> isExcused)
{
    private readonly SliverBlocks _blocks = answerer.StartReading();

    public ChallengeQuestion Question => question;

    public Task<NodeAnswers> AnswerAsync(ShardIndex shard) =>
        answerer.AnswerAsync(question, [shard], isExcused, _blocks, CancellationToken.None);
}

/// <summary>A node's answers to one round.</summary>
/// <param name="Question">What was asked.</param>
/// <param name="Own">Answers of its shards.</param>
/// <param name="Values">What they were computed from.</param>
public sealed record RoundAnswers(ChallengeQuestion Question, NodeAnswers Own, ChallengeValues Values) : IAsyncDisposable
{
    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Values.DisposeAsync();
}
