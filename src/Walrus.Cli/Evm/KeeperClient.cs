using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Cli.Evm;

/// <summary>The routes of a gateway's keeper (contracts 6).</summary>
internal sealed class KeeperClient(Gateway gateway, CancellationToken cancellationToken)
{
    public Task<KeeperBody> DescribeAsync() => GetAsync<KeeperBody>("keeper");

    public Task<KeeperQuoteBody> QuoteAsync(IEnumerable<long> sizes, EvmAddress token, ulong? seconds) =>
        GetAsync<KeeperQuoteBody>($"quote?sizes={string.Join(',', sizes)}&token={token}{(seconds is null ? "" : $"&seconds={seconds}")}");

    /// <summary>Null until the order is final.</summary>
    public async Task<KeeperOrderBody?> FindOrderAsync(Bytes32 id)
    {
        try
        {
            return await GetAsync<KeeperOrderBody>($"orders/{Hex.Of(id)}");
        }
        catch (LedgerApiException unknown) when (unknown.Reason == "ORDER_NOT_FOUND")
        {
            return null;
        }
    }

    public async Task<KeeperOrderBody> UploadAsync(Bytes32 id, Stream blob)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, $"/v1/evm/orders/{Hex.Of(id)}/blobs") { Content = new StreamContent(blob) };
        using HttpResponseMessage answer = await new LedgerClient(gateway.Uploads).SendAsync(request, cancellationToken);
        using var json = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellationToken));
        return ApiJson.Read<KeeperOrderBody>(json.RootElement);
    }

    private Task<T> GetAsync<T>(string route) where T : class =>
        gateway.Ledger.GetJsonAsync($"/v1/evm/{route}", ApiJson.Read<T>, cancellationToken);
}
