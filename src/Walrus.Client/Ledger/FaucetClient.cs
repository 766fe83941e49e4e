using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>A client for the faucet of a development network, which hands out free WAL.</summary>
/// <param name="http">An HTTP client with the gateway as its base address. The caller disposes it.</param>
internal sealed class FaucetClient(HttpClient http)
{
    private readonly LedgerClient _ledger = new(http);

    /// <summary>Requests an amount of FROST for an account.</summary>
    /// <exception cref="LedgerApiException">The gateway cannot be reached, has no faucet, or rejected the request.</exception>
    public async Task GetWalAsync(Address recipient, ulong frost, CancellationToken cancellation = default)
    {
        string order = string.Create(CultureInfo.InvariantCulture, $$"""{"address":"{{recipient}}","amount":"{{frost}}"}""");
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri("/dev/v1/faucet", UriKind.Relative))
        {
            Content = new ByteArrayContent(Encoding.UTF8.GetBytes(order))
            {
                Headers = { ContentType = new MediaTypeHeaderValue(WalrusJson.MediaType) },
            },
        };
        using HttpResponseMessage paid = await _ledger.SendAsync(request, cancellation).ConfigureAwait(false);
    }
}
