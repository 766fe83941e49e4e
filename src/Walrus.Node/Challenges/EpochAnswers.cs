using System.Collections.Immutable;
using System.Security.Cryptography;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Challenges;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Challenges;

/// <summary>
/// A node's answers to the rounds of the current epoch, computed when they are first asked for. Nothing of them is stored: a node that
/// starts again computes them anew from the ledger and its slivers. What its shards lack is handed to the healer.
/// </summary>
public sealed class EpochAnswers(LocalNode node, LedgerReplica replica, CommitteeDirectory committees, NodeHealer healer, IGrainFactory grains, BoundedWork work)
{
    private const int MostShown = 1000;

    private readonly ChallengeAnswerer _answerer = new(node.Store, committees.Current.Parameters, work);
    private readonly Lock _lock = new();
    private readonly Dictionary<byte, Task<RoundAnswers?>> _rounds = [];
    private Epoch _epoch;

    /// <summary>The answers to a round of the current epoch; null when it was not opened.</summary>
    public Task<RoundAnswers?> FindAsync(byte round)
    {
        lock (_lock)
        {
            ForgetPast();
            if (_rounds.TryGetValue(round, out Task<RoundAnswers?>? known) && !known.IsFaulted)
                return known;
            return _rounds[round] = Task.Run(() => ComputeAsync(round));
        }
    }

    /// <summary>Answers a seed of its own, as if a round were opened now. Nothing is committed, and nobody has to wait.</summary>
    public async Task<RehearsalReport> RehearseAsync(CancellationToken cancellation)
    {
        ChallengeSeed seed = new(new Bytes32(RandomNumberGenerator.GetBytes(Bytes32.Length)));
        IReadOnlyList<BlobId> blobs = replica.Read(machine => machine.BlobsAskedBy(seed));
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        NodeAnswers found = await _answerer.AnswerAsync(Ask(seed.Bytes, blobs), shards, IsExcused, cancellation);
        return new RehearsalReport(
            blobs.Count, shards.Length, [.. found.ShardsLeftOut], [.. found.Lacking.Select(static sliver => sliver.Blob).Distinct().Take(MostShown)]);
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
    }

    private static async Task DropAsync(Task<RoundAnswers?> past)
    {
        if (await past is { } answers)
            await answers.DisposeAsync();
    }

    private async Task<RoundAnswers?> ComputeAsync(byte round)
    {
        (Bytes32 Seed, IReadOnlyList<BlobId> Blobs)? asked = replica.Read(machine =>
            machine.Challenge.FindRound(round)?.Opening is { } opening ? (opening.Seed.Bytes, machine.ChallengedBlobs(round)!) : default((Bytes32, IReadOnlyList<BlobId>)?));
        if (asked is not { } question)
            return null;
        ChallengeQuestion asks = Ask(question.Seed, question.Blobs);
        NodeAnswers own = await _answerer.AnswerAsync(asks, committees.ShardsOf(node.Name), IsExcused, CancellationToken.None);
        if (node.Conduct == ChallengeConduct.AnswersWrongly)
            own = own with { Shards = [.. own.Shards.Select(static shard => shard with { Answers = [.. shard.Answers.Select(static answer => Blake2b256.Hash(answer.ToArray()))] })] };
        foreach (SliverKey lacking in own.Lacking)
        {
            await grains.GetGrain<ISliverGrain>(SliverGrainKey.Of(node.Name, lacking.Shard)).MarkMissingAsync(lacking.Blob);
            healer.Add(lacking.Blob);
        }

        string files = Path.Combine(Path.GetTempPath(), $"walrus-challenge-{Environment.ProcessId}-{node.Name}");
        return new RoundAnswers(asks, own, new ChallengeValues(_answerer, asks, IsExcused, files));
    }

    private ChallengeQuestion Ask(Bytes32 seed, IEnumerable<BlobId> blobs) =>
        _answerer.Ask(seed, blobs, blob => replica.Read(machine => machine.LengthOf(blob)));

    /// <summary>An inconsistent blob cannot be recovered: nobody has to hold it.</summary>
    private bool IsExcused(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null);
}
