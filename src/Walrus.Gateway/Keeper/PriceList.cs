using System.Globalization;
using System.Numerics;
using Walrus.Evm.Abi;

namespace Walrus.Gateway.Keeper;

/// <summary>A keeper's prices in one token, in the token's smallest unit.</summary>
/// <param name="PerWal">The price of one WAL.</param>
/// <param name="PerCoin">The price of 10^18 wei spent on gas.</param>
internal sealed record TokenPrice(EvmAddress Token, BigInteger PerWal, BigInteger PerCoin)
{
    public static readonly BigInteger WeiPerCoin = BigInteger.Pow(10, 18);

    private const long FrostPerWal = 1_000_000_000;

    public BigInteger Of(BigInteger frost, BigInteger wei) => DivideUp(frost * PerWal, FrostPerWal) + DivideUp(wei * PerCoin, WeiPerCoin);

    public BigInteger ToWei(BigInteger amount) => amount * WeiPerCoin / PerCoin;

    public static BigInteger DivideUp(BigInteger dividend, BigInteger divisor) => (dividend + divisor - 1) / divisor;
}

/// <summary>The tokens that a keeper accepts.</summary>
internal sealed record PriceList(TokenPrice[] Tokens)
{
    public const string Expected = "a comma-separated list of native=PRICE or ERC20=PRICE:GAS; GAS may be left out if native is listed";

    public static PriceList Empty { get; } = new([]);

    public static PriceList? TryParse(string text)
    {
        Dictionary<EvmAddress, BigInteger[]> listed = [];
        foreach (string item in text.Split(','))
        {
            if (item.Split('=', StringSplitOptions.TrimEntries) is not [string name, string price]
                || !EvmAddress.TryParseToken(name, out EvmAddress token))
                return null;
            BigInteger[] numbers = [.. price.Split(':').Select(NumberOrZero)];
            if (numbers.Length > (token.IsZero ? 1 : 2) || numbers.Contains(0) || !listed.TryAdd(token, numbers))
                return null;
        }

        BigInteger? native = listed.GetValueOrDefault(default)?[0];
        if (native is null && listed.Values.Any(static numbers => numbers.Length == 1))
            return null;
        return new PriceList([.. listed.Select(entry => new TokenPrice(
            entry.Key, entry.Value[0],
            entry.Value is [_, var gas] ? gas : TokenPrice.DivideUp(entry.Value[0] * TokenPrice.WeiPerCoin, native!.Value)))]);

        static BigInteger NumberOrZero(string digits) =>
            BigInteger.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out BigInteger number) ? number : 0;
    }

    public TokenPrice? Find(EvmAddress token) => Array.Find(Tokens, price => price.Token == token);
}
