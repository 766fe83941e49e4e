using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Blocks;

/// <summary>The latest block of the ledger.</summary>
/// <param name="Height">The block's height.</param>
/// <param name="Hash">The hash of the block's header.</param>
/// <param name="Header">The block's header.</param>
public sealed record LedgerHead(ulong Height, Bytes32 Hash, BlockHeader Header);
