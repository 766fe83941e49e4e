using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;

namespace Walrus.Core.Challenges;

/// <summary>The result of comparing the answers that two shards give for each other.</summary>
internal enum PairVerdict
{
    /// <summary>The answers are equal, or differ only in excused blobs.</summary>
    Agreement,

    /// <summary>The other shard proved its values, so either the local shard's slivers are damaged or the blob is inconsistent.</summary>
    OwnSliverWrong,

    /// <summary>The other shard did not prove its values.</summary>
    Dispute,
}

/// <summary>The evidence that a shard gives for one of its values.</summary>
/// <param name="Symbol">The whole symbol, with a Merkle proof against the shard's own sliver.</param>
/// <param name="Metadata">The metadata of the blob.</param>
internal sealed record CellProof(GeneralRecoverySymbol Symbol, VerifiedBlobMetadata Metadata);

/// <summary>Compares another shard's commitment with a local shard's result. This class sends no requests.</summary>
/// <param name="own">The local shard.</param>
/// <param name="isExcused">
/// Returns whether to ignore differences in a blob, because it is now invalid or was on either node's deny list.
/// </param>
internal sealed class PairComparison(ChallengeQuestion question, ShardIndex own, ShardIndex other, Func<BlobId, bool> isExcused)
{
    /// <summary>Returns whether the other shard's answer was computed from the given values.</summary>
    public bool AreCommitted(Bytes32 theirAnswer, ReadOnlySpan<byte> theirValues) =>
        theirValues.Length == question.ValuesLength && AnswerFormat.Answer(question.Seed, own, other, theirValues) == theirAnswer;

    /// <summary>Returns the cells that differ and are not excused. The other shard must prove these cells.</summary>
    public IReadOnlyList<ChallengedCell> FindDifferences(ReadOnlyMemory<byte> ownValues, ReadOnlyMemory<byte> theirValues) =>
    [
        .. question.CellsOf(own, other)
            .Where(cell => !cell.In(ownValues.Span).SequenceEqual(cell.In(theirValues.Span)) && !isExcused(cell.Blob.Id)),
    ];

    /// <summary>Compares the two shards' answers and returns the verdict.</summary>
    /// <param name="ownAnswer">The local shard's answer for the other shard.</param>
    /// <param name="theirAnswer">The other shard's committed answer for the local shard.</param>
    /// <param name="ownValues">Returns the values from which the local answer was computed. Called only if the answers differ.</param>
    /// <param name="theirValues">The values from which the other shard claims to have computed its answer, or null if it sent none.</param>
    /// <param name="findProof">Returns the other shard's proof for a cell, or null if it provided none.</param>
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
