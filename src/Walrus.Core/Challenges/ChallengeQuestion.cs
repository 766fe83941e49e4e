using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Challenges;

/// <summary>The question that a round of challenges asks of every shard. Immutable.</summary>
public sealed class ChallengeQuestion
{
    /// <summary>The question that a seed asks about some blobs.</summary>
    /// <param name="parameters">The network's parameters.</param>
    /// <param name="seed">R.</param>
    /// <param name="blobs">C, ascending, each with the size of its symbols.</param>
    /// <exception cref="ArgumentException">The blobs are out of order.</exception>
    public ChallengeQuestion(RedStuffParameters parameters, Bytes32 seed, IEnumerable<(BlobId Id, int SymbolSize)> blobs)
    {
        Parameters = parameters;
        Seed = seed;
        Blobs = [.. blobs.Select(blob => ChallengedBlob.Of(seed, blob.Id, blob.SymbolSize))];
        for (int i = 1; i < Blobs.Length; i++)
        {
            if (Blobs[i - 1].Id >= Blobs[i].Id)
                throw new ArgumentException($"Challenged blob {Blobs[i].Id} is out of order.", nameof(blobs));
        }

        ValuesLength = Blobs.Sum(static blob => 2 * blob.BlockLength);
    }

    /// <summary>The network's parameters.</summary>
    public RedStuffParameters Parameters { get; }

    /// <summary>R.</summary>
    public Bytes32 Seed { get; }

    /// <summary>C, ascending.</summary>
    public ImmutableArray<ChallengedBlob> Blobs { get; }

    /// <summary>Bytes of the values of any two shards.</summary>
    public int ValuesLength { get; }

    /// <summary>The parts of the values of two shards, in order: for each blob, the row of the lower shard first.</summary>
    public IEnumerable<ChallengedCell> CellsOf(ShardIndex one, ShardIndex other)
    {
        (ShardIndex low, ShardIndex high) = one < other ? (one, other) : (other, one);
        int offset = 0;
        foreach (ChallengedBlob blob in Blobs)
        {
            yield return new ChallengedCell(blob, low, high, offset);
            yield return new ChallengedCell(blob, high, low, offset + blob.BlockLength);
            offset += 2 * blob.BlockLength;
        }
    }
}
