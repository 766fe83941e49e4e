using Walrus.Core.Quilts;

namespace Walrus.Core.Tests.Quilts;

public sealed class QuiltIdentifierTests
{
    [Theory]
    [InlineData("a")]
    [InlineData(" a")]
    [InlineData(".hidden")]
    [InlineData("folder/file name.txt")]
    [InlineData("日本語")]
    [InlineData("\U0001F600")]
    [InlineData("zero\u200bwidth\u200b")]
    public void Unusual_but_valid_identifiers_are_accepted(string identifier) =>
        Assert.Equal(identifier, System.Text.Encoding.UTF8.GetString(QuiltIdentifier.RequireBytes(identifier)));

    [Theory]
    [InlineData("")]
    [InlineData("a ")]
    [InlineData("a\u00a0")]
    [InlineData("a\u2028")]
    [InlineData("a\u3000")]
    [InlineData("a\nb")]
    [InlineData("a\0")]
    [InlineData("\u007f")]
    [InlineData("\u0085a")]
    [InlineData("\u009fa")]
    public void Empty_identifiers_trailing_white_space_and_control_characters_are_rejected(string identifier) => AssertRefused(identifier);

    [Fact]
    public void Unpaired_surrogates_are_rejected()
    {
        AssertRefused("\ud83d");
        AssertRefused("a\ude00b");
    }

    [Fact]
    public void The_length_limit_is_measured_in_UTF8_bytes()
    {
        Assert.Equal(65_531, QuiltIdentifier.RequireBytes(new string('a', 65_531)).Length);
        AssertRefused(new string('a', 65_532));
        AssertRefused(new string('é', 32_766));
    }

    private static void AssertRefused(string identifier) =>
        Assert.Equal(
            QuiltRefusal.InvalidIdentifier, Assert.Throws<QuiltRefusedException>(() => QuiltIdentifier.RequireBytes(identifier)).Reason);
}
