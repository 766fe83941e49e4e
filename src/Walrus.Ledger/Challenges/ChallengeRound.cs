using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>One round of a storage challenge. Immutable.</summary>
/// <param name="Number">From 0.</param>
public sealed record ChallengeRound(byte Number)
{
    /// <summary>The nonces revealed so far, signatures of 96 bytes, by node.</summary>
    public ImmutableSortedDictionary<ObjectId, ReadOnlyMemory<byte>> Nonces { get; internal init; } =
        ImmutableSortedDictionary<ObjectId, ReadOnlyMemory<byte>>.Empty;

    /// <summary>The round's question; null before it is opened.</summary>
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
