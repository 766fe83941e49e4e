using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>A replica's position in the ledger.</summary>
/// <param name="Position">The number of journal entries that the replica has applied.</param>
/// <param name="Head">The header of the last applied block.</param>
/// <param name="Epoch">The epoch after that block.</param>
internal sealed record LedgerPlace(long Position, BlockHeader Head, Epoch Epoch)
{
    public static LedgerPlace Of(LedgerReplica replica) =>
        replica.Read(machine => new LedgerPlace(replica.Position, machine.Head.Header, machine.Epoch));
}
