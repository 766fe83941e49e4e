using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Challenges;

/// <summary>The question that every shard must answer in a round of storage challenges. This type is immutable.</summary>
internal sealed class ChallengeQuestion
{
    /// <summary>Derives the question for a set of blobs from a seed.</summary>
    /// <param name="parameters">The network's parameters.</param>
    /// <param name="seed">The seed of the round (R in the specification).</param>
    /// <param name="blobs">The challenged blobs (C in the specification) in ascending order of id, each with its symbol size.</param>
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

    /// <summary>The seed of the round (R in the specification).</summary>
    public Bytes32 Seed { get; }

    /// <summary>The challenged blobs (C in the specification), in ascending order of id.</summary>
    public ImmutableArray<ChallengedBlob> Blobs { get; }

    /// <summary>The question about the round's column blobs, which are not in <see cref="Blobs"/>, or null if there are none.</summary>
    internal CompactQuestion? Compact { get; init; }

    /// <summary>The total length in bytes of the values for any pair of shards.</summary>
    public int ValuesLength { get; }

    /// <summary>
    /// Enumerates the cells that make up the values for a pair of shards. For each blob, the row of the lower shard comes first.
    /// </summary>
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
