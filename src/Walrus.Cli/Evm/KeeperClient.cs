using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary>A client for the API of a gateway's keeper (contracts 6).</summary>
internal sealed class KeeperClient(Gateway gateway, CancellationToken cancellationToken)
{
    private const int SizesPerUrl = 600;

    public Task<KeeperBody> DescribeAsync() => GetAsync<KeeperBody>("keeper");

    /// <summary>Checks that the keeper serves this deployment, because it would never see a payment to another escrow.</summary>
    public async Task RequireServesAsync(Deployment deployment)
    {
        KeeperBody keeper = await DescribeAsync();
        if (!Serves(keeper, deployment))
            throw new CommandFailedException(
                $"The gateway's keeper uses the escrow {EvmAddress.Parse(keeper.Escrow)} on chain {keeper.ChainId}, "
                + $"not {deployment.Escrow.Address} on chain {deployment.ChainId}.",
                "Nothing was spent. Check --escrow, --chain and --url.");
    }

    /// <summary>
    /// Gets the keeper's plan for an endowment. Returns null if the endowment has another keeper, or if this keeper is waiting for
    /// finality or cannot reach the chain.
    /// </summary>
    public async Task<KeeperEndowmentBody?> FindPlanAsync(Deployment deployment, ChosenEndowment endowment)
    {
        try
        {
            KeeperBody keeper = await DescribeAsync();
            bool isItsKeeper = Serves(keeper, deployment) && EvmAddress.Parse(keeper.Address) == endowment.Terms.Keeper;
            return isItsKeeper ? await GetAsync<KeeperEndowmentBody>($"endowments/{endowment.Id}") : null;
        }
        catch (LedgerApiException ex) when (ex.Code is HttpStatusCode.NotFound or HttpStatusCode.ServiceUnavailable)
        {
            return null;
        }
    }

    /// <summary>Gets a quote. Many blobs are quoted in batches. The total includes gas for each batch, so it is never too low.</summary>
    public async Task<KeeperQuoteBody> QuoteAsync(IEnumerable<long> sizes, EvmAddress token, ulong? seconds)
    {
        string terms = $"token={token}{(seconds is null ? "" : $"&seconds={seconds}")}";
        List<KeeperQuoteBody> parts = [];
        foreach (long[] some in sizes.Chunk(SizesPerUrl))
            parts.Add(await GetAsync<KeeperQuoteBody>($"quote?sizes={string.Join(',', some)}&{terms}"));
        return parts.Aggregate(static (sum, part) => sum with
        {
            Size = sum.Size + part.Size,
            Amount = Add(sum.Amount, part.Amount),
            RatePerDay = Add(sum.RatePerDay, part.RatePerDay),
        });

        static string Add(string left, string right) =>
            $"{BigInteger.Parse(left, CultureInfo.InvariantCulture) + BigInteger.Parse(right, CultureInfo.InvariantCulture)}";
    }

    /// <summary>Gets an order, or null if the keeper has not yet seen it in a final block.</summary>
    public async Task<KeeperOrderBody?> FindOrderAsync(Bytes32 id)
    {
        try
        {
            return await GetAsync<KeeperOrderBody>($"orders/{Hex.Of(id)}");
        }
        catch (LedgerApiException ex) when (ex.Reason is "ORDER_NOT_FOUND" or "KEEPER_UNAVAILABLE")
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

    private static bool Serves(KeeperBody keeper, Deployment deployment) =>
        keeper.ChainId == deployment.ChainId && EvmAddress.Parse(keeper.Escrow) == deployment.Escrow.Address;

    private Task<T> GetAsync<T>(string route) where T : class =>
        gateway.Ledger.GetJsonAsync($"/v1/evm/{route}", ApiJson.Read<T>, cancellationToken);
}
