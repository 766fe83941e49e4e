using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using Nethereum.Model;
using Nethereum.Signer;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Sending;

/// <summary>The private key of an Ethereum account. The key never appears in output, including errors about its file.</summary>
internal sealed class EvmKey
{
    private const int Digits = 64;

    private static readonly BigInteger CurveOrder = Hex.ToNumber("0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141");

    private readonly EthECKey _key;

    private EvmKey(byte[] secret)
    {
        _key = new EthECKey(secret, isPrivate: true);
        Address = EvmAddress.Parse(_key.GetPublicAddress());
    }

    public EvmAddress Address { get; }

    /// <exception cref="InvalidDataException">The file cannot be read or does not contain a key.</exception>
    public static EvmKey Load(string file)
    {
        if (IsKeyText(file.Trim()) && !File.Exists(file))
            throw new InvalidDataException("Expected the path of a file with the key, not the key itself.");
        try
        {
            return Find(File.ReadAllText(file))
                ?? throw new InvalidDataException($"'{file}' holds no private key: {Digits} hexadecimal digits, with or without 0x.");
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException($"The key cannot be read: {ex.Message}", ex);
        }
    }

    public static EvmKey? Find(string text)
    {
        if (!IsKeyText(text = text.Trim()))
            return null;
        var number = BigInteger.Parse($"0{text[^Digits..]}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return number.IsZero || number >= CurveOrder ? null : new EvmKey(Convert.FromHexString(text[^Digits..]));
    }

    /// <summary>Computes an HMAC of the subject. Only the holder of this key can compute it, and it does not reveal the key.</summary>
    public string Mark(Bytes32 subject) => Convert.ToHexStringLower(HMACSHA256.HashData(_key.GetPrivateKeyAsBytes(), subject.ToArray()));

    /// <summary>Signs a type 2 transaction (EIP-1559) that is valid only on the given chain.</summary>
    public byte[] Sign(ulong chainId, ulong nonce, ContractCall call, ulong gas, GasBid bid)
    {
        Transaction1559 transaction =
            new(chainId, nonce, bid.Tip, bid.MaxFee, gas, call.To?.ToString(), call.Value, Hex.Of(call.Data), null);
        new Transaction1559Signer().SignTransaction(_key, transaction);
        return transaction.GetRLPEncoded();
    }

    public override string ToString() => Address.ToString();

    private static bool IsKeyText(string text) =>
        text is { Length: Digits } or ['0', 'x' or 'X', .. { Length: Digits }] && text[^Digits..].All(char.IsAsciiHexDigit);
}
