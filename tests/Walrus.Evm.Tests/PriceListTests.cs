using Walrus.Keeper;

namespace Walrus.Evm.Tests;

public sealed class PriceListTests
{
    private const string Token = "0x00000000000000000000000000000000000000aa";

    [Theory]
    [InlineData($"native=2000000000000000000,{Token}=6", 3)]
    [InlineData($"{Token}=6:5", 5)]
    public void Gas_in_a_token_has_its_own_price_or_follows_from_the_native_one(string text, int perCoin)
    {
        TokenPrice price = PriceList.TryParse(text)!.Find(EvmAddress.Parse(Token))!;
        Assert.Equal(6 + perCoin, price.Of(frost: 1_000_000_000, wei: TokenPrice.WeiPerCoin));
    }

    [Theory]
    [InlineData($"{Token}=6")]
    [InlineData("native=0")]
    [InlineData("native=1:1")]
    [InlineData("native=1,native=2")]
    [InlineData("eth=1")]
    [InlineData("0xE7f1725E7734CE288F8367e1Bb143E90bb3F0512=1:1")]
    public void Mistakes_are_refused(string text) => Assert.Null(PriceList.TryParse(text));
}
