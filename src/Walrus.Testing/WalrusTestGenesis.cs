using Walrus.Ledger.Networks;

namespace Walrus.Testing;

/// <summary>The constants with which a test network was created.</summary>
public sealed class WalrusTestGenesis
{
    private readonly Genesis _genesis;

    internal WalrusTestGenesis(Genesis genesis) => _genesis = genesis;

    /// <summary>The number of shards.</summary>
    public int Shards => _genesis.Shards;

    /// <summary>The largest number of epochs for which storage can be bought in advance.</summary>
    public uint MaxEpochsAhead => _genesis.MaxEpochsAhead;
}
