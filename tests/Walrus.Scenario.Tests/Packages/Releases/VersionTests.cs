using Walrus.Pack;

namespace Walrus.Scenario.Tests.Packages.Releases;

public sealed class VersionTests
{
    private static readonly string[] Files =
    [
        "CHANGELOG.md", "aspire-manifest.json", "deploy/compose.yaml", "deploy/helm/walrus/Chart.yaml",
        "deploy/kubernetes/kustomization.yaml",
    ];

    [Fact]
    public void The_changelog_chart_and_manifests_match_the_build_version()
    {
        Assert.Equal(ReleaseFolder.Version, Versions.Release);
        Assert.Empty(Versions.FindStaleCopies(new Checkout(Repository.Root)));
    }

    [Fact]
    public void The_release_check_fails_when_files_have_a_different_version()
    {
        using TemporaryFolder folder = new();
        Checkout checkout = new(folder.Path);
        foreach (string file in Files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(checkout.PathOf(file))!);
            File.WriteAllText(checkout.PathOf(file), Repository.Read(file).Replace(Versions.Release, "0.0.7", StringComparison.Ordinal));
        }

        string refusal = Assert.Throws<PackException>(() => Versions.CheckRelease(checkout)).Message;
        Assert.All(Files, file => Assert.Contains($"{file} (0.0.7)", refusal, StringComparison.Ordinal));
    }
}
