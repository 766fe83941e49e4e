using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The question of an opened round. Immutable.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="AtMs">When it was opened, in milliseconds since 1970.</param>
/// <param name="Seed">R.</param>
/// <param name="Eligible">M, how many blobs were eligible.</param>
/// <param name="Windows">K.</param>
/// <param name="CommitByMs">When the round is over at the latest, in milliseconds since 1970.</param>
public sealed record ChallengeOpening(Epoch Epoch, ulong AtMs, ChallengeSeed Seed, ulong Eligible, int Windows, ulong CommitByMs)
{
    private ChallengeWindows? _laid;

    /// <summary>Challenged blobs that have been deleted or found invalid since.</summary>
    public ImmutableSortedSet<BlobId> Gone { get; private init; } = [];

    /// <summary>The windows, laid when they are first asked for.</summary>
    internal ChallengeWindows Laid => _laid ??= new ChallengeWindows(Seed, Epoch, Eligible, Windows);

    /// <summary>Remembers a challenged blob that is not eligible any more.</summary>
    internal ChallengeOpening Without(BlobId blob) => Laid.Contains(blob.Bytes) ? this with { Gone = Gone.Add(blob) } : this;

    internal void Write(BcsWriter writer)
    {
        writer.U32(Epoch.Value);
        writer.U64(AtMs);
        writer.Bytes32(Seed.Bytes);
        writer.U64(Eligible);
        writer.U32((uint)Windows);
        writer.U64(CommitByMs);
        writer.Vector(Gone);
    }

    internal static ChallengeOpening Read(ref BcsReader reader) =>
        new(new Epoch(reader.U32()), reader.U64(), new ChallengeSeed(reader.Bytes32()), reader.U64(), (int)reader.U32(), reader.U64())
        {
            Gone = [.. reader.Vector<BlobId>().RequireAscending(static blob => blob)],
        };
}
