using System.Collections.Concurrent;
using System.Diagnostics;
using System.Numerics;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Ways in which providers differ from a local chain.</summary>
public enum Fault
{
    ReceiptError,
    LostResponse,
    LatestLags,
    PrunedState,
    NullBlock,
    ShortLogRanges,
    RateLimit,
    SendsDropped,
    PendingIsLatest,
    NoPendingState,
}

/// <summary>
/// Simulates an RPC provider. Each fault affects an applicable request with a given probability, based on the test's seed.
/// </summary>
internal sealed class ProviderFaults(Func<string, JsonArray, Task<JsonObject>> forward)
{
    public const string Send = "eth_sendRawTransaction", GetBlock = "eth_getBlockByNumber", GetReceipt = "eth_getTransactionReceipt";

    private readonly Random _random = new(TestSeed.Value);
    private readonly Lock _lock = new();
    private volatile Head? _beforeSend;

    private sealed record Head(BigInteger Number, long Timestamp);

    public ConcurrentDictionary<Fault, double> Chances { get; } = new();

    public ConcurrentDictionary<Fault, int> Strikes { get; } = new();

    /// <summary>The number of blocks by which the finalized block lags the latest block, or 0 to use the chain's own finality.</summary>
    public int FinalityLag { get; set; }

    public int StatesKept { get; set; } = 128;

    public int LongestLogRange { get; set; } = 10;

    public TimeSpan LatestLag { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>A callback that receives the method and parameters of each request, and may modify the chain's response.</summary>
    public Action<string, JsonArray, JsonObject> Rewrite { get; set; } = static (_, _, _) => { };

    public static JsonObject Error(string message) => new() { ["error"] = new JsonObject { ["code"] = -32005, ["message"] = message } };

    public static BigInteger NumberOf(JsonNode? hex) => Hex.ToNumber($"{hex}");

    public async Task<(int Status, JsonObject Body)> RespondAsync(string method, JsonArray parameters)
    {
        if (Strike(Fault.RateLimit))
            return (429, Error("slow down"));
        if (await FindOwnResponseAsync(method, parameters) is { } own)
            return (200, own);
        if (method == Send && Strike(Fault.LatestLags))
            _beforeSend = new Head(await ReadHeadAsync(), Stopwatch.GetTimestamp());

        await RenameBlockAsync(method, parameters);
        JsonObject response = await forward(method, parameters);
        Rewrite(method, parameters, response);
        return method == Send && Strike(Fault.LostResponse) ? (502, new JsonObject()) : (200, response);
    }

    private async Task<JsonObject?> FindOwnResponseAsync(string method, JsonArray parameters) => method switch
    {
        GetReceipt when Strike(Fault.ReceiptError) => Error("transaction indexing is in progress"),
        GetBlock when IsNumber(parameters[0]) && Strike(Fault.NullBlock) => new JsonObject { ["result"] = null },
        Send when Strike(Fault.SendsDropped) => new JsonObject { ["result"] = Hex.Of(default(Bytes32)) },
        "eth_estimateGas" when $"{parameters[1]}" == Chain.Pending && Strike(Fault.NoPendingState) => Error("no pending state"),
        "eth_getLogs" when IsLong(parameters[0]!) && Strike(Fault.ShortLogRanges) => Error("the range is too long"),
        "eth_call" when await IsOldAsync(parameters[1]) && Strike(Fault.PrunedState) => Error("missing trie node"),
        _ => null,
    };

    private async Task RenameBlockAsync(string method, JsonArray parameters)
    {
        int position = method == GetBlock ? 0 : 1;
        if (parameters.Count <= position)
            return;
        string block = $"{parameters[position]}";
        if (block == Chain.Pending && Strike(Fault.PendingIsLatest))
            parameters[position] = block = Chain.Latest;
        if (block == Chain.Latest && _beforeSend is { } head && Stopwatch.GetElapsedTime(head.Timestamp) < LatestLag)
            parameters[position] = Hex.OfNumber(head.Number);
        if (block == Chain.Finalized && FinalityLag > 0)
            parameters[position] = Hex.OfNumber(BigInteger.Max(await ReadHeadAsync() - FinalityLag, 0));
    }

    private static bool IsNumber(JsonNode? block) => $"{block}".StartsWith("0x", StringComparison.Ordinal);

    private bool IsLong(JsonNode filter) => NumberOf(filter["toBlock"]) - NumberOf(filter["fromBlock"]) >= LongestLogRange;

    private async Task<bool> IsOldAsync(JsonNode? block) => IsNumber(block) && NumberOf(block) + StatesKept < await ReadHeadAsync();

    private async Task<BigInteger> ReadHeadAsync() => NumberOf((await forward("eth_blockNumber", []))["result"]);

    private bool Strike(Fault fault)
    {
        lock (_lock)
        {
            if (!Chances.TryGetValue(fault, out double chance) || _random.NextDouble() >= chance)
                return false;
            Strikes[fault] = Strikes.GetValueOrDefault(fault) + 1;
            return true;
        }
    }
}
