using System.Numerics;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Contracts;

/// <summary>The state of an order in the escrow.</summary>
internal enum OrderState
{
    Unknown,
    Open,
    Settled,
    Refunded,
}

/// <summary>The terms of an order (contracts 5). Times are Unix seconds.</summary>
internal sealed record Order(
    EvmAddress Payer, EvmAddress Keeper, EvmAddress Token, BigInteger Amount, Bytes32 Root, ulong Size, ulong Until, ulong Deadline)
{
    public const string Tuple = "(address,address,address,uint256,bytes32,uint64,uint64,uint64)";

    public Bytes32 Id => Keccak256.Hash(AbiValue.Encode(ToWords()));

    /// <summary>Reads the data of an <c>Ordered</c> event.</summary>
    public static (Order Terms, byte[] Contents) ReadEvent(byte[] data)
    {
        AbiReader words = new(data);
        return (
            new Order(
                words.Address(), words.Address(), words.Address(), words.Number(), words.Word(), words.U64(), words.U64(), words.U64()),
            words.Bytes());
    }

    public AbiValue[] ToWords() => [Payer, Keeper, Token, Amount, Root, Size, Until, Deadline];
}
