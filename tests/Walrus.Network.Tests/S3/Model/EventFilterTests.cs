using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Model;

public sealed class EventFilterTests
{
    [Theory]
    [InlineData("", "*.jpg", "in/a.jpg", true)]
    [InlineData("", "*.jpg", "in/a.jpg.txt", false)]
    [InlineData("in/*", "", "in/a", true)]
    [InlineData("users/*/photos/", ".jpg", "users/ann/photos/a.jpg", true)]
    [InlineData("users/*/photos/", ".jpg", "users/photos/a.jpg", false)]
    [InlineData("users/*/photos/", "", "old/users/ann/photos/a.jpg", false)]
    [InlineData("", "_thumb*.jpg", "a_thumb_64.jpg", true)]
    [InlineData("", "a*a", "a", false)]
    [InlineData("year%3D2026/", "", "year=2026/a", true)]
    [InlineData("year%3D2026/", "", "year%3D2026/a", true)]
    [InlineData("year%3D2026/", "", "year=2025/a", false)]
    [InlineData("my+photos/", "*.jpg", "my photos/a.jpg", true)]
    [InlineData("c++/", "", "c++/a", true)]
    [InlineData("c%2B%2B/", "", "c  /a", false)]
    [InlineData("", "cr%C3%A8me", "la crème", true)]
    [InlineData("a%2A", "", "ab", false)]
    [InlineData("100%", "%", "100% or 50%", true)]
    [InlineData("a*b", "", "a*b", true)]
    [InlineData("what?", "", "whats", false)]
    public void A_rule_matches_literally_with_wildcards_or_in_URL_encoding(string prefix, string suffix, string key, bool matches) =>
        Assert.Equal(matches, new EventFilter([], prefix, suffix).MatchesKeyInRule(key));

    [Fact]
    public void The_prefix_of_a_listener_is_not_decoded_again() => Assert.False(new EventFilter([], "a+b/", "").MatchesKey("a b/c"));
}
