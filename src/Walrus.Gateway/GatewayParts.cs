using Walrus.Gateway.Administration;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Accounts;

namespace Walrus.Gateway;

/// <summary>The folders, stores and keys that a process has opened for its gateway. The gateway pays from the process's account.</summary>
internal sealed record GatewayParts
{
    /// <summary>The folder in which request bodies are spooled.</summary>
    public required string SpoolFolder { get; init; }

    /// <summary>The folder for transcripts of storage challenges.</summary>
    public required string ChallengeFolder { get; init; }

    /// <summary>The store for readers' unsettled vouchers.</summary>
    public required IVoucherStore Vouchers { get; init; }

    /// <summary>Controls when vouchers are settled.</summary>
    public required SettlementOptions Settlement { get; init; }

    /// <summary>The account that funds the faucet, or null to disable the development controls.</summary>
    public required Ed25519Account? Development { get; init; }

    /// <summary>The token for the admin API, or null to disable that API.</summary>
    public required AdminToken? AdminToken { get; init; }

    /// <summary>The PostgreSQL database in which a cluster's gateways record spent tokens and vouchers, or null.</summary>
    public string? SharedDatabase { get; init; }

    /// <summary>The folder for spent tokens if there is no shared database, or null to keep them in memory.</summary>
    public string? TokenFolder { get; init; }
}
