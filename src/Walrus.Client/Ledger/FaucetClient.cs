using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>The faucet of a development network, which gives WAL away.</summary>
/// <param name="http">Reaches the gateway; its base address is the gateway's. Not disposed.</param>
public sealed class FaucetClient(HttpClient http)
{
    private readonly LedgerClient _ledger = new(http);

    /// <summary>Asks for WAL.</summary>
    /// <param name="recipient">The account that gets it.</param>
    /// <param name="frost">How much.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="LedgerApiException">The gateway cannot be reached, has no faucet, or refuses.</exception>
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
