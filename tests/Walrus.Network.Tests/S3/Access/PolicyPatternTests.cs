using System.Text.RegularExpressions;
using CsCheck;
using Walrus.S3.Access;

namespace Walrus.Network.Tests.S3.Access;

public sealed class PolicyPatternTests
{
    [Fact]
    public void Pattern_matches_the_same_strings_as_the_equivalent_regex() =>
        Gen.Select(Gen.String[Gen.Char["aab*?"], 0, 9], Gen.String[Gen.Char["aab"], 0, 12]).ForAll(
            static (pattern, text) =>
            {
                string expression = $"^{pattern.Replace('?', '.').Replace("*", ".*", StringComparison.Ordinal)}$";
                Assert.Equal(Regex.IsMatch(text, expression), new PolicyPattern(pattern).Matches(text, user: null));
            },
            iter: 3000);

    [Theory]
    [InlineData("home/${aws:username}/*", "home/a*/x", "a*", true)]
    [InlineData("home/${aws:username}/*", "home/ab/x", "a*", false)]
    [InlineData("home/${aws:username}/*", "home//x", null, false)]
    [InlineData("a${*}", "a*", null, true)]
    [InlineData("a${*}", "ab", null, false)]
    public void Variable_values_are_matched_literally(string pattern, string text, string? user, bool matches) =>
        Assert.Equal(matches, new PolicyPattern(pattern).Matches(text, user));

    /// <summary>A naive search that restarts at every character would take 3 × 10^11 steps here.</summary>
    [Theory, Scenario]
    [InlineData(""), InlineData("*")]
    public async Task Matching_time_is_linear_in_pattern_and_input_length(string end)
    {
        PolicyPattern pattern = new($"*{new string('a', 15_000)}b{end}");

        Assert.False(await Task.Run(() => pattern.Matches(new string('a', 20_000_000), user: null)).WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.InRange(pattern.Cost.For(30_000), 15_000, 46_000);
    }
}
