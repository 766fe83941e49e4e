using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>An Ethereum chain behind one RPC server. Every failure is a <see cref="ChainException"/>.</summary>
internal sealed class Chain(Uri url, TimeSpan timeout) : IDisposable
{
    /// <summary>Names of blocks. <see cref="Hex.OfNumber"/> makes the others.</summary>
    public const string Latest = "latest", Pending = "pending", Finalized = "finalized";

    private readonly RpcClient _rpc = new(url, timeout);

    public string Name => _rpc.Name;

    public Task<ulong> GetIdAsync(CancellationToken cancellationToken) => _rpc.AskAsync("eth_chainId", [], ReadU64, cancellationToken);

    public Task<ChainBlock?> FindBlockAsync(string block, CancellationToken cancellationToken) => _rpc.AskAsync(
        "eth_getBlockByNumber", new JsonArray(block, false),
        static json => json.ValueKind == JsonValueKind.Null ? null : ReadBlock(json), cancellationToken);

    public async Task<ChainBlock> GetBlockAsync(string block, CancellationToken cancellationToken) =>
        await FindBlockAsync(block, cancellationToken) ?? throw new ChainException($"The chain at {Name} has no {block} block.");

    /// <summary>The block that a transaction would get into. On an idle development chain, the latest one may be hours old.</summary>
    public async Task<ChainBlock> GetNextBlockAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await FindBlockAsync(Pending, cancellationToken) ?? await GetBlockAsync(Latest, cancellationToken);
        }
        catch (RpcException)
        {
            // Some providers do not serve the pending block.
            return await GetBlockAsync(Latest, cancellationToken);
        }
    }

    public async Task<GasPrice> GetGasPriceAsync(ChainBlock next, CancellationToken cancellationToken) =>
        new(next.BaseFee, await _rpc.AskAsync("eth_maxPriorityFeePerGas", [], ReadNumber, cancellationToken));

    public Task<BigInteger> GetBalanceAsync(EvmAddress account, CancellationToken cancellationToken) =>
        _rpc.AskAsync("eth_getBalance", new JsonArray(account.ToString(), Latest), ReadNumber, cancellationToken);

    public Task<ulong> GetNonceAsync(EvmAddress account, string block, CancellationToken cancellationToken) =>
        _rpc.AskAsync("eth_getTransactionCount", new JsonArray(account.ToString(), block), ReadU64, cancellationToken);

    public Task<byte[]> GetCodeAsync(EvmAddress contract, CancellationToken cancellationToken) =>
        _rpc.AskAsync("eth_getCode", new JsonArray(contract.ToString(), Latest), ReadBytes, cancellationToken);

    public Task<byte[]> CallAsync(EvmAddress contract, byte[] data, string block, CancellationToken cancellationToken) => _rpc.AskAsync(
        "eth_call", new JsonArray(ToJson(new ContractCall("call", contract, data), sender: null), block), ReadBytes, cancellationToken);

    public Task<ulong> EstimateGasAsync(EvmAddress sender, ContractCall call, string block, CancellationToken cancellationToken) =>
        _rpc.AskAsync("eth_estimateGas", new JsonArray(ToJson(call, sender), block), ReadU64, cancellationToken);

    public Task<Bytes32> SendAsync(byte[] signed, CancellationToken cancellationToken) =>
        _rpc.AskAsync("eth_sendRawTransaction", new JsonArray(Hex.Of(signed)), ReadWord, cancellationToken);

    public Task<Receipt?> FindReceiptAsync(Bytes32 hash, CancellationToken cancellationToken) => _rpc.AskAsync(
        "eth_getTransactionReceipt", new JsonArray(Hex.Of(hash)),
        static json => json.ValueKind == JsonValueKind.Null ? null : ReadReceipt(json), cancellationToken);

    /// <summary>The events of a range of blocks, both ends included. Each position of the topics has its choices.</summary>
    public Task<ChainLog[]> GetLogsAsync(EvmAddress contract, Bytes32[][] topics, ulong from, ulong to, CancellationToken cancellationToken)
    {
        JsonObject filter = new()
        {
            ["address"] = contract.ToString(),
            ["topics"] =
                new JsonArray([.. topics.Select(static any => new JsonArray([.. any.Select(static one => (JsonNode)Hex.Of(one))]))]),
            ["fromBlock"] = Hex.OfNumber(from),
            ["toBlock"] = Hex.OfNumber(to),
        };
        return _rpc.AskAsync("eth_getLogs", new JsonArray(filter), ReadLogs, cancellationToken);
    }

    public void Dispose() => _rpc.Dispose();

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
        ReadU64(json.GetProperty("timestamp")), ReadNumber(json.GetProperty("baseFeePerGas")));

    private static ChainLog[] ReadLogs(JsonElement json) =>
    [
        .. json.EnumerateArray().Select(static log => new ChainLog(
            EvmAddress.Parse(log.GetProperty("address").ToString()), [.. log.GetProperty("topics").EnumerateArray().Select(ReadWord)],
            ReadBytes(log.GetProperty("data")))),
    ];

    private static Receipt ReadReceipt(JsonElement json) => new(
        ReadWord(json.GetProperty("transactionHash")), ReadU64(json.GetProperty("blockNumber")), ReadU64(json.GetProperty("status")) == 1,
        ReadNumber(json.GetProperty("gasUsed")) * ReadNumber(json.GetProperty("effectiveGasPrice")),
        FindText(json, "contractAddress") is { } created ? EvmAddress.Parse(created) : null, ReadLogs(json.GetProperty("logs")));
}
