using System.Collections.Concurrent;
using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Challenges;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Challenges;
using Walrus.Storage;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Node.Challenges;

/// <summary>Tests the challenge answers that a node computes from its store (proof of storage 3).</summary>
public sealed class ChallengeAnswererTests
{
    private static readonly ChallengeCase[] Cases = VectorFile.Load<ChallengeFile>("challenge-answers.json").Cases;
    private static readonly Bytes32 Seed = Blake2b256.Hash("seed"u8);

    public static TheoryData<int, bool> CasesInStores =>
        [.. Enumerable.Range(0, Cases.Length).SelectMany(i => new[] { (i, false), (i, true) })];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(CasesInStores))]
    public async Task Answers_from_stored_blobs_match_the_known_commitments(int number, bool isOnDisk)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("walrus-answers-");
        try
        {
            ISliverStore store = isOnDisk
                ? await EmbeddedSliverStore.OpenAsync(folder.FullName, cancellationToken: Test)
                : new MemorySliverStore();
            await using ChallengedStore challenged = await ChallengedStore.OfAsync(store, Cases[number]);
            ChallengeQuestion question = challenged.Ask(
                new Bytes32(Convert.FromHexString(Cases[number].Seed)),
                Cases[number].Challenged.Select(id => new BlobId(Convert.FromHexString(id))));
            NodeAnswers answers = await challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, Test);
            Assert.Empty(answers.Lacking);
            Assert.Equal(Cases[number].Commitments, answers.Shards.Select(shard => shard.ComputeCommitment().ToString()));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Uses more blobs than fit in one batch, some with short symbols and some with long symbols that are read sparsely.</summary>
    [Fact]
    public async Task Disk_and_memory_stores_give_the_same_answers()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("walrus-answers-");
        try
        {
            await using ChallengedStore memory = new(new MemorySliverStore(), shards: 7);
            await using ChallengedStore disk =
                new(await EmbeddedSliverStore.OpenAsync(folder.FullName, cancellationToken: Test), shards: 7);
            List<BlobId> blobs = [];
            for (int i = 0; i < 40; i++)
            {
                byte[] bytes = TestBlob.BytesOf(i, i % 10 == 0 ? 300_000 + i : 100 * i);
                blobs.Add(await memory.PutAsync(bytes));
                await disk.PutAsync(bytes);
            }

            NodeAnswers fromMemory = await memory.Answerer.AnswerAsync(memory.Ask(Seed, blobs), memory.Shards, _ => false, Test);
            NodeAnswers fromDisk = await disk.Answerer.AnswerAsync(disk.Ask(Seed, blobs), disk.Shards, _ => false, Test);
            Assert.Equal(7, fromMemory.Shards.Length);
            Assert.Equal(
                fromMemory.Shards.Select(shard => shard.ComputeCommitment()), fromDisk.Shards.Select(shard => shard.ComputeCommitment()));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task A_shard_that_lacks_a_sliver_is_omitted_from_the_answers()
    {
        MemorySliverStore store = new();
        await using ChallengedStore challenged = new(store, shards: 4);
        BlobId[] blobs = [await challenged.PutAsync([1, 2, 3]), await challenged.PutAsync([4, 5, 6]), await challenged.PutAsync([7, 8, 9])];
        SliverKey[] gone =
        [
            new(blobs[0], new ShardIndex(1), Axis.Primary), new(blobs[2], new ShardIndex(1), Axis.Secondary),
            new(blobs[1], new ShardIndex(3), Axis.Secondary),
        ];
        ChallengeQuestion question = challenged.Ask(Seed, blobs);
        NodeAnswers whole = await challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, Test);
        foreach (SliverKey key in gone)
            Assert.True(await store.DeleteSliverAsync(key, Test));

        NodeAnswers answers = await challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, Test);
        Assert.Equal(gone.OrderBy(key => key.Shard).ThenBy(key => key.Blob), answers.Lacking);
        Assert.Equal([new ShardIndex(1), new ShardIndex(3)], answers.ShardsLeftOut);
        Assert.Equal(
            new[] { whole.Shards[0], whole.Shards[2] }.Select(shard => shard.ComputeCommitment()),
            answers.Shards.Select(shard => shard.ComputeCommitment()));
    }

    [Fact]
    public async Task A_shard_with_a_damaged_sliver_is_omitted_from_the_answers()
    {
        MemorySliverStore store = new();
        await using ChallengedStore challenged = new(store, shards: 4);
        BlobId blob = await challenged.PutAsync([1, 2, 3]);
        ChallengeQuestion question = challenged.Ask(Seed, blob);
        Assert.Equal(8, await store.RotAsync(rate: 1, seed: 1, Test));
        NodeAnswers answers = await challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, Test);
        Assert.Empty(answers.Shards);
        Assert.Equal(8, answers.Lacking.Length);
    }

    [Fact]
    public async Task Missing_slivers_of_excused_blobs_count_as_zeros()
    {
        await using ChallengedStore challenged = new(new MemorySliverStore(), shards: 4);
        BlobId held = await challenged.PutAsync([1, 2, 3]), denied = await challenged.PutAsync(TestBlob.BytesOf(1, 1000));
        ChallengeQuestion question = challenged.Ask(Seed, held, denied);
        await challenged.Store.DeleteBlobAsync(denied, Test);
        Assert.Equal(question.Blobs, challenged.Ask(Seed, held, denied).Blobs);

        NodeAnswers answers = await challenged.Answerer.AnswerAsync(question, challenged.Shards, blob => blob == denied, Test);
        Assert.Equal(4, answers.Shards.Length);
        await using ChallengeValues values = new(challenged.Answerer, question, blob => blob == denied, Path.GetTempPath());
        byte[] found = (await values.FindAsync(new ShardIndex(0), new ShardIndex(2), Test))!;
        Assert.All(
            question.CellsOf(new ShardIndex(0), new ShardIndex(2)).Where(cell => cell.Blob.Id == denied),
            cell => Assert.Equal(new byte[cell.Blob.BlockLength], cell.In(found).ToArray()));
    }

    [Fact]
    public async Task Disks_are_read_concurrently()
    {
        MemorySliverStore[] disks = [new(), new(), new()];
        SplitStore store = new(disks);
        await using ChallengedStore challenged = new(store, shards: 4);
        List<BlobId> blobs = [];
        for (byte i = 0; i < 6; i++)
        {
            blobs.Add(await challenged.PutAsync([i]));
            await disks[i % 3].PutMetadataAsync(blobs[i], new byte[1], Test);
        }

        TaskCompletionSource allBusy = new();
        int reads = 0;
        store.Before = _ =>
        {
            Interlocked.Increment(ref reads);
            return allBusy.Task;
        };
        Task<NodeAnswers> answering = challenged.Answerer.AnswerAsync(challenged.Ask(Seed, blobs), challenged.Shards, _ => false, Test);

        await Until("each disk reads one blob", () => Volatile.Read(ref reads) == 3);
        allBusy.SetResult();
        Assert.Equal((4, 6), ((await answering).Shards.Length, reads));
    }

    [Fact]
    public async Task Computing_answers_can_be_cancelled_during_a_read()
    {
        WatchedStore store = new(new MemorySliverStore());
        await using ChallengedStore challenged = new(store, shards: 4);
        ChallengeQuestion question = challenged.Ask(Seed, await challenged.PutAsync([1, 2, 3]));
        using CancellationTokenSource stop = new();
        store.Before = async cancellation =>
        {
            await stop.CancelAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellation);
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, stop.Token));
    }

    /// <summary>Because the clock is frozen, each delay equals the total time allowed for all reads so far.</summary>
    [Fact]
    public async Task The_read_rate_limit_is_shared_by_all_shards()
    {
        StandingClock clock = new();
        await using ChallengedStore challenged =
            new(new MemorySliverStore(), shards: 4, new ScrubOptions { BytesPerSecond = 1000, BytesPerEntry = 100, Time = clock });
        ChallengeQuestion question = challenged.Ask(Seed, await challenged.PutAsync([1, 2, 3]));
        await challenged.Answerer.AnswerAsync(question, challenged.Shards, _ => false, Test);
        // There are eight slivers: four with three symbols and four with two.
        Assert.Equal(840, clock.Waits.Max(static wait => wait.TotalMilliseconds));
        Assert.Equal(8, clock.Waits.Distinct().Count());
    }

    /// <summary>A store whose parts only indicate which disk holds each blob.</summary>
    private sealed class SplitStore(ISliverStore[] parts) : WatchedStore(new MemorySliverStore()), ISplitStore
    {
        public IReadOnlyList<ISliverStore> Parts => parts;
    }

    /// <summary>A frozen clock whose timers fire immediately.</summary>
    private sealed class StandingClock : TimeProvider
    {
        public ConcurrentBag<TimeSpan> Waits { get; } = [];

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add(dueTime);
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
