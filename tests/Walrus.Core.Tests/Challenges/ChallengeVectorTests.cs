using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Support.Blobs;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Challenges;

public sealed class ChallengeVectorTests
{
    private static readonly ChallengeCase[] Cases = VectorFile.Load<ChallengeFile>("challenge-answers.json").Cases;

    public static TheoryData<int> CaseNumbers => [.. Enumerable.Range(0, Cases.Length)];

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Selected_blocks_match_the_test_vectors(int number)
    {
        ChallengeQuestion question = Blobs(Cases[number]).Question;
        Assert.Equal(Cases[number].Challenged, question.Blobs.Select(blob => blob.Id.Bytes.ToString()));
        foreach (ChallengedBlobCase expected in Cases[number].Blobs.Where(blob => blob.Challenged))
        {
            ChallengedBlob blob = question.Blobs.Single(blob => blob.Id.Bytes.ToString() == expected.BlobIdHex);
            Assert.Equal(
                (expected.SymbolSize, expected.Block * 64, expected.BlockLength), (blob.SymbolSize, blob.BlockOffset, blob.BlockLength));
        }
    }

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Shard_answers_match_the_test_vectors(int number)
    {
        AnsweredBlobs blobs = Blobs(Cases[number]);
        ShardAnswers[] answers = [.. Enumerable.Range(0, Cases[number].NShards).Select(shard => blobs.Answer(shard))];
        foreach (ShardAnswersCase expected in Cases[number].Answers)
            Assert.Equal(expected.Answers, answers[expected.Shard].Answers.Select(answer => answer.ToString()));
        Assert.Equal(Cases[number].Commitments, answers.Select(shard => shard.ComputeCommitment().ToString()));
    }

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Both_shards_of_a_pair_compute_the_values_in_the_test_vectors(int number)
    {
        PairCase pair = Cases[number].Pair;
        AnsweredBlobs blobs = Blobs(Cases[number]);
        foreach ((int one, int other) in new[] { (pair.Shard, pair.With), (pair.With, pair.Shard) })
        {
            ValuesInMemory values = new(blobs.Question);
            Assert.Equal(pair.Answer, blobs.Answer(one, values)[new ShardIndex(other)].ToString());
            Assert.Equal(pair.ValuesHex, Convert.ToHexStringLower(values[other]));
            Assert.Equal(
                pair.Answer,
                AnswerFormat.Answer(blobs.Question.Seed, new ShardIndex(one), new ShardIndex(other), values[other]).ToString());
        }
    }

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Cells_are_located_where_the_slivers_of_two_shards_intersect(int number)
    {
        AnsweredBlobs blobs = Blobs(Cases[number]);
        foreach (ValueCase expected in Cases[number].Values)
        {
            (ShardIndex row, ShardIndex column) = (new(expected.PrimaryShard), new(expected.SecondaryShard));
            ChallengedCell cell =
                blobs.Question.CellsOf(row, column).First(cell => cell.Blob.Id.Bytes.ToString() == expected.BlobIdHex && cell.Row == row);
            Assert.Equal(new SymbolId(new(expected.PrimaryIndex), new(expected.SecondaryIndex)), cell.SymbolIn(blobs.Question.Parameters));
            ValuesInMemory values = new(blobs.Question);
            blobs.Answer(expected.SecondaryShard, values);
            Assert.Equal(expected.ValueHex, Convert.ToHexStringLower(cell.In(values[expected.PrimaryShard])));
        }
    }

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Wrong_block_values_produce_a_different_challenge_answer(int number)
    {
        PairCase pair = Cases[number].Pair;
        Bytes32 seed = new(Convert.FromHexString(Cases[number].Seed));
        Assert.NotEmpty(Cases[number].Negative);
        foreach (WrongValuesCase wrong in Cases[number].Negative)
        {
            Bytes32 answer = AnswerFormat.Answer(seed, new(pair.Shard), new(pair.With), Convert.FromHexString(wrong.ValuesHex));
            Assert.True(answer.ToString() != pair.Answer, wrong.Why);
        }
    }

    private static AnsweredBlobs Blobs(ChallengeCase known) => new(
        known.NShards, new Bytes32(Convert.FromHexString(known.Seed)),
        known.Blobs.Where(blob => blob.Challenged).Select(blob => blob.Generator.Bytes(blob.Size)));
}
