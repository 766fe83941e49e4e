using System.Numerics;
using System.Text;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Evm.Abi;

/// <summary>
/// An argument of a contract call, which is either one word or <c>bytes</c>. The contracts need no other types, because their structs have
/// a fixed size and are encoded field by field. Nethereum's encoder is not used because it relies on reflection, which is unavailable in
/// the native build of the CLI.
/// </summary>
internal readonly struct AbiValue
{
    public const int SelectorLength = 4;

    private const int WordLength = Bytes32.Length;

    private readonly Bytes32 _word;
    private readonly byte[]? _bytes;

    private AbiValue(Bytes32 word, byte[]? bytes = null) => (_word, _bytes) = (word, bytes);

    public static implicit operator AbiValue(Bytes32 word) => new(word);

    public static implicit operator AbiValue(EvmAddress address) => new(address.Word);

    public static implicit operator AbiValue(BigInteger number) => new(WordOf(number));

    public static implicit operator AbiValue(ulong number) => new(WordOf(number));

    public static implicit operator AbiValue(byte[] bytes) => new(default, bytes);

    /// <summary>Hashes a signature. The hash is an event's topic, and its first bytes are the selector of a function or an error.</summary>
    public static Bytes32 HashOf(string signature) => Keccak256.Hash(Encoding.ASCII.GetBytes(signature));

    public static byte[] Call(string signature, params ReadOnlySpan<AbiValue> arguments) =>
        [.. HashOf(signature).ToArray()[..SelectorLength], .. Encode(arguments)];

    public static byte[] Encode(params ReadOnlySpan<AbiValue> values)
    {
        List<byte> heads = [], tails = [];
        foreach (AbiValue value in values)
        {
            if (value._bytes is not { } bytes)
            {
                heads.AddRange(value._word.ToArray());
                continue;
            }

            heads.AddRange(WordOf(values.Length * WordLength + tails.Count).ToArray());
            tails.AddRange([.. WordOf(bytes.Length).ToArray(), .. bytes, .. new byte[-bytes.Length & (WordLength - 1)]]);
        }

        return [.. heads, .. tails];
    }

    /// <exception cref="OverflowException">The number is negative or does not fit in a word.</exception>
    public static Bytes32 WordOf(BigInteger number)
    {
        byte[] digits = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return digits.Length <= WordLength
            ? new Bytes32([.. new byte[WordLength - digits.Length], .. digits])
            : throw new OverflowException();
    }
}
