using Walrus.Client.Json;

namespace Walrus.Client.Ledger;

/// <summary>Reads <see cref="NetworkDetails"/> from the ledger API.</summary>
internal static class NetworkDetailsReader
{
    /// <summary>Reads the network's current state in detail.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public static Task<NetworkDetails> GetDetailsAsync(this LedgerClient ledger, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return ledger.GetJsonAsync("/v1/ledger/info", static json => ApiJson.Read<LedgerInfoBody>(json).ToDetails(), cancellation);
    }
}
