using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>A block of the chain. Its time is in Unix seconds. A pending block has no hash.</summary>
internal sealed record ChainBlock(ulong Number, Bytes32 Hash, ulong Time, BigInteger BaseFee);

/// <summary>An event that a contract emitted.</summary>
internal sealed record ChainLog(EvmAddress Source, Bytes32[] Topics, byte[] Data);

/// <summary>The outcome of a mined transaction. <c>Cost</c> is in wei.</summary>
internal sealed record Receipt(Bytes32 Hash, ulong Block, bool Succeeded, BigInteger Cost, EvmAddress? Contract, ChainLog[] Logs)
{
    /// <summary>The part of the cost that a rollup charges for data, on top of the gas.</summary>
    public BigInteger DataFee { get; init; }
}

/// <summary>The contract call or deployment that a transaction performs.</summary>
/// <param name="Name">The name used in logs, metrics and error messages.</param>
/// <param name="To">The recipient, or null to create a contract.</param>
/// <param name="Data">The calldata.</param>
internal sealed record ContractCall(string Name, EvmAddress? To, byte[] Data)
{
    public BigInteger Value { get; init; }
}

/// <summary>The price of gas in wei (EIP-1559).</summary>
internal sealed record GasPrice(BigInteger BaseFee, BigInteger Tip)
{
    public BigInteger Total => BaseFee + Tip;
}
