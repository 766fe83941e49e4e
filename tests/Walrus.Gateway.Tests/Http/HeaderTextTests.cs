using Walrus.Gateway.Http;

namespace Walrus.Gateway.Tests.Http;

public sealed class HeaderTextTests
{
    [Theory]
    [InlineData("text", true)]
    [InlineData("größe 漢字 😀", true)]
    [InlineData("", false)]
    [InlineData("a\r\nX: 1", false)]
    [InlineData("a\u0085b", false)]
    [InlineData(" a", false)]
    [InlineData("a ", false)]
    public void Text_is_a_value_only_when_nothing_of_it_gets_lost(string text, bool isValue) =>
        Assert.Equal(isValue, HeaderText.IsValue(text));

    [Fact]
    public void Half_a_character_is_no_value()
    {
        const string Smile = "😀";
        Assert.False(HeaderText.IsValue(Smile[..1]));
        Assert.False(HeaderText.IsValue($"{Smile[1]}{Smile[0]}"));
    }

    [Theory]
    [InlineData("content-type", true)]
    [InlineData("", false)]
    [InlineData("a b", false)]
    [InlineData("a:", false)]
    [InlineData("ä", false)]
    public void Names_are_tokens(string text, bool isName) => Assert.Equal(isName, HeaderText.IsName(text));
}
