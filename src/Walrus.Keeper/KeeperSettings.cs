using Walrus.Evm.Abi;
using Walrus.Evm.Sending;

namespace Walrus.Keeper;

/// <summary>The operator's choices for a keeper.</summary>
internal sealed record KeeperSettings(Uri Chain, EvmAddress Escrow, EvmKey Key, PriceList Prices)
{
    /// <summary>The block from which the escrow's events are read.</summary>
    public required ulong FirstBlock { get; init; }

    /// <summary>The pause between two rounds.</summary>
    public required TimeSpan Period { get; init; }

    /// <summary>The deadline of a request to the chain.</summary>
    public required TimeSpan Timeout { get; init; }

    public required SenderOptions Sending { get; init; }
}

/// <summary>A keeper's settings, and the folder for what it has read and received.</summary>
internal sealed record KeeperParts(KeeperSettings Settings, string Folder);
