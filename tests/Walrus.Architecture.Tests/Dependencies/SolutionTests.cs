using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Dependencies;

public sealed partial class SolutionTests
{
    private static readonly string Solution = Repository.Read("Walrus.Cloud.sln");
    private static readonly string[] BuiltByTheGate = ["Walrus.Scenario.Tests", "Walrus.System.Tests"];

    [Fact]
    public void The_solution_lists_every_project_except_the_scenarios_and_system_tests()
    {
        string[] listed = [.. ProjectLines().Matches(Solution).Select(line => line.Groups["path"].Value.Replace('\\', '/')).Order()];
        IEnumerable<ProjectFile> expected = ProjectFile.All.Where(static project => !BuiltByTheGate.Contains(project.Name));
        Assert.Equal(expected.Select(project => project.Path).Order(), listed);
    }

    [Fact]
    public void The_default_build_includes_every_project() =>
        Findings.None(
            "Projects that are not built with the solution",
            from line in ProjectLines().Matches(Solution)
            where !Solution.Contains($"{line.Groups["id"].Value}.Release|Any CPU.Build.0", StringComparison.Ordinal)
            select line.Groups["name"].Value);

    /// <summary>Guards against <c>dotnet sln add</c>, which adds a Debug configuration that the SDK would then use by default.</summary>
    [Fact]
    public void The_default_configuration_is_Release()
    {
        Assert.Matches(@"\(SolutionConfigurationPlatforms\) = preSolution\s+Release\|", Solution);
        Assert.DoesNotContain("\tDebug|", Solution, StringComparison.Ordinal);
    }

    [GeneratedRegex("""^Project\("[^"]+"\) = "(?<name>[^"]+)", "(?<path>[^"]+\.csproj)", "(?<id>\{[^"]+\})""", RegexOptions.Multiline)]
    private static partial Regex ProjectLines();
}
