using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Evm;

/// <summary>A request for a node to sign a statement that some blobs are permanent (contracts 1).</summary>
/// <param name="MinHeight">A block height at which the statement is true. A node that has not reached it waits briefly.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="TimeMs">The current time.</param>
/// <param name="End">The epoch until which the blobs are stored.</param>
internal sealed record StatementRequest(ulong MinHeight, Epoch Epoch, ulong TimeMs, Epoch End, ImmutableArray<BlobId> Blobs)
    : IBcs<StatementRequest>
{
    public const string Route = "/v1/ledger/statements";
    public const int MaxBytes = 32 + BlobTree.MaxBlobs * Bytes32.Length;

    public void Write(BcsWriter writer)
    {
        writer.U64(MinHeight);
        writer.U32(Epoch.Value);
        writer.U64(TimeMs);
        writer.U32(End.Value);
        writer.Vector(Blobs);
    }

    public static StatementRequest Read(ref BcsReader reader)
    {
        StatementRequest request = new(
            reader.U64(), new Epoch(reader.U32()), reader.U64(), new Epoch(reader.U32()), [.. reader.Vector(BlobId.Read, Bytes32.Length)]);
        return request.Blobs.Length is >= 1 and <= BlobTree.MaxBlobs
            ? request
            : throw new BcsException($"A statement covers 1 to {BlobTree.MaxBlobs} blobs.");
    }
}
