using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Compact;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;
using Walrus.Core.Tests.Compact;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Challenges;

public sealed class CompactQuestionTests
{
    private static readonly ShardIndex Shard = new(3);
    private static readonly Round Mixed = new(10, [900, 7155, 100_000], seed: default);

    [Theory]
    [InlineData(EncodingType.Compact)]
    [InlineData(EncodingType.Balanced)]
    public void Responses_and_commitments_match_the_test_vectors(EncodingType type) =>
        Assert.All(VectorFile.Load<KnownFile>($"{type.ToName()}.json").Challenges, known =>
        {
            ShardIndex shard = new(known.Shard);
            Round round = new(known.NShards, known.Sizes, new Bytes32(Convert.FromHexString(known.Seed)), type);
            using ShardAnswering pairwise = new(new ChallengeQuestion(round.Question.Parameters, round.Question.Seed, []), shard);
            byte[] response = (pairwise.Finish() with { Compact = round.Answer(shard) }).ToBytes();
            ShardAnswers parsed = ShardAnswers.FromBytes(shard, known.NShards, response);

            Assert.Equal(known.ResponseSha256, Convert.ToHexStringLower(SHA256.HashData(response)));
            Assert.Equal(known.Commitment, parsed.ComputeCommitment().ToString());
            Assert.True(round.Judge(shard, parsed.Compact!) is { IsWrong: false, Absent: [] });
            Assert.Throws<BcsException>(() => ShardAnswers.FromBytes(shard, known.NShards, response.AsSpan(..^1)));
            Assert.Throws<BcsException>(() => ShardAnswers.FromBytes(shard, known.NShards, [.. response, 0]));
        });

    [Fact]
    public void A_shard_that_kept_only_hashes_fails_even_if_it_fetches_the_symbols_after_the_round()
    {
        CompactAnswer honest = Mixed.Answer(Shard);
        CompactAnswer hashes = Mixed.Question.Answer(
            Shard, [.. honest.Symbols.Select(static symbol => symbol with { Data = Blake2b256.Hash([0, .. symbol.Data.Span]).ToArray() })]);

        Assert.NotNull(Mixed.Judge(Shard, hashes).WrongBlob);
        Assert.False(Mixed.Judge(Shard, hashes with { Symbols = honest.Symbols }).IsCommitted);
    }

    [Fact]
    public void A_symbol_of_another_row_or_column_is_wrong()
    {
        Assert.True(Mixed.Judge(Shard, Mixed.Answer(Shard, static pick => pick with { RowDraw = pick.RowDraw + 1 })).IsWrong);
        Assert.True(Mixed.Judge(Shard, Mixed.Answer(Shard, static pick => pick with { Shard = new ShardIndex(4) })).IsWrong);
    }

    [Fact]
    public void A_member_without_the_metadata_abstains()
    {
        CompactAnswer wrong = Mixed.Answer(Shard, static pick => pick.Index == 0 ? null : pick with { Shard = new ShardIndex(4) });
        Assert.True(Mixed.Question.Judge(Shard, wrong, static _ => null) is { IsWrong: false, Absent: [] });
    }

    [Theory, Scenario]
    [InlineData(2)]
    [InlineData(20)]
    [InlineData(100)]
    public void Losses_among_200_blobs_are_detected_with_the_specified_chance(int lostBlobs)
    {
        const int Shards = 301;
        Round round = new(Shards, Enumerable.Range(1000, 200), seed: default);
        HashSet<BlobId> lost = [.. round.Question.Blobs.Take(lostBlobs)];

        int caught = Enumerable.Range(0, Shards).Select(static shard => new ShardIndex(shard))
            .Count(shard => !round.Judge(shard, round.Answer(shard, pick => lost.Contains(pick.Blob) ? null : pick)).Absent.IsEmpty);

        double chance = 1 - Math.Pow(1 - lostBlobs / 200.0, 12);
        Assert.Equal(Shards * chance, caught, tolerance: 1 + 3 * Math.Sqrt(Shards * chance * (1 - chance)));
    }

    private sealed class Round
    {
        private readonly Dictionary<BlobId, CompactBlob> _blobs;

        public Round(int shards, IEnumerable<int> sizes, Bytes32 seed, EncodingType type = EncodingType.Compact)
        {
            _blobs = sizes.Select(size => CompactBlob.Of(shards, size, type)).ToDictionary(static blob => blob.Metadata.BlobId);
            Question = new CompactQuestion(new(shards), seed, [.. _blobs.Keys.Order()]);
        }

        public CompactQuestion Question { get; }

        /// <summary>Answers with the symbols that <paramref name="replace"/> chooses, where null means that a symbol is absent.</summary>
        public CompactAnswer Answer(ShardIndex shard, Func<SymbolPick, SymbolPick?>? replace = null) =>
            Question.Answer(shard, [.. Question.PicksOf(shard).Select(replace ?? (static pick => pick)).Select(Take)]);

        public CompactFinding Judge(ShardIndex shard, CompactAnswer answer) =>
            Question.Judge(shard, answer, blob => new ColumnRoots(_blobs[blob].Metadata));

        private PickedSymbol Take(SymbolPick? chosen)
        {
            if (chosen is not { } pick)
                return PickedSymbol.Absent;
            Sliver column = _blobs[pick.Blob].ColumnOf(pick.Shard);
            return pick.TakeFrom(column, CompactColumns.TreeOf(column));
        }
    }

    private sealed record KnownFile(KnownAnswer[] Challenges);

    private sealed record KnownAnswer(int NShards, int[] Sizes, int Shard, string Seed, string Commitment, string ResponseSha256);
}
