using Walrus.Evm.Abi;
using Walrus.Evm.Sending;

namespace Walrus.Gateway.Keeper;

/// <summary>The operator's settings for a keeper.</summary>
internal sealed record KeeperSettings(Uri Chain, EvmAddress Escrow, EvmKey Key, PriceList Prices)
{
    /// <summary>The first block from which the escrow's events are read.</summary>
    public required ulong FirstBlock { get; init; }

    /// <summary>The number of confirmations after which a block is final, or null to use the server's finalized block.</summary>
    public ulong? Confirmations { get; init; }

    /// <summary>The interval between rounds while there is work.</summary>
    public required TimeSpan Period { get; init; }

    /// <summary>The timeout for a request to the chain.</summary>
    public required TimeSpan Timeout { get; init; }

    public required SenderOptions Sending { get; init; }

    /// <summary>
    /// The number of periods between idle rounds, which is also the maximum backoff after failures. It adds at most 30 seconds.
    /// </summary>
    public int IdlePeriods => (int)Math.Clamp(TimeSpan.FromSeconds(30) / Period, 1, 15);

    public TimeSpan IdlePause => IdlePeriods * Period;
}

/// <summary>A keeper's settings, and the folder in which it stores events and uploads.</summary>
internal sealed record KeeperDependencies(KeeperSettings Settings, string Folder);
