using Walrus.Ledger.Committees;

namespace Walrus.Ledger;

/// <summary>Runtime options for a <see cref="LedgerMachine"/>. They do not affect the ledger's results.</summary>
internal sealed record LedgerOptions
{
    /// <summary>The maximum number of blocks whose events are kept in memory.</summary>
    public int RetainedBlocks { get; init; } = 1024;

    /// <summary>The maximum number of events that are kept in memory. The events of the latest block are always kept.</summary>
    public int RetainedEvents { get; init; } = 32_768;

    /// <summary>Verifies that nodes possess the keys that they register.</summary>
    public IPossessionVerifier Possession { get; init; } = new BlsPossessionVerifier();
}
