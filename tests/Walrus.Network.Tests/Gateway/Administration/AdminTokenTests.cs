using Walrus.Gateway.Administration;

namespace Walrus.Network.Tests.Gateway.Administration;

public sealed class AdminTokenTests
{
    [Theory]
    [InlineData("")]
    [InlineData("fifteen-letters")]
    [InlineData("two words are not a token")]
    [InlineData("sixteen-letters-ü")]
    public void Short_or_malformed_tokens_are_rejected(string text) => Assert.False(AdminToken.TryCreate(text, out _));

    [Fact]
    public void Only_an_identical_string_matches_the_token()
    {
        Assert.True(AdminToken.TryCreate("sixteen-letters!", out AdminToken? token));
        Assert.True(token.Matches("sixteen-letters!"));
        foreach (string other in new[] { "", "sixteen-letters", "sixteen-letters!!", "Sixteen-letters!" })
            Assert.False(token.Matches(other));
        Assert.DoesNotContain("sixteen", $"{token}", StringComparison.Ordinal);
    }
}
