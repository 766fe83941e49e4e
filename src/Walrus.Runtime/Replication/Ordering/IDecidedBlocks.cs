using Orleans.Concurrency;
using Walrus.Runtime.Contracts;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// The ledger grain's methods for consensus. They are separate because adding methods to <see cref="ILedgerGrain"/> would break programs
/// that implement it.
/// </summary>
[Alias("walrus.decided-blocks"), GrainInterfaceType("walrus.decided-blocks")]
internal interface IDecidedBlocks : IGrainWithIntegerKey
{
    /// <summary>Appends the journal entry of a decided block, unless it is already there. Returns the journal head.</summary>
    [Alias("append-decided"), AlwaysInterleave, ResponseTimeout("00:00:04")]
    Task<long> AppendDecidedAsync(ulong height, byte[] entry);
}
