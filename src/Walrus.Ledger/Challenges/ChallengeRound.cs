using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>One round of a storage challenge. Immutable.</summary>
/// <param name="Number">The zero-based number of the round.</param>
public sealed record ChallengeRound(byte Number)
{
    /// <summary>The nonces revealed so far, by node. Each nonce is a 96-byte signature.</summary>
    public ImmutableSortedDictionary<ObjectId, ReadOnlyMemory<byte>> Nonces { get; internal init; } =
        ImmutableSortedDictionary<ObjectId, ReadOnlyMemory<byte>>.Empty;

    /// <summary>The round's parameters, or null if the round has not been opened.</summary>
    public ChallengeOpening? Opening { get; internal init; }

    internal void Write(BcsWriter writer)
    {
        writer.U8(Number);
        writer.Vector(Nonces, static (w, nonce) =>
        {
            w.Value(nonce.Key);
            w.Fixed(nonce.Value.Span);
        });
        writer.Bool(Opening is not null);
        Opening?.Write(writer);
    }

    internal static ChallengeRound Read(ref BcsReader reader) => new(reader.U8())
    {
        Nonces = reader.Vector(static (ref BcsReader r) =>
            KeyValuePair.Create(ObjectId.Read(ref r), (ReadOnlyMemory<byte>)r.Fixed(BlsSignature.Length).ToArray())).ToMap(),
        Opening = reader.Bool() ? ChallengeOpening.Read(ref reader) : null,
    };
}
