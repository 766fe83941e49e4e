using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;

namespace Walrus.Core.Challenges;

/// <summary>The result of comparing the answers that two shards give for each other.</summary>
public enum PairVerdict
{
    /// <summary>They are the same, or differ only in blobs that do not count.</summary>
    Agreement,

    /// <summary>The other shard proved its values: the own slivers that cross there are damaged, or the blob is inconsistent.</summary>
    OwnSliverWrong,

    /// <summary>The other shard did not prove its values.</summary>
    Dispute,
}

/// <summary>The evidence that a shard gives for one of its values.</summary>
/// <param name="Symbol">The whole symbol, with a proof along the shard's own sliver.</param>
/// <param name="Metadata">Metadata of the blob.</param>
public sealed record CellProof(GeneralRecoverySymbol Symbol, VerifiedBlobMetadata Metadata);

/// <summary>Compares another shard's commitment with a local shard's result, without any request.</summary>
/// <param name="question">What was asked.</param>
/// <param name="own">The own shard.</param>
/// <param name="other">The other shard.</param>
/// <param name="isExcused">Whether to ignore a blob's differences: it is now invalid, or was on either node's deny list.</param>
public sealed class PairComparison(ChallengeQuestion question, ShardIndex own, ShardIndex other, Func<BlobId, bool> isExcused)
{
    /// <summary>Whether values are those that the other shard's answer was computed from.</summary>
    public bool AreCommitted(Bytes32 theirAnswer, ReadOnlySpan<byte> theirValues) =>
        theirValues.Length == question.ValuesLength && AnswerFormat.Answer(question.Seed, own, other, theirValues) == theirAnswer;

    /// <summary>The cells that the other shard has to prove.</summary>
    public IReadOnlyList<ChallengedCell> FindDifferences(ReadOnlyMemory<byte> ownValues, ReadOnlyMemory<byte> theirValues) =>
    [
        .. question.CellsOf(own, other)
            .Where(cell => !cell.In(ownValues.Span).SequenceEqual(cell.In(theirValues.Span)) && !isExcused(cell.Blob.Id)),
    ];

    /// <summary>The verdict.</summary>
    /// <param name="ownAnswer">What the own shard answers with the other.</param>
    /// <param name="theirAnswer">What the other shard answers with the own, as it committed to it.</param>
    /// <param name="ownValues">What the own answer was computed from; asked for only if the answers differ.</param>
    /// <param name="theirValues">What the other shard says its answer was computed from; null if it says nothing.</param>
    /// <param name="findProof">What it shows for a cell; null if it shows nothing.</param>
    public PairVerdict Judge(
        Bytes32 ownAnswer, Bytes32 theirAnswer, Func<ReadOnlyMemory<byte>> ownValues,
        ReadOnlyMemory<byte>? theirValues, Func<ChallengedCell, CellProof?> findProof)
    {
        if (ownAnswer == theirAnswer)
            return PairVerdict.Agreement;
        if (theirValues is not { } values || !AreCommitted(theirAnswer, values.Span))
            return PairVerdict.Dispute;
        IReadOnlyList<ChallengedCell> differences = FindDifferences(ownValues(), values);
        if (differences.Count == 0)
            return PairVerdict.Agreement;
        return differences.All(
            cell => findProof(cell) is { } proof && cell.IsProven(other, cell.In(values.Span), proof.Symbol, proof.Metadata))
            ? PairVerdict.OwnSliverWrong
            : PairVerdict.Dispute;
    }
}
