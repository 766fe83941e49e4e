using Walrus.Core.Identifiers;
using Walrus.Ledger;

namespace Walrus.Node.Shards;

/// <summary>Determines which blobs move with a shard to its new owner.</summary>
internal static class MovingBlobs
{
    /// <summary>Returns whether the blob was certified before this epoch. Later blobs reach the new owners as ordinary writes.</summary>
    public static bool MovesWithShards(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.FindBlob(blob) is { } info && info.IsCertified(machine.Epoch) && info.InitialCertifiedEpoch < machine.Epoch;
    }
}
