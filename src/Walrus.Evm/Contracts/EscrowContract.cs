using System.Numerics;
using System.Runtime.CompilerServices;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Contracts;

/// <summary>A deployed <c>StorageEscrow</c> (contracts 5).</summary>
internal sealed class EscrowContract(Chain chain, EvmAddress address)
{
    /// <summary>The first topic of each escrow event. The second topic is always the id of the order or endowment.</summary>
    public static readonly Bytes32 Ordered = AbiValue.HashOf($"Ordered(bytes32,address,{Order.Tuple},bytes)"),
        Settled = AbiValue.HashOf("Settled(bytes32)"),
        Endowed = AbiValue.HashOf("Endowed(uint256,address,bytes)"),
        Funded = AbiValue.HashOf("Funded(uint256,uint256)"),
        Claimed = AbiValue.HashOf("Claimed(uint256,address,uint256,uint64)"),
        RateRaised = AbiValue.HashOf("RateRaised(uint256,uint128)"),
        Closed = AbiValue.HashOf("Closed(uint256)");

    private CompiledContract? _code;

    public EvmAddress Address => address;

    /// <exception cref="ChainException">The address does not hold a released version of the escrow.</exception>
    public static async Task<EscrowContract> OpenAsync(Chain chain, EvmAddress address, CancellationToken cancellationToken) =>
        new(chain, address) { _code = await CompiledContract.Escrow.IdentifyAsync(chain, address, cancellationToken) };

    public static ContractCall Deploy(EvmAddress lightClient) =>
        new("deployment", To: null, [.. CompiledContract.Escrow.Bytecode, .. AbiValue.Encode(lightClient)]);

    /// <summary>Creates a call that allows the escrow to spend the given amount of an ERC-20 token.</summary>
    public ContractCall Approve(EvmAddress token, BigInteger amount) =>
        new("approve", token, AbiValue.Call("approve(address,uint256)", address, amount));

    public ContractCall Place(Order terms, byte[] contents) =>
        Paying(terms.Token, terms.Amount, Call("order", $"{Order.Tuple},bytes", [.. terms.ToWords(), contents]));

    public ContractCall Settle(Order terms, byte[] proof) => Call("settle", $"{Order.Tuple},bytes", [.. terms.ToWords(), proof]);

    public ContractCall Refund(Order terms, EvmAddress to) => Call("refund", $"{Order.Tuple},address", [.. terms.ToWords(), to]);

    public ContractCall Endow(Endowment terms, byte[] contents)
    {
        ContractCall call = terms.Lapse == 0
            ? Call("endow", $"{Endowment.Tuple},bytes", [.. terms.ToWords(), contents])
            : Call("endowWithLapse", $"{Endowment.Tuple},uint64,bytes", [.. terms.ToWords(), terms.Lapse, contents]);
        return Paying(terms.Token, terms.Balance, call);
    }

    /// <summary>Creates a call that adds funds to an endowment. The call reverts if the rate has ever been raised.</summary>
    public ContractCall Fund(BigInteger id, EvmAddress token, BigInteger amount) =>
        Paying(token, amount, Call("fund", "uint256,uint256", [id, amount]));

    /// <summary>
    /// Creates a call that adds funds to an endowment. The call reverts if the rate differs from the rate in the given terms.
    /// </summary>
    public ContractCall FundAtRate(BigInteger id, Endowment terms, BigInteger amount) => terms.RatePerDay == terms.FirstRatePerDay
        ? Fund(id, terms.Token, amount)
        : Paying(terms.Token, amount, Call("fundAtRate", "uint256,uint256,uint128", [id, amount, terms.RatePerDay]));

    public ContractCall RaiseRate(BigInteger id, BigInteger rate, EvmAddress token, BigInteger amount) =>
        Paying(token, amount, Call("raiseRate", "uint256,uint128,uint256", [id, rate, amount]));

    public ContractCall ReplaceKeeper(BigInteger id, EvmAddress keeper, byte[] contents) =>
        Call("replaceKeeper", "uint256,address,bytes", [id, keeper, contents]);

    public ContractCall RequestWithdrawal(BigInteger id) => Call("requestWithdrawal", "uint256", [id]);

    public ContractCall Withdraw(BigInteger id, EvmAddress to) => Call("withdraw", "uint256,address", [id, to]);

    public ContractCall MoveTo(BigInteger id, EvmAddress successor, byte[] contents) =>
        Call("moveTo", "uint256,address,bytes", [id, successor, contents]);

    public ContractCall Claim(BigInteger id, byte[] proof) => Call("claim", "uint256,bytes", [id, proof]);

    /// <summary>
    /// Returns whether the escrow supports rate increases and lapsing endowments. An escrow from release 1.1 supports neither.
    /// </summary>
    public async Task<bool> HasOptionsAsync(CancellationToken cancellationToken)
    {
        _code ??= await CompiledContract.Escrow.IdentifyAsync(chain, address, cancellationToken);
        return _code.HasFunction("optionsOf");
    }

    /// <summary>Gets the amount of an owner's ERC-20 token that the escrow is allowed to spend.</summary>
    public async Task<BigInteger> GetAllowanceAsync(EvmAddress token, EvmAddress owner, CancellationToken cancellationToken)
    {
        byte[] call = AbiValue.Call("allowance(address,address)", owner, address);
        return new AbiReader(await chain.CallAsync(token, call, Chain.Latest, cancellationToken)).Number();
    }

    public async Task<LightClientContract> GetLightClientAsync(CancellationToken cancellationToken) =>
        new(chain, (await ReadAsync(AbiValue.Call("client()"), Chain.Latest, cancellationToken)).Address());

    public async Task<OrderState> GetStateAsync(Bytes32 id, CancellationToken cancellationToken) =>
        (OrderState)(await ReadAsync(AbiValue.Call("stateOf(bytes32)", id), Chain.Latest, cancellationToken)).U32();

    /// <summary>Gets an endowment, or null if it does not exist or is closed.</summary>
    public async Task<Endowment?> FindEndowmentAsync(BigInteger id, string block, CancellationToken cancellationToken)
    {
        var found = Endowment.Read(await ReadAsync(AbiValue.Call("endowmentOf(uint256)", id), block, cancellationToken));
        if (found.Owner.IsZero)
            return null;
        if (!await HasOptionsAsync(cancellationToken))
            return found;
        AbiReader words = await ReadAsync(AbiValue.Call("optionsOf(uint256)", id), block, cancellationToken);
        return found with { FirstRatePerDay = words.Number(), Lapse = words.U64(), LapseFrom = words.U64(), ClosesAt = words.U64() };
    }

    /// <summary>Gets the contents that an endowment's owner specified most recently. They are available only from events.</summary>
    public async Task<byte[]?> FindContentsAsync(BigInteger id, ulong firstBlock, CancellationToken cancellationToken)
    {
        ChainLog? last =
            await SearchAsync(Endowed, AbiValue.WordOf(id), firstBlock, cancellationToken).LastOrDefaultAsync(cancellationToken);
        return last is null ? null : new AbiReader(last.Data).Bytes();
    }

    /// <summary>Searches the events for an order, starting at the given block. The escrow itself stores only the order's id.</summary>
    public async Task<(Order Terms, byte[] Contents)?> FindOrderAsync(Bytes32 id, ulong firstBlock, CancellationToken cancellationToken)
    {
        ChainLog? first = await SearchAsync(Ordered, id, firstBlock, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        return first is null ? null : Order.ReadEvent(first.Data);
    }

    /// <summary>Returns the event with the given topic that this escrow emitted in a transaction.</summary>
    public ChainLog EventOf(Receipt receipt, Bytes32 topic) =>
        receipt.Logs.FirstOrDefault(log => log.Source == address && log.Topics is [var first, _, ..] && first == topic)
        ?? throw new ChainException($"The receipt of transaction {Hex.Of(receipt.Hash)} lacks the escrow's event.");

    private static ContractCall Paying(EvmAddress token, BigInteger amount, ContractCall call) =>
        token.IsZero ? call with { Value = amount } : call;

    private ContractCall Call(string name, string types, AbiValue[] arguments) =>
        new(name, address, AbiValue.Call($"{name}({types})", arguments));

    private async IAsyncEnumerable<ChainLog> SearchAsync(
        Bytes32 topic, Bytes32 id, ulong firstBlock, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        LogReader reader = new(chain, address, [[topic], [id]]);
        for (ulong from = firstBlock, to = (await chain.GetBlockAsync(Chain.Latest, cancellationToken)).Number; from <= to; from++)
        {
            (ChainLog[] logs, from) = await reader.ReadSomeAsync(from, to, cancellationToken);
            foreach (ChainLog log in logs)
                yield return log;
        }
    }

    private async Task<AbiReader> ReadAsync(byte[] data, string block, CancellationToken cancellationToken) =>
        new(await chain.CallAsync(address, data, block, cancellationToken));
}
