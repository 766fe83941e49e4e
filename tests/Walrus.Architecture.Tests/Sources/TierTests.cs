using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>
/// Checks that <c>dotnet test</c> runs no slow tests. Method calls in the test sources are matched only by name, because resolving them
/// with the compiler would take a minute.
/// </summary>
[Scenario]
public sealed class TierTests
{
    private static readonly string[] SlowProjects = ["Walrus.Scenario.Tests", "Walrus.System.Tests", "Walrus.Benchmarks"];

    private static readonly string[] Starts =
    [
        "WalrusNetwork.StartAsync", "MemoryNetwork.StartAsync", "WalrusServer.StartAsync", "InProcessTestCluster.DeployAsync",
        "Process.Start",
    ];

    [Fact]
    public void In_the_fast_tier_only_fixtures_and_the_end_to_end_tests_start_a_network_or_a_process()
    {
        MemberDeclarationSyntax[] members =
        [
            .. from path in Repository.TestSources
               where !SlowProjects.Contains(path.Split('/')[1])
               from node in SyntaxTrees.Of(path).GetRoot().DescendantNodes(static node => node is not BaseMethodDeclarationSyntax)
               where node is BaseMethodDeclarationSyntax or FieldDeclarationSyntax
               select (MemberDeclarationSyntax)node,
        ];
        HashSet<string> starters = FindStarters(members);

        // A test's constructor and InitializeAsync count as part of the test, because xUnit runs them for each test.
        ILookup<bool, string> tests = members.Where(IsFastTest)
            .Where(test => starters.Overlaps([NameOf(test), $"{ClassOf(test)}.new", $"{ClassOf(test)}.InitializeAsync"]))
            .ToLookup(static test => ClassOf(test) == "EndToEndTests", NameOf);

        Findings.None("Tests that belong in Walrus.Scenario.Tests, or need [Scenario]", tests[false]);
        Assert.Equal(5, tests[true].Count());
    }

    /// <summary>Returns the methods that start a network or a process, directly or through other methods.</summary>
    private static HashSet<string> FindStarters(MemberDeclarationSyntax[] members)
    {
        ILookup<string, string> callers = members
            .SelectMany(CallsOf, static (method, callee) => (Caller: NameOf(method), Callee: callee))
            .ToLookup(static call => call.Callee, static call => call.Caller);
        HashSet<string> found = [.. Starts];
        Queue<string> pending = new(Starts);
        while (pending.TryDequeue(out string? callee))
        {
            foreach (string caller in callers[callee].Where(found.Add))
                pending.Enqueue(caller);
        }

        return found;
    }

    private static IEnumerable<string> CallsOf(MemberDeclarationSyntax method)
    {
        SyntaxNode[] nodes = [.. method.DescendantNodes()];
        Dictionary<string, string> types = FindVariableTypes(nodes, (TypeDeclarationSyntax)method.Parent!);
        return nodes.Select(node => node switch
        {
            InvocationExpressionSyntax { Expression: SimpleNameSyntax name } => $"{ClassOf(method)}.{name.Identifier}",
            MemberAccessExpressionSyntax { Expression: IdentifierNameSyntax { Identifier.Text: var target } } member =>
                $"{types.GetValueOrDefault(target, target)}.{member.Name.Identifier}",
            ObjectCreationExpressionSyntax creation => $"{creation.Type}.new",
            ImplicitObjectCreationExpressionSyntax { Parent.Parent.Parent: VariableDeclarationSyntax variable } => $"{variable.Type}.new",
            _ => null,
        }).OfType<string>();
    }

    /// <summary>Returns the declared types of the variables, parameters and fields that a method can use.</summary>
    private static Dictionary<string, string> FindVariableTypes(SyntaxNode[] method, TypeDeclarationSyntax owner)
    {
        IEnumerable<SyntaxNode> fields = owner.Members.OfType<FieldDeclarationSyntax>().SelectMany(static one => one.Declaration.Variables);
        Dictionary<string, string> types = [];
        foreach (SyntaxNode node in method.Concat(fields).Concat(owner.ParameterList?.ChildNodes() ?? []))
        {
            if (node is ParameterSyntax { Type: not null } parameter)
                types.TryAdd(parameter.Identifier.Text, $"{parameter.Type}");
            else if (node is VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax declaration } variable)
                types.TryAdd(variable.Identifier.Text, $"{declaration.Type}");
        }

        return types;
    }

    private static bool IsFastTest(MemberDeclarationSyntax method)
    {
        HashSet<string> attributes =
        [
            .. from member in method.AncestorsAndSelf().OfType<MemberDeclarationSyntax>()
               from attribute in member.AttributeLists.SelectMany(static list => list.Attributes)
               select $"{attribute.Name}",
        ];
        return attributes.Overlaps(["Fact", "Theory"]) && !attributes.Overlaps(["Scenario", "Needs", "Suite"]);
    }

    /// <summary>Returns a member's name as "Class.Method". Constructors and field initializers are all named "Class.new".</summary>
    private static string NameOf(MemberDeclarationSyntax method) =>
        $"{ClassOf(method)}.{(method as MethodDeclarationSyntax)?.Identifier.Text ?? "new"}";

    private static string ClassOf(MemberDeclarationSyntax method) => ((TypeDeclarationSyntax)method.Parent!).Identifier.Text;
}
