using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Networks;
using Walrus.Node.Healing;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>
/// A node's answers to the rounds of the current epoch, collected from its shards when they are first needed. They are not stored: after a
/// restart the shards compute them again from the ledger and their slivers.
/// </summary>
internal sealed class EpochAnswers(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, NodeHealer healer, IGrainFactory grains, BoundedWork work,
    RestoreHold restore)
{
    private const int MaxReportedBlobs = 1000;

    // Disk reads are measured in real time, regardless of changes to the network's clock.
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly ChallengeAnswerer _answerer = new(node.Store, committees.Current.Parameters, work);
    private readonly Lock _lock = new();
    private readonly Dictionary<byte, Task<RoundAnswers?>> _rounds = [];
    private readonly ConcurrentDictionary<(Epoch, byte), RoundQuestion> _questions = new();
    private Epoch _epoch;

    /// <summary>The timing of the latest round or rehearsal, or null if there has been none.</summary>
    internal ChallengeTiming? LastTiming { get; private set; }

    /// <summary>Returns the answers to a round of the current epoch, or null if the round was not opened or was superseded.</summary>
    public Task<RoundAnswers?> FindAsync(byte round)
    {
        lock (_lock)
        {
            ForgetPast();
            if (_rounds.TryGetValue(round, out Task<RoundAnswers?>? known)
                && (!known.IsCompleted || (known.IsCompletedSuccessfully && FindQuestion(_epoch, round) is not null)))
                return known;
            Epoch epoch = _epoch;
            return _rounds[round] = Task.Run(() => CollectAsync(epoch, round));
        }
    }

    /// <summary>
    /// Computes the answers for a random seed, as if a round had just opened. Nothing is committed, and reads are not paused.
    /// </summary>
    public async Task<RehearsalReport> RehearseAsync(CancellationToken cancellation)
    {
        long started = Time.GetTimestamp();
        ChallengeSeed seed = new(new Bytes32(RandomNumberGenerator.GetBytes(Bytes32.Length)));
        (IReadOnlyList<BlobId> blobs, ulong? allowedMs) = replica.Read(machine => machine.PlanRehearsal(seed));
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        SampledBlobs sample = replica.Read(machine => SampledBlobs.Split(blobs, machine.HasColumns));
        NodeAnswers found = await AnswerAsync(Ask(seed.Bytes, sample), shards, cancellation);
        TimeSpan needed = Time.GetElapsedTime(started);
        if (allowedMs is { } allowed)
            LastTiming = new ChallengeTiming(blobs.Count, needed, TimeSpan.FromMilliseconds(allowed));

        BlobId[] lacking = [.. found.Missing.Select(static sliver => sliver.Blob).Distinct().Take(MaxReportedBlobs)];
        Array.ForEach(lacking, healer.Add);
        IEnumerable<ShardIndex> failing = found.Missing.Select(static sliver => sliver.Shard).Distinct().Order();
        return new RehearsalReport(blobs.Count, shards.Length, [.. failing], lacking)
        {
            NeededMs = (long)needed.TotalMilliseconds,
            AllowedMs = (long?)allowedMs,
        };
    }

    /// <summary>Discards the answers of earlier epochs, which are no longer needed.</summary>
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

    /// <summary>Returns the question of a round, or null if the node has not read the round's blobs yet.</summary>
    internal RoundQuestion? FindQuestion(Epoch epoch, byte round) => _questions.GetValueOrDefault((epoch, round));

    /// <summary>Reads a round's blobs once for all shards. Returns null if the round was not opened or was superseded.</summary>
    private async Task<RoundQuestion?> ReadAsync(Epoch epoch, byte round, ImmutableArray<ShardIndex> shards)
    {
        long started = Time.GetTimestamp();
        (ChallengeOpening? opening, SampledBlobs? blobs) = replica.Read(machine =>
            IsOvertaken(machine) ? default : (machine.Challenge.FindRound(round)?.Opening, machine.SampleOf(round)));
        if (opening is null || blobs is null)
            return null;

        ChallengeQuestion question = Ask(opening.Seed.Bytes, blobs);
        using CancellationTokenSource overtaken = new();
        Task<NodeAnswers> answering = AnswerAsync(question, shards, overtaken.Token);
        for (Task moved = replica.NextMove(); !answering.IsCompleted && !replica.Read(IsOvertaken); moved = replica.NextMove())
            await Task.WhenAny(answering, moved);
        TimeSpan allowed = TimeSpan.FromMilliseconds(opening.CommitByMs - opening.AtMs);
        LastTiming = new ChallengeTiming(blobs.Count, Time.GetElapsedTime(started), allowed)
        {
            IsCutShort = opening.Windows < ChallengeSchedule.FewestWindows,
        };
        if (answering.IsCompleted)
            return _questions[(epoch, round)] = new RoundQuestion(question, ForgedAnswers.Apply(node.Conduct, await answering));

        // Abandon this superseded round, so that the node does not miss the next round too.
        await overtaken.CancelAsync();
        answering.Ignore();
        return null;

        bool IsOvertaken(LedgerMachine machine) => machine.Epoch != epoch || machine.RunningRound?.Number > round;
    }

    /// <summary>
    /// Computes the answers. Large slivers are read in full only if the SizedChallenges feature is active, because it allows enough time
    /// for that.
    /// </summary>
    private Task<NodeAnswers> AnswerAsync(ChallengeQuestion question, ImmutableArray<ShardIndex> shards, CancellationToken stopping)
    {
        bool readsWholeSlivers = replica.Read(static machine => machine.IsActive(Feature.SizedChallenges));
        return _answerer.AnswerAsync(question, shards, IsExcused, readsWholeSlivers, stopping);
    }

    private async Task<RoundAnswers?> CollectAsync(Epoch epoch, byte round)
    {
        ImmutableArray<ShardIndex> shards = committees.ShardsOf(node.Name);
        if ((FindQuestion(epoch, round) ?? await ReadAsync(epoch, round, shards)) is not var (question, found))
            return null;
        await Parallel.ForEachAsync(shards, async (shard, _) =>
            await grains.GetGrain<ISliverGrain>(SliverGrainKey.Of(node.Name, shard)).AnswerAsync(epoch, round));
        ShardResponse[] responses =
            [.. shards.Order().Select(shard => node.Shards.Find(shard)?.FindResponse(epoch, round)).OfType<ShardResponse>()];
        // The epoch ended before all shards had answered.
        if (responses.Length < shards.Length)
            return null;
        NodeAnswers own = new(
            [.. responses.Select(static response => response.Answers).OfType<ShardAnswers>()],
            [.. responses.SelectMany(static response => response.Lacking)])
        {
            Absent = found.Absent,
        };
        // Each shard recovers its own slivers, but the node is responsible for the metadata.
        IEnumerable<BlobId> sampled = question.Blobs.Select(static blob => blob.Id).Concat(question.Compact?.Blobs ?? []);
        foreach (BlobId blob in sampled.Where(blob => !node.Store.ContainsMetadata(blob)))
            healer.Add(blob);
        string files = Path.Combine(Path.GetTempPath(), $"walrus-challenge-{Environment.ProcessId}-{node.Name}");
        return new RoundAnswers(question, own, new ChallengeValues(_answerer, question, IsExcused, files));
    }

    private ChallengeQuestion Ask(Bytes32 seed, SampledBlobs blobs) =>
        _answerer.Ask(seed, blobs, blob => replica.Read(machine => machine.LengthOf(blob)));

    /// <summary>Returns whether the blob is invalid, or was lost in a restore. It cannot be recovered, so no node has to hold it.</summary>
    private bool IsExcused(BlobId blob) => restore.Excuses(blob) || replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null);
}

/// <summary>The question of one round and the node's answers to it. Each shard's grain takes its own answers from here.</summary>
internal sealed record RoundQuestion(ChallengeQuestion Question, NodeAnswers Found);

/// <summary>The time that a node needed for a sample, and the time that the ledger allows.</summary>
internal sealed record ChallengeTiming(int Blobs, TimeSpan Needed, TimeSpan Allowed)
{
    /// <summary>Whether the epoch was too short to fit the usual minimum number of challenge windows.</summary>
    public bool IsCutShort { get; init; }
}

/// <summary>A node's answers to one round.</summary>
/// <param name="Question">The challenge that was answered.</param>
/// <param name="Own">The answers of the node's shards.</param>
/// <param name="Values">The values from which the answers were computed.</param>
internal sealed record RoundAnswers(ChallengeQuestion Question, NodeAnswers Own, ChallengeValues Values) : IAsyncDisposable
{
    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Values.DisposeAsync();
}
