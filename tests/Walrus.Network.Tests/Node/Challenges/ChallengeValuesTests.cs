using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Challenges;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Challenges;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Node.Challenges;

/// <summary>
/// Tests the values from which answers are computed, which members request when their answers differ (proof of storage 4).
/// </summary>
public sealed class ChallengeValuesTests : IAsyncLifetime
{
    private static readonly Bytes32 Seed = Blake2b256.Hash("seed"u8);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("walrus-values-");
    private readonly WatchedStore _store = new(new MemorySliverStore());
    private int _reads;
    private ChallengedStore _challenged = null!;
    private ChallengeQuestion _question = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _challenged = new ChallengedStore(_store, shards: 7);
        List<BlobId> blobs = [];
        for (int i = 0; i < 30; i++)
            blobs.Add(await _challenged.PutAsync(TestBlob.BytesOf(i, 150 * i)));
        _question = _challenged.Ask(Seed, blobs);
        _store.Before = _ =>
        {
            Interlocked.Increment(ref _reads);
            return Task.CompletedTask;
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _challenged.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Values_hash_to_the_answers_and_are_computed_once()
    {
        NodeAnswers answers = await _challenged.Answerer.AnswerAsync(_question, _challenged.Shards, _ => false, Test);
        _reads = 0;
        ShardIndex own = new(3);
        await using (ChallengeValues values = Values())
        {
            byte[]?[] found = await Task.WhenAll(_challenged.Shards.Select(other => values.FindAsync(own, other, Test).AsTask()));
            Assert.Equal(
                answers.Shards[own.Value].Answers,
                found.Select((bytes, other) => AnswerFormat.Answer(Seed, own, new ShardIndex(other), bytes)));
            Assert.Equal(_question.Blobs.Length, _reads);
            Assert.Equal(found[5], await values.FindAsync(own, new ShardIndex(5), Test));
            Assert.Equal(_question.Blobs.Length, _reads);
            await Assert.ThrowsAsync<ArgumentOutOfRangeException>(async () => await values.FindAsync(own, new ShardIndex(7), Test));
        }

        Assert.Empty(_folder.EnumerateFiles());
    }

    [Fact]
    public async Task Values_are_available_once_a_missing_sliver_is_restored()
    {
        SliverKey key = new(_question.Blobs[9].Id, new ShardIndex(3), Axis.Secondary);
        byte[] sliver = (await _store.ReadSliverAsync(key, Test))!.Memory.ToArray();
        await _store.DeleteSliverAsync(key, Test);
        await using ChallengeValues values = Values();
        Assert.Null(await values.FindAsync(key.Shard, new ShardIndex(0), Test));
        await _store.PutSliverAsync(key, sliver, Test);
        Assert.NotNull(await values.FindAsync(key.Shard, new ShardIndex(0), Test));
    }

    [Fact]
    public async Task Values_are_computed_again_after_a_failed_request()
    {
        Func<CancellationToken, Task> good = _store.Before;
        _store.Before = _ => throw new IOException("The disk is away.");
        await using ChallengeValues values = Values();
        await Assert.ThrowsAsync<IOException>(async () => await values.FindAsync(new ShardIndex(0), new ShardIndex(1), Test));
        _store.Before = good;
        Assert.NotNull(await values.FindAsync(new ShardIndex(0), new ShardIndex(1), Test));
    }

    private ChallengeValues Values() => new(_challenged.Answerer, _question, _ => false, _folder.FullName);
}
