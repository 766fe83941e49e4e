using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.Browser.Nft;

/// <summary>Accesses the sample's network and chain directly, without going through its page.</summary>
internal sealed class NftNetwork(JsonNode settings) : IDisposable
{
    // The selectors of dropCount(), mint(uint256,bytes) and committees().
    private const string DropCount = "0x66c14e0a", Mint = "0xdb7fd408", Committees = "0x7110d32e";

    public HttpClient Gateway { get; } = new() { BaseAddress = new Uri($"{settings["gateway"]}"), Timeout = TimeSpan.FromMinutes(10) };

    public void Dispose() => Gateway.Dispose();

    public async Task<JsonNode> GetAsync(string path) => await ReadAsync(await Gateway.GetAsync(new Uri(path, UriKind.Relative)));

    /// <summary>Stores a permanent blob that is never renewed, and returns its id.</summary>
    public async Task<string> StoreAsync()
    {
        using ByteArrayContent bytes = new(RandomNumberGenerator.GetBytes(100));
        JsonNode stored = await ReadAsync(await Gateway.PutAsync(new Uri("/v1/blobs?epochs=53&permanent=true", UriKind.Relative), bytes));
        return $"{stored["newlyCreated"]!["blobObject"]!["blobId"]}";
    }

    /// <summary>Advances the network's clock, and waits until the chain's clock has caught up.</summary>
    public async Task AdvanceAsync(int epochs)
    {
        await ReadAsync(await Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { epochs }));
        long now = ((DateTimeOffset)(await GetAsync("/v1/ledger/info"))["head"]!["time"]!).ToUnixTimeSeconds();
        await Until("the chain's clock has followed", async () => await ChainTimeAsync() > now - 60);
    }

    /// <summary>Increases a node's stake by half, which gives it more shards in the next committee.</summary>
    public async Task StakeAsync(int node)
    {
        JsonNode member = (await GetAsync("/v1/ledger/info"))["committee"]!["members"]![node]!;
        ulong amount = ulong.Parse($"{member["stake"]}", CultureInfo.InvariantCulture) / 2;
        using var holder = Ed25519Account.FromSeed(RandomNumberGenerator.GetBytes(Ed25519Account.SeedLength));
        await ReadAsync(await Gateway.PostAsJsonAsync("/dev/v1/faucet", new { address = $"{holder.Address}", amount }));
        await new AccountClient(new LedgerClient(Gateway), holder)
            .SubmitAsync(new TransactionBuilder().Add(new StakeWal(ObjectId.Parse($"{member["nodeId"]}"), amount)));
    }

    public async Task<long> ChainTimeAsync() =>
        Convert.ToInt64($"{(await QueryAsync("eth_getBlockByNumber", "latest", false))["result"]!["timestamp"]}", 16);

    /// <summary>The commitment of the committee that the light client trusts.</summary>
    public async Task<string> TrustedCommitteeAsync() =>
        $"{(await CallAsync((await GetAsync("/v1/evm/keeper"))["lightClient"], Committees))["result"]}"[..66];

    /// <summary>Calls the newest drop's mint, and returns the data that it reverts with.</summary>
    public async Task<string?> TryMintAsync(string proof)
    {
        string drop = $"{(await CallAsync(settings["collection"], DropCount))["result"]}"[2..];
        string data = $"{Mint}{drop}{64:x64}{proof.Length / 2 - 1:x64}{proof[2..]}";
        return (string?)(await CallAsync(settings["collection"], data))["error"]?["data"];
    }

    private async Task<JsonNode> QueryAsync(string method, params object[] arguments) => await ReadAsync(
        await Gateway.PostAsJsonAsync($"{settings["chain"]}", new { jsonrpc = "2.0", id = 1, method, @params = arguments }));

    private Task<JsonNode> CallAsync(JsonNode? contract, string data) => QueryAsync("eth_call", new { to = $"{contract}", data }, "latest");

    private static async Task<JsonNode> ReadAsync(HttpResponseMessage response)
    {
        using (response)
        {
            string text = await response.Content.ReadAsStringAsync();
            Assert.True(response.IsSuccessStatusCode, $"{response.RequestMessage?.RequestUri}: {text}");
            return JsonNode.Parse(text)!;
        }
    }
}
