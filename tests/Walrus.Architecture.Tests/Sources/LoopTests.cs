using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>
/// Checks that all background work runs as jobs. A job appears in the server's status, and its exceptions do not stop the process.
/// </summary>
[Scenario]
public sealed class LoopTests
{
    private static readonly string[] PlacesWithLoops =
        ["src/Walrus.Runtime/Operations/Jobs/JobRunner.cs", "src/Walrus.Runtime/Consensus/", "src/Walrus.Runtime/Replication/"];

    [Fact]
    public void Only_the_job_runner_consensus_and_replication_have_background_services() =>
        Findings.None(
            "Background services that should be jobs",
            from path in Repository.ProductSources
            where !PlacesWithLoops.Any(place => path.StartsWith(place, StringComparison.Ordinal))
            from type in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<ClassDeclarationSyntax>()
            where type.BaseList?.Types[0].Type.GetLastToken().Text == "BackgroundService"
            select $"{path}: {type.Identifier}");
}
