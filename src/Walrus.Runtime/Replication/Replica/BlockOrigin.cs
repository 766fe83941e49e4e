namespace Walrus.Grains.Ledger;

/// <summary>How a block was added to a process's ledger.</summary>
internal enum BlockOrigin
{
    /// <summary>This process's orderer produced the block, and its bytes have not been replayed here.</summary>
    Orderer,

    /// <summary>The block was read from the journal and executed.</summary>
    Journal,
}
