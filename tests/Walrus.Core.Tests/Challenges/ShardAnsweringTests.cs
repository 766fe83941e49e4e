using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Support.Blobs;

namespace Walrus.Core.Tests.Challenges;

public sealed class ShardAnsweringTests
{
    private static readonly Bytes32 Seed = Blake2b256.Hash("seed"u8);

    /// <summary>Uses blocks of many different lengths, and many more blocks than fit in one batch.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    [InlineData(10)]
    [InlineData(16)]
    public void Answers_equal_the_hashes_of_directly_computed_values(int shards)
    {
        AnsweredBlobs blobs = new(shards, Seed, Contents(60, maxSize: 200 * shards * shards / 2));
        ValuesInMemory values = new(blobs.Question);
        ShardAnswers answers = blobs.Answer(shard: 1, values);
        for (int other = 0; other < shards; other++)
        {
            byte[] plain = blobs.PlainValues(1, other);
            Assert.Equal(plain, values[other]);
            Assert.Equal(AnswerFormat.Answer(Seed, new ShardIndex(1), new ShardIndex(other), plain), answers[new ShardIndex(other)]);
        }
    }

    [Fact]
    public void Any_two_shards_compute_the_same_answer_for_each_other()
    {
        AnsweredBlobs blobs = new(10, Seed, Contents(20, maxSize: 5000));
        ShardAnswers[] answers = [.. Enumerable.Range(0, 10).Select(shard => blobs.Answer(shard))];
        Assert.All(answers, one => Assert.All(answers, other => Assert.Equal(one[other.Shard], other[one.Shard])));
    }

    [Fact]
    public void Excused_slivers_are_treated_as_zeros()
    {
        AnsweredBlobs blobs = new(7, Seed, Contents(20, maxSize: 3000));
        BlobId denied = blobs.Question.Blobs[3].Id, inconsistent = blobs.Question.Blobs[18].Id;
        ValuesInMemory whole = new(blobs.Question), values = new(blobs.Question);
        blobs.Answer(2, whole);
        blobs.Answer(2, values, (blob, axis) => blob != denied && (blob != inconsistent || axis != Axis.Secondary));
        foreach (ChallengedCell cell in blobs.Question.CellsOf(new ShardIndex(2), new ShardIndex(5)))
        {
            bool isExcused = cell.Blob.Id == denied || (cell.Blob.Id == inconsistent && cell.Column.Value == 2);
            byte[] expected = isExcused ? new byte[cell.Blob.BlockLength] : cell.In(whole[5]).ToArray();
            Assert.Equal(expected, cell.In(values[5]).ToArray());
        }
    }

    [Fact]
    public void The_answer_to_an_empty_challenge_is_the_hash_of_an_empty_value_list()
    {
        AnsweredBlobs none = new(4, Seed, []);
        Assert.Equal(AnswerFormat.Answer(Seed, new ShardIndex(0), new ShardIndex(3), []), none.Answer(0)[new ShardIndex(3)]);
    }

    [Fact]
    public void Answering_a_challenge_throws_on_missing_extra_or_malformed_input()
    {
        ChallengeQuestion question = new AnsweredBlobs(4, Seed, [[1, 2, 3]]).Question;
        using ShardAnswering answering = new(question, new ShardIndex(0));
        Assert.Throws<InvalidOperationException>(answering.Finish);
        Assert.Throws<ArgumentException>(() => answering.Add(new byte[6], new byte[5]));
        answering.Add(new byte[6], new byte[4]);
        Assert.Throws<InvalidOperationException>(() => answering.Add(new byte[6], new byte[4]));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ShardAnswering(question, new ShardIndex(4)));
        Assert.Throws<ArgumentException>(
            () => new ChallengeQuestion(question.Parameters, Seed, [(question.Blobs[0].Id, 2), (question.Blobs[0].Id, 2)]));
    }

    private static IEnumerable<byte[]> Contents(int count, int maxSize)
    {
        Random random = new(count);
        for (int i = 0; i < count; i++)
        {
            byte[] bytes = new byte[random.Next(maxSize)];
            random.NextBytes(bytes);
            yield return bytes;
        }
    }
}
