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
    // The tags of the opening. The first two are those of a BCS option, so a round without removed compact blobs keeps its format.
    private const byte NotOpened = 0;
    private const byte Opened = 1;
    private const byte OpenedWithGoneCompact = 2;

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

        writer.U8(Opening.GoneCompact.IsEmpty ? Opened : OpenedWithGoneCompact);
        Opening.Write(writer);
        if (!Opening.GoneCompact.IsEmpty)
            writer.Vector(Opening.GoneCompact);
    }

    internal static ChallengeRound Read(ref BcsReader reader) => new(reader.U8())
    {
        Nonces = reader.Vector(static (ref BcsReader r) =>
            KeyValuePair.Create(ObjectId.Read(ref r), (ReadOnlyMemory<byte>)r.Fixed(BlsSignature.Length).ToArray())).ToMap(),
        Opening = reader.U8() switch
        {
            NotOpened => null,
            Opened => ChallengeOpening.Read(ref reader),
            OpenedWithGoneCompact => ChallengeOpening.Read(ref reader) with { GoneCompact = ReadGoneCompact(ref reader) },
            byte other => throw new BcsException($"{other} is not the tag of a round's opening, before byte {reader.Position}."),
        },
    };

    private static ImmutableSortedSet<BlobId> ReadGoneCompact(ref BcsReader reader) => reader.Vector<BlobId>() is { Length: > 0 } blobs
        ? [.. blobs.RequireAscending(static blob => blob)]
        : throw new BcsException($"The list of removed compact blobs is empty, before byte {reader.Position}.");
}
