using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>A client for an Ethereum chain that uses one RPC server. All failures throw a <see cref="ChainException"/>.</summary>
internal sealed class Chain(Uri url, TimeSpan timeout) : IDisposable
{
    /// <summary>The block tags. Use <see cref="Hex.OfNumber"/> to refer to a block by its number.</summary>
    public const string Latest = "latest", Pending = "pending", Finalized = "finalized";

    // The maximum age of a pending block in seconds. If the block is older, the server may have returned the latest block instead.
    private const ulong FreshSeconds = 15;

    private readonly RpcClient _rpc = new(url, timeout);

    public string Name => _rpc.Name;

    /// <summary>The clock that supplies the time of the next block if the server does not report it.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The delays before each retry of a rate-limited request.</summary>
    public TimeSpan[] RetryPauses { get; init; } = [.. ((int[])[1, 2, 4, 8]).Select(static seconds => TimeSpan.FromSeconds(seconds))];

    public Task<ulong> GetIdAsync(CancellationToken cancellationToken) => QueryAsync("eth_chainId", [], ReadU64, cancellationToken);

    public Task<ChainBlock?> FindBlockAsync(string block, CancellationToken cancellationToken) => QueryAsync(
        "eth_getBlockByNumber", new JsonArray(block, false),
        static json => json.ValueKind == JsonValueKind.Null ? null : ReadBlock(json), cancellationToken);

    public async Task<ChainBlock> GetBlockAsync(string block, CancellationToken cancellationToken) =>
        await FindBlockAsync(block, cancellationToken) ?? throw new ChainException($"The chain at {Name} has no block {block}.");

    /// <summary>Gets the block that would include a new transaction. On an idle chain, the latest block may be hours old.</summary>
    public async Task<ChainBlock> GetNextBlockAsync(CancellationToken cancellationToken)
    {
        ChainBlock? pending = await FindPendingBlockAsync(cancellationToken);
        ulong now = (ulong)Clock.GetUtcNow().ToUnixTimeSeconds();
        if (pending is not null && pending.Time + FreshSeconds >= now)
            return pending;

        // Read the pending block again after the latest one, because the first may have been mined in between.
        ChainBlock latest = await GetBlockAsync(Latest, cancellationToken);
        pending = pending is null ? null : await FindPendingBlockAsync(cancellationToken);
        if (pending is not null && (pending.Number > latest.Number || pending.Time > latest.Time))
            return pending;
        return latest with { Time = Math.Max(latest.Time, now) };
    }

    /// <summary>
    /// Gets the newest block that has the given number of confirmations, or the server's finalized block if the number is null.
    /// </summary>
    public async Task<ChainBlock> GetFinalBlockAsync(ulong? confirmations, CancellationToken cancellationToken)
    {
        if (confirmations is not { } depth)
            return await GetBlockAsync(Finalized, cancellationToken);
        ChainBlock latest = await GetBlockAsync(Latest, cancellationToken);
        return depth == 0 ? latest : await GetBlockAsync(Hex.OfNumber(latest.Number - Math.Min(depth, latest.Number)), cancellationToken);
    }

    public async Task<GasPrice> GetGasPriceAsync(ChainBlock next, CancellationToken cancellationToken) =>
        new(next.BaseFee, await QueryAsync("eth_maxPriorityFeePerGas", [], ReadNumber, cancellationToken));

    public Task<BigInteger> GetBalanceAsync(EvmAddress account, CancellationToken cancellationToken) =>
        QueryAsync("eth_getBalance", new JsonArray(account.ToString(), Latest), ReadNumber, cancellationToken);

    public Task<ulong> GetNonceAsync(EvmAddress account, string block, CancellationToken cancellationToken) =>
        QueryAsync("eth_getTransactionCount", new JsonArray(account.ToString(), block), ReadU64, cancellationToken);

    public Task<byte[]> GetCodeAsync(EvmAddress contract, CancellationToken cancellationToken) =>
        QueryAsync("eth_getCode", new JsonArray(contract.ToString(), Latest), ReadBytes, cancellationToken);

    public Task<byte[]> CallAsync(EvmAddress contract, byte[] data, string block, CancellationToken cancellationToken) => QueryAsync(
        "eth_call", new JsonArray(ToJson(new ContractCall("call", contract, data), sender: null), block), ReadBytes, cancellationToken);

    public Task<ulong> EstimateGasAsync(EvmAddress sender, ContractCall call, string block, CancellationToken cancellationToken) =>
        QueryAsync("eth_estimateGas", new JsonArray(ToJson(call, sender), block), ReadU64, cancellationToken);

    public Task<Bytes32> SendAsync(byte[] signed, CancellationToken cancellationToken) =>
        QueryAsync("eth_sendRawTransaction", new JsonArray(Hex.Of(signed)), ReadWord, cancellationToken);

    public Task<Receipt?> FindReceiptAsync(Bytes32 hash, CancellationToken cancellationToken) => QueryAsync(
        "eth_getTransactionReceipt", new JsonArray(Hex.Of(hash)),
        static json => json.ValueKind == JsonValueKind.Null ? null : ReadReceipt(json), cancellationToken);

    /// <summary>
    /// Gets the events in an inclusive range of blocks. Each topic is a list of accepted values, and an empty list matches any value.
    /// </summary>
    public Task<ChainLog[]> GetLogsAsync(EvmAddress contract, Bytes32[][] topics, ulong from, ulong to, CancellationToken cancellationToken)
    {
        JsonObject filter = new()
        {
            ["address"] = contract.ToString(),
            ["topics"] = new JsonArray([.. topics.Select(ChoicesToJson)]),
            ["fromBlock"] = Hex.OfNumber(from),
            ["toBlock"] = Hex.OfNumber(to),
        };
        return QueryAsync("eth_getLogs", new JsonArray(filter), ReadLogs, cancellationToken);
    }

    public void Dispose() => _rpc.Dispose();

    private async Task<T> QueryAsync<T>(string method, JsonArray parameters, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        for (int retries = 0; ; retries++)
        {
            try
            {
                return await _rpc.QueryAsync(method, parameters.DeepClone().AsArray(), read, cancellationToken);
            }
            catch (RateLimitException) when (retries < RetryPauses.Length)
            {
                await Task.Delay(RetryPauses[retries], Clock, cancellationToken);
            }
        }
    }

    private async Task<ChainBlock?> FindPendingBlockAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await FindBlockAsync(Pending, cancellationToken);
        }
        catch (RpcException)
        {
            // Some providers do not serve the pending block.
            return null;
        }
    }

    private static JsonArray? ChoicesToJson(Bytes32[] choices) =>
        choices is [] ? null : new JsonArray([.. choices.Select(static topic => (JsonNode)Hex.Of(topic))]);

    private static JsonObject ToJson(ContractCall call, EvmAddress? sender)
    {
        JsonObject json = new() { ["data"] = Hex.Of(call.Data), ["value"] = Hex.OfNumber(call.Value) };
        if (call.To is { } to)
            json["to"] = to.ToString();
        if (sender is { } from)
            json["from"] = from.ToString();
        return json;
    }

    private static BigInteger ReadNumber(JsonElement json) => Hex.ToNumber(json.GetString());

    private static ulong ReadU64(JsonElement json) => (ulong)ReadNumber(json);

    private static byte[] ReadBytes(JsonElement json) => Hex.ToBytes(json.GetString());

    private static Bytes32 ReadWord(JsonElement json) => Hex.ToWord(json.GetString());

    private static string? FindText(JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

    private static ChainBlock ReadBlock(JsonElement json) => new(
        (ulong)Hex.ToNumber(FindText(json, "number") ?? "0x0"), Hex.FindWord(FindText(json, "hash")) ?? default,
        ReadU64(json.GetProperty("timestamp")),
        Hex.ToNumber(FindText(json, "baseFeePerGas") ?? throw new ChainException("The chain's blocks have no base fee (EIP-1559).")));

    private static ChainLog[] ReadLogs(JsonElement json) =>
    [
        .. json.EnumerateArray().Select(static log => new ChainLog(
            EvmAddress.Parse(log.GetProperty("address").ToString()), [.. log.GetProperty("topics").EnumerateArray().Select(ReadWord)],
            ReadBytes(log.GetProperty("data")))),
    ];

    private static Receipt ReadReceipt(JsonElement json)
    {
        BigInteger gasCost = ReadNumber(json.GetProperty("gasUsed")) * ReadNumber(json.GetProperty("effectiveGasPrice"));
        BigInteger dataFee = Hex.ToNumber(FindText(json, "l1Fee") ?? "0x0");
        return new Receipt(
            ReadWord(json.GetProperty("transactionHash")),
            ReadU64(json.GetProperty("blockNumber")),
            Succeeded: ReadU64(json.GetProperty("status")) == 1,
            gasCost + dataFee,
            FindText(json, "contractAddress") is { } created ? EvmAddress.Parse(created) : null,
            ReadLogs(json.GetProperty("logs")))
        {
            DataFee = dataFee,
        };
    }
}
