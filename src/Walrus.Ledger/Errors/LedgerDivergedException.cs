using Walrus.Core;

namespace Walrus.Ledger.Errors;

/// <summary>
/// Thrown when a block does not match this ledger's state. The cause is a different history, a different program or a corrupt copy.
/// </summary>
internal sealed class LedgerDivergedException : ProtocolException
{
    /// <summary>Creates the exception from the block's height and a description of the first difference.</summary>
    public LedgerDivergedException(ulong height, string difference)
        : base($"The block at height {height} does not follow from the ledger's state: {difference}.") => Height = height;

    /// <summary>The height of the rejected block.</summary>
    public ulong Height { get; }
}
