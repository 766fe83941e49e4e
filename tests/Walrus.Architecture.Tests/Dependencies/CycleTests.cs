using Microsoft.CodeAnalysis.CSharp.Syntax;
using Walrus.Architecture.Tests.Sources;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks for dependency cycles in two groups of classes: those that reclaim space in S3, and those that heal a node.</summary>
[Scenario]
public sealed class CycleTests
{
    // Dependency injection rejects circular constructor dependencies, so a cycle can hide only behind IServiceProvider or Lazy.
    [Theory]
    [InlineData("Walrus.S3/Content/")]
    [InlineData("Walrus.S3/Maintenance/Moving/")]
    [InlineData("Walrus.S3/Maintenance/UploadWriter.cs")]
    [InlineData("Walrus.S3/Maintenance/Snapshots/")]
    [InlineData("Walrus.S3/Maintenance/BlobDeleter.cs")]
    public void Classes_that_store_blobs_or_make_room_look_up_no_services(string path) => AssertUnused(path, "IServiceProvider", "Lazy");

    [Theory]
    [InlineData("Walrus.S3/Content/BlobNetwork.cs", "BlobWriter")]
    [InlineData("Walrus.Node/Healing/", "ISliverGrain")]
    [InlineData("Walrus.Node/Healing/NodeRepair.cs", "NodeHealer", "NodeHealers")]
    public void A_class_does_not_know_its_callers(string path, params string[] callers) => AssertUnused(path, callers);

    private static void AssertUnused(string path, params string[] types)
    {
        string[] files = [.. Repository.ProductSources.Where(file => file.StartsWith($"src/{path}", StringComparison.Ordinal))];
        Assert.NotEmpty(files);
        Findings.None(
            "Uses that allow a cycle",
            from file in files
            from name in SyntaxTrees.Of(file).GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            where types.Contains(name.Identifier.Text)
            select $"{file}: {name}");
    }
}
