using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

[Scenario]
public sealed class SizeTests
{
    private const int LinesPerFileMax = 600;
    private const int LinesPerMethodMax = 70;
    private const int ColumnsMax = 140;

    // A string literal of at least this length counts as data, such as a JSON response or a script, and may stay on one line.
    private const int DataLength = 90;

    private static readonly string[] Sources = [.. Repository.ProductSources, .. Repository.TestSources];

    [Fact]
    public void Files_do_not_exceed_the_line_limit() =>
        Findings.None(
            $"Files of more than {LinesPerFileMax} lines",
            from path in Sources
            let lines = Repository.Read(path).AsSpan().Count('\n')
            where lines > LinesPerFileMax
            select $"{path}: {lines}");

    [Fact]
    public void Methods_do_not_exceed_the_line_limit() =>
        Findings.None(
            $"Methods of more than {LinesPerMethodMax} lines",
            from path in Sources
            from node in SyntaxTrees.Of(path).GetRoot().DescendantNodes()
            where node is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax
            let span = node.SyntaxTree.GetLineSpan(node.Span)
            let lines = span.EndLinePosition.Line - span.StartLinePosition.Line + 1
            where lines > LinesPerMethodMax
            select $"{path}:{span.StartLinePosition.Line + 1}: {lines}");

    [Fact]
    public void Source_lines_do_not_exceed_the_column_limit() =>
        Findings.None(
            $"Lines of more than {ColumnsMax} columns",
            from path in Sources
            let tree = SyntaxTrees.Of(path)
            from line in tree.GetText().Lines
            where line.Span.Length > ColumnsMax && !tree.GetRoot().DescendantNodes(line.Span).Any(IsData)
            select $"{path}:{line.LineNumber + 1}: {line.Span.Length}");

    [Fact]
    public void Razor_lines_do_not_exceed_the_column_limit() =>
        Findings.None(
            $"Lines of more than {ColumnsMax} columns",
            from path in Repository.Files(".razor")
            from line in Repository.Read(path).ReplaceLineEndings("\n").Split('\n').Index()
            where line.Item.Length > ColumnsMax
            select $"{path}:{line.Index + 1}: {line.Item.Length}");

    [Fact]
    public void Every_source_file_parses_without_errors() =>
        Findings.None(
            "Files that do not parse, so that the other rules may not see them",
            from path in Sources
            from problem in SyntaxTrees.Of(path).GetDiagnostics()
            where problem.Severity == DiagnosticSeverity.Error
            select $"{path}: {problem}");

    private static bool IsData(SyntaxNode node) =>
        node is LiteralExpressionSyntax or InterpolatedStringExpressionSyntax && node.Span.Length >= DataLength;
}
