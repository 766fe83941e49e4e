using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks that Directory.Build.props alone decides which .NET the product runs on.</summary>
public sealed partial class FrameworkTests
{
    [Fact]
    public void No_script_test_or_page_repeats_the_target_framework() =>
        Findings.None(
            "Files that name a target framework",
            from path in Repository.Texts
            where Path.GetFileName(path) is not ("Directory.Build.props" or "CHANGELOG.md") && AnyFramework().IsMatch(Repository.Read(path))
            select path);

    /// <summary>These files are used without the repository's build settings, so they must name the version themselves.</summary>
    [Theory]
    [InlineData("global.json", "\"version\": \"{0}.")]
    [InlineData(".devcontainer/devcontainer.json", "\"version\": \"{0}\"")]
    [InlineData("samples/Gallery/Directory.Build.props", ">net{0}<")]
    [InlineData("samples/Nft/Directory.Build.props", ">net{0}<")]
    [InlineData("src/Walrus.Aspire.Hosting/Dockerfile", "/aspnet:{0}")]
    public void A_file_that_stands_alone_names_the_same_version(string path, string text)
    {
        string expected = text.Replace("{0}", Repository.TargetFramework["net".Length..], StringComparison.Ordinal);
        Assert.Contains(expected, Repository.Read(path), StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\bnet\d+\.\d\b|bin/.*\$\(TargetFramework\)")]
    private static partial Regex AnyFramework();
}
