using Walrus.Hosting.Documents;

namespace Walrus.Network.Tests.Hosting.Documents;

public sealed class HealthPageTests
{
    [Fact]
    public void The_table_of_problems_in_the_manual_matches_the_generated_table()
    {
        string[] page = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "health.md"));
        IEnumerable<string> table = page
            .SkipWhile(static line => !line.StartsWith("| name |", StringComparison.Ordinal))
            .TakeWhile(static line => line is not "");
        Assert.Equal(HealthPage.Table.ReplaceLineEndings("\n").TrimEnd().Split('\n'), table);
    }
}
