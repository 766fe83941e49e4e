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
    // The tags of the opening. The first two are those of a BCS option, so a round without removed column blobs keeps its format.
    private const byte NotOpened = 0;
    private const byte Opened = 1;
    private const byte OpenedWithGoneWithColumns = 2;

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
        if (Opening is null)
        {
            writer.U8(NotOpened);
            return;
        }

        writer.U8(Opening.GoneWithColumns.IsEmpty ? Opened : OpenedWithGoneWithColumns);
        Opening.Write(writer);
        if (!Opening.GoneWithColumns.IsEmpty)
            writer.Vector(Opening.GoneWithColumns);
    }

    internal static ChallengeRound Read(ref BcsReader reader) => new(reader.U8())
    {
        Nonces = reader.Vector(static (ref BcsReader r) =>
            KeyValuePair.Create(ObjectId.Read(ref r), (ReadOnlyMemory<byte>)r.Fixed(BlsSignature.Length).ToArray())).ToMap(),
        Opening = reader.U8() switch
        {
            NotOpened => null,
            Opened => ChallengeOpening.Read(ref reader),
            OpenedWithGoneWithColumns => ChallengeOpening.Read(ref reader) with { GoneWithColumns = ReadGoneWithColumns(ref reader) },
            byte other => throw new BcsException($"{other} is not the tag of a round's opening, before byte {reader.Position}."),
        },
    };

    private static ImmutableSortedSet<BlobId> ReadGoneWithColumns(ref BcsReader reader) => reader.Vector<BlobId>() is { Length: > 0 } blobs
        ? [.. blobs.RequireAscending(static blob => blob)]
        : throw new BcsException($"The list of removed compact blobs is empty, before byte {reader.Position}.");
}
