using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Support.Blobs;
using Walrus.Support.Vectors;

namespace Walrus.Core.Tests.Challenges;

public sealed class PairComparisonTests
{
    private static readonly DisputeFile Known = VectorFile.Load<ChallengeFile>("challenge-answers.json").Disputes;
    private static readonly Bytes32 Seed = Blake2b256.Hash("seed"u8);
    private static readonly ShardIndex Own = new(2), Other = new(5);

    private readonly AnsweredBlobs _blobs = new(7, Seed, [Content(1, 900), Content(2, 2000)]);
    private readonly ValuesInMemory _own;
    private readonly Bytes32 _ownAnswer;

    public PairComparisonTests()
    {
        _own = new ValuesInMemory(_blobs.Question);
        _ownAnswer = _blobs.Answer(Own.Value, _own)[Other];
    }

    public static TheoryData<int> CaseNumbers => [.. Enumerable.Range(0, Known.Cases.Length)];

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Cell_proofs_are_accepted_or_rejected_as_in_the_test_vectors(int number)
    {
        DisputeCase known = Known.Cases[number];
        EncodedBlob blob = new(Known.NShards, Known.Generator.Bytes(Known.Size));
        Assert.Equal(Known.BlobIdHex, blob.Metadata.BlobId.Bytes.ToString());
        SliverIndex source = new(Known.SourceIndex), target = new(Known.TargetIndex);
        VerifiedBlobMetadata metadata = WithRoot(blob.Metadata, source, new Bytes32(Convert.FromHexString(known.SourceSliverRoot)));
        MerkleProof path = new([.. known.ProofPath.Select(
            node => node is null ? MerkleNode.Empty : new MerkleNode(new Bytes32(Convert.FromHexString(node))))]);
        GeneralRecoverySymbol symbol =
            new(Axis.Secondary, new DecodingSymbol(source, Convert.FromHexString(known.SymbolHex)), target, path);

        ChallengedCell cell = CellAt(metadata, source, target);
        Assert.NotEqual(known.OwnHex, known.ClaimedHex);
        Assert.Equal(known.ProverIsRight, cell.IsProven(cell.Row, Convert.FromHexString(known.ClaimedHex), symbol, metadata));
        Assert.False(cell.IsProven(cell.Column, Convert.FromHexString(known.ClaimedHex), symbol, metadata));
    }

    [Fact]
    public void Equal_answers_result_in_agreement() => Assert.Equal(PairVerdict.Agreement, Judge(_ownAnswer, null));

    [Fact]
    public void Values_that_are_missing_or_do_not_match_the_committed_answer_result_in_a_dispute()
    {
        byte[] theirs = Changed(0);
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf(theirs), null));
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf(theirs), _own[Other.Value], ProofOf));
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf([.. theirs, 0]), [.. theirs, 0], ProofOf));
    }

    [Fact]
    public void The_local_sliver_is_blamed_only_if_the_other_shard_proves_every_difference()
    {
        // In this test, the local slivers are damaged and the other shard has the correct values.
        byte[] right = _own[Other.Value].ToArray();
        _own[Other.Value][0] ^= 1;
        _own[Other.Value][^1] ^= 1;
        Bytes32 ownAnswer = AnswerOf(_own[Other.Value]);
        Assert.Equal(PairVerdict.OwnSliverWrong, Judge(AnswerOf(right), right, ProofOf, ownAnswer: ownAnswer));
        int shown = 0;
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf(right), right, cell => shown++ == 0 ? ProofOf(cell) : null, ownAnswer: ownAnswer));
        Assert.Equal(2, shown);
    }

    [Fact]
    public void A_proof_of_a_different_value_results_in_a_dispute() =>
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf(Changed(0)), Changed(0), ProofOf));

    [Fact]
    public void Differences_in_excused_blobs_are_ignored()
    {
        BlobId excused = _blobs.Question.Blobs[0].Id;
        Assert.Equal(PairVerdict.Agreement, Judge(AnswerOf(Changed(0)), Changed(0), excused: excused));
        Assert.Equal(PairVerdict.Dispute, Judge(AnswerOf(Changed(0, ^1)), Changed(0, ^1), excused: excused));
    }

    private PairVerdict Judge(
        Bytes32 theirAnswer, byte[]? theirValues, Func<ChallengedCell, CellProof?>? proofs = null,
        BlobId? excused = null, Bytes32? ownAnswer = null) =>
        new PairComparison(_blobs.Question, Own, Other, blob => blob == excused).Judge(
            ownAnswer ?? _ownAnswer, theirAnswer, () => _own[Other.Value],
            theirValues is null ? null : theirValues.AsMemory(), proofs ?? (_ => null));

    private CellProof ProofOf(ChallengedCell cell) => _blobs.Prove(cell, Other);

    private byte[] Changed(params Index[] places)
    {
        byte[] values = _own[Other.Value].ToArray();
        foreach (Index place in places)
            values[place] ^= 1;
        return values;
    }

    private static Bytes32 AnswerOf(byte[] values) => AnswerFormat.Answer(Seed, Own, Other, values);

    private static byte[] Content(uint seed, int size) => new Content("xorshift32", Seed: seed).Bytes(size);

    private static ChallengedCell CellAt(VerifiedBlobMetadata metadata, SliverIndex row, SliverIndex column)
    {
        RedStuffParameters parameters = metadata.Parameters;
        ChallengedBlob blob = new(metadata.BlobId, metadata.SymbolSize, Known.Block * 64, 64);
        return new ChallengedCell(
            blob, parameters.ShardOf(parameters.PairOf(row, Axis.Primary), blob.Id),
            parameters.ShardOf(parameters.PairOf(column, Axis.Secondary), blob.Id), 0);
    }

    private static VerifiedBlobMetadata WithRoot(VerifiedBlobMetadata metadata, SliverIndex row, Bytes32 root)
    {
        SliverPairMetadata[] pairs = [.. metadata.Metadata.Pairs];
        pairs[row.Value] = pairs[row.Value] with { PrimaryRoot = root };
        return VerifiedBlobMetadata.FromEncoding(
            new BlobMetadata(EncodingType.RS2, metadata.Metadata.UnencodedLength, [.. pairs]), metadata.Parameters);
    }
}
