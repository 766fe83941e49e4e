using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Contracts;

/// <summary>A deployed <c>StorageEscrow</c> (contracts 5).</summary>
internal sealed class EscrowContract(Chain chain, EvmAddress address)
{
    /// <summary>The topics of its events. The next topic is always the id.</summary>
    public static readonly Bytes32 Ordered = AbiValue.HashOf($"Ordered(bytes32,address,{Order.Tuple},bytes)"),
        Settled = AbiValue.HashOf("Settled(bytes32)"),
        Endowed = AbiValue.HashOf("Endowed(uint256,address,bytes)"),
        Funded = AbiValue.HashOf("Funded(uint256,uint256)"),
        Claimed = AbiValue.HashOf("Claimed(uint256,address,uint256,uint64)"),
        Closed = AbiValue.HashOf("Closed(uint256)");

    public EvmAddress Address => address;

    public static ContractCall Deploy(EvmAddress lightClient) =>
        new("deployment", To: null, [.. CompiledContract.Escrow.Bytecode, .. AbiValue.Encode(lightClient)]);

    /// <summary>Lets the escrow take so much of an ERC-20.</summary>
    public ContractCall Approve(EvmAddress token, BigInteger amount) =>
        new("approve", token, AbiValue.Call("approve(address,uint256)", address, amount));

    public ContractCall Place(Order terms, byte[] contents) =>
        Paying(terms.Token, terms.Amount, Call("order", $"{Order.Tuple},bytes", [.. terms.ToWords(), contents]));

    public ContractCall Settle(Order terms, byte[] proof) => Call("settle", $"{Order.Tuple},bytes", [.. terms.ToWords(), proof]);

    public ContractCall Refund(Order terms, EvmAddress to) => Call("refund", $"{Order.Tuple},address", [.. terms.ToWords(), to]);

    public ContractCall Endow(Endowment terms, byte[] contents) =>
        Paying(terms.Token, terms.Balance, Call("endow", $"{Endowment.Tuple},bytes", [.. terms.ToWords(), contents]));

    public ContractCall Fund(BigInteger id, EvmAddress token, BigInteger amount) =>
        Paying(token, amount, Call("fund", "uint256,uint256", [id, amount]));

    public ContractCall Claim(BigInteger id, byte[] proof) => Call("claim", "uint256,bytes", [id, proof]);

    public async Task<LightClientContract> GetLightClientAsync(CancellationToken cancellationToken) =>
        new(chain, (await ReadAsync(AbiValue.Call("client()"), Chain.Latest, cancellationToken)).Address());

    public async Task<OrderState> GetStateAsync(Bytes32 id, CancellationToken cancellationToken) =>
        (OrderState)(await ReadAsync(AbiValue.Call("stateOf(bytes32)", id), Chain.Latest, cancellationToken)).U32();

    /// <summary>Null if there is no such endowment, or it is closed.</summary>
    public async Task<Endowment?> FindEndowmentAsync(BigInteger id, string block, CancellationToken cancellationToken)
    {
        var found = Endowment.Read(await ReadAsync(AbiValue.Call("endowmentOf(uint256)", id), block, cancellationToken));
        return found.Owner.IsZero ? null : found;
    }

    /// <summary>Searches the events from a block on, because the escrow stores only an order's id.</summary>
    public async Task<(Order Terms, byte[] Contents)?> FindOrderAsync(Bytes32 id, ulong firstBlock, CancellationToken cancellationToken)
    {
        LogReader reader = new(chain, address, [[Ordered], [id]]);
        for (ulong from = firstBlock, to = (await chain.GetBlockAsync(Chain.Latest, cancellationToken)).Number; from <= to; from++)
        {
            (ChainLog[] logs, from) = await reader.ReadSomeAsync(from, to, cancellationToken);
            if (logs is [var first, ..])
                return Order.ReadEvent(first.Data);
        }

        return null;
    }

    /// <summary>The one event of this kind that a transaction has caused here.</summary>
    public ChainLog EventOf(Receipt receipt, Bytes32 topic) =>
        receipt.Logs.FirstOrDefault(log => log.Source == address && log.Topics is [var first, _, ..] && first == topic)
        ?? throw new ChainException($"The receipt of transaction {Hex.Of(receipt.Hash)} lacks the escrow's event.");

    private static ContractCall Paying(EvmAddress token, BigInteger amount, ContractCall call) =>
        token.IsZero ? call with { Value = amount } : call;

    private ContractCall Call(string name, string types, AbiValue[] arguments) =>
        new(name, address, AbiValue.Call($"{name}({types})", arguments));

    private async Task<AbiReader> ReadAsync(byte[] data, string block, CancellationToken cancellationToken) =>
        new(await chain.CallAsync(address, data, block, cancellationToken));
}
