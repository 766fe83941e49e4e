using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Abi;

/// <summary>Reads the ABI words of a call result or an event in order. Malformed data throws a <see cref="ChainException"/>.</summary>
internal sealed class AbiReader(byte[] data)
{
    private int _position;

    public static BigInteger NumberOf(Bytes32 word) => new(word.ToArray(), isUnsigned: true, isBigEndian: true);

    public Bytes32 Word()
    {
        _position += Bytes32.Length;
        return new Bytes32(Slice(_position - Bytes32.Length, Bytes32.Length));
    }

    public BigInteger Number() => NumberOf(Word());

    public ulong U64() => (ulong)Bits(64);

    public uint U32() => (uint)Bits(32);

    public bool Bool() => Bits(1).IsOne;

    public EvmAddress Address() => new(AbiValue.WordOf(Bits(160)));

    public byte[] Bytes()
    {
        BigInteger offset = Number();
        return Slice(offset + Bytes32.Length, NumberOf(new Bytes32(Slice(offset, Bytes32.Length))));
    }

    private static ChainException Malformed() => new("A contract's return data is malformed.");

    private BigInteger Bits(int count) => Number() is var number && (number >> count).IsZero ? number : throw Malformed();

    private byte[] Slice(BigInteger offset, BigInteger length) =>
        offset + length <= data.Length ? data.AsSpan((int)offset, (int)length).ToArray() : throw Malformed();
}
