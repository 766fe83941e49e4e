using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests;

[Scenario]
public sealed class SuiteTests
{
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
