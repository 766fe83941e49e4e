using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>Keeps what is known about a health problem in the catalog, where the compiler notices what is missing.</summary>
[Scenario]
public sealed partial class ProblemTests
{
    private const string Catalog = "src/Walrus.Client/Health/";

    private static readonly string[] Namesakes =
    [
        // A verb.
        "src/Walrus.Dashboard/Buckets/Files/RestoreDialog.razor: restored",
        // A job.
        "src/Walrus.Hosting/Silos/PostgresConnections.cs: database_connections",
        // The notes that a restore leaves behind.
        "src/Walrus.Hosting/Stores/AzureLedgerStore.cs: restored",
        "src/Walrus.Hosting/Stores/LedgerStore.cs: restored",
        "src/Walrus.S3/Catalog/SnapshotState.cs: restored",
    ];

    private static readonly (string Field, string Name)[] Declared =
    [
        .. from path in Repository.ProductSources
           where IsInCatalog(path)
           from declaration in Declaration().Matches(Repository.Read(path))
           select (declaration.Groups["field"].Value, declaration.Groups["name"].Value),
    ];

    private static IEnumerable<string> OtherFiles => Repository.ProductSources.Concat(Repository.Files(".razor"))
        .Where(static path => path.StartsWith("src/", StringComparison.Ordinal) && !IsInCatalog(path));

    [Fact]
    public void Only_the_catalog_spells_the_name_of_a_problem()
    {
        HashSet<string> names = [.. Declared.Select(static problem => problem.Name)];
        IEnumerable<string> found =
            from path in OtherFiles
            from text in ListStrings(path)
            from name in SnakeCase().Matches(text).Select(static word => word.Value).Append(text)
            where names.Contains(name)
            select $"{path}: {name}";

        // Expecting the namesakes also shows that the search finds names.
        Assert.Equal(Namesakes, found.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_problem_is_used_outside_the_catalog()
    {
        HashSet<string> used =
            [.. from path in OtherFiles from use in Use().Matches(Repository.Read(path)) select use.Groups["field"].Value];
        Assert.NotEmpty(Declared);
        Findings.None("Problems that nothing reports", Declared.Select(static problem => problem.Field).Except(used));
    }

    private static bool IsInCatalog(string path) => path.StartsWith(Catalog, StringComparison.Ordinal);

    // Attributes are left out, because they describe the API to people.
    private static IEnumerable<string> ListStrings(string path) => path.EndsWith(".razor", StringComparison.Ordinal)
        ? Quoted().Matches(Repository.Read(path)).Select(static quoted => quoted.Value)
        : from token in SyntaxTrees.Of(path).GetRoot().DescendantTokens(static node => node is not AttributeSyntax)
          where token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken
              or SyntaxKind.SingleLineRawStringLiteralToken or SyntaxKind.MultiLineRawStringLiteralToken
          select token.ValueText;

    [GeneratedRegex("""ProblemKind (?<field>\w+) = new\("(?<name>\w+)""")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\bProblems\.(?<field>\w+)")]
    private static partial Regex Use();

    [GeneratedRegex(@"\b[a-z0-9]+(_[a-z0-9]+)+\b")]
    private static partial Regex SnakeCase();

    [GeneratedRegex("""(?<=")\w+(?=")""")]
    private static partial Regex Quoted();
}
