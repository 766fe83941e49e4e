using Walrus.Evm.Abi;
using Walrus.Gateway.Keeper;

namespace Walrus.Network.Tests.Evm;

public sealed class PriceListTests
{
    private const string Token = "0x00000000000000000000000000000000000000aa";

    [Theory]
    [InlineData($"native=2000000000000000000,{Token}=6", 3)]
    [InlineData($"{Token}=6:5", 5)]
    public void The_gas_price_in_a_token_is_configured_or_derived_from_the_native_price(string text, int perCoin)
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
    public void Invalid_price_lists_are_rejected(string text) => Assert.Null(PriceList.TryParse(text));
}
