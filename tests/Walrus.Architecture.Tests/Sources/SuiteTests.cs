using System.IO.Enumeration;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

[Scenario]
public sealed class SuiteTests
{
    private static readonly (string Suite, string Pattern)[] Paths =
    [
        .. from line in Repository.Read("tests/suites.txt").Split('\n')
           where !line.StartsWith('#')
           let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           from pattern in words.Skip(1)
           select (words[0], pattern),
    ];

    [Fact]
    public void Every_suite_lists_the_paths_that_touch_it() => Assert.Equal(
        Enum.GetNames<Suite>().Select(static suite => suite.ToLowerInvariant()), Paths.Select(static path => path.Suite).Distinct());

    [Fact]
    public void Every_path_of_a_suite_exists() => Findings.None(
        "Patterns in tests/suites.txt that match no file",
        from path in Paths
        where !Repository.Texts.Any(file => FileSystemName.MatchesSimpleExpression(path.Pattern, file))
        select path.Pattern);

    // xUnit gives a collection's traits to every class in it, so such a class would also run in the suite of the collection.
    [Fact]
    public void No_class_joins_the_collection_of_a_class_that_belongs_to_a_suite()
    {
        (string Class, string Attribute)[] attributes =
        [
            .. from path in Repository.TestSources
               from type in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<ClassDeclarationSyntax>()
               from attribute in type.AttributeLists.SelectMany(static list => list.Attributes)
               select (type.Identifier.Text, attribute.ToString()),
        ];
        Findings.None(
            "Classes that inherit a suite from their collection",
            from owner in attributes
            where owner.Attribute.StartsWith("Suite(", StringComparison.Ordinal)
            join member in attributes on $"Collection(nameof({owner.Class}))" equals member.Attribute
            where member.Class != owner.Class
            select $"{member.Class} inherits {owner.Attribute} from {owner.Class}");
    }
}
