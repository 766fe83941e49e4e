using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The immutable parameters of an opened round, which determine the challenged blobs.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="AtMs">The time when the round was opened, in Unix milliseconds.</param>
/// <param name="Seed">The round's seed (R).</param>
/// <param name="Eligible">The number of blobs that were eligible (M).</param>
/// <param name="Windows">The number of windows (K).</param>
/// <param name="CommitByMs">The round's deadline, in Unix milliseconds.</param>
public sealed record ChallengeOpening(Epoch Epoch, ulong AtMs, ChallengeSeed Seed, ulong Eligible, int Windows, ulong CommitByMs)
{
    private ChallengeWindows? _laid;

    /// <summary>The challenged blobs that have been deleted or found invalid since the round was opened.</summary>
    public ImmutableSortedSet<BlobId> Gone { get; private init; } = [];

    /// <summary>The column blobs in <see cref="Gone"/>. Their records, which name the encoding, may no longer exist.</summary>
    internal ImmutableSortedSet<BlobId> GoneWithColumns { get; init; } = [];

    /// <summary>The round's windows, which are computed on first use.</summary>
    internal ChallengeWindows Laid => _laid ??= new ChallengeWindows(Seed, Epoch, Eligible, Windows);

    /// <summary>Records that a challenged blob is no longer eligible.</summary>
    internal ChallengeOpening Without(BlobInfo blob) => Laid.Contains(blob.BlobId.Bytes)
        ? this with { Gone = Gone.Add(blob.BlobId), GoneWithColumns = blob.HasColumns ? GoneWithColumns.Add(blob.BlobId) : GoneWithColumns }
        : this;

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
