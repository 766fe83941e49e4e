using Walrus.Gateway.Http;

namespace Walrus.Network.Tests.Gateway.Http;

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
    public void Only_strings_that_can_be_sent_unchanged_are_valid_header_values(string text, bool isValue) =>
        Assert.Equal(isValue, HeaderText.IsValue(text));

    [Fact]
    public void An_unpaired_surrogate_is_not_a_valid_header_value()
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
    public void Header_names_must_be_http_tokens(string text, bool isName) => Assert.Equal(isName, HeaderText.IsName(text));
}
