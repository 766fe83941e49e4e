using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Documents;

/// <summary>Checks that the health page lists every problem name, because operators look up the names from their alerts there.</summary>
public sealed partial class HealthPageTests
{
    [Fact]
    public void The_health_page_lists_exactly_the_problems_that_can_be_reported()
    {
        IEnumerable<string> reported =
            from path in Repository.ProductSources
            from problem in Declarations().Matches(Repository.Read(path))
            select problem.Groups["name"].Value;
        IEnumerable<string> listed =
            Rows().Matches(Repository.Read("docs/reference/health.md")).Select(static row => row.Groups["name"].Value);
        Assert.Equal(reported.Distinct().Order(), listed.Order());
    }

    [GeneratedRegex("""(?:(?<=\bProblem \w+ =[^;{]*)new|new Problem|Watch\(new)\("(?<name>[a-z0-9_]+)""")]
    private static partial Regex Declarations();

    [GeneratedRegex(@"^\| `(?<name>[a-z0-9_]+)` \|", RegexOptions.Multiline)]
    private static partial Regex Rows();
}
