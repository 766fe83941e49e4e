using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests;

/// <summary>Keeps <c>dotnet test</c> short. Calls are followed by their names, because compiling the tests would take a minute.</summary>
public sealed class TierTests
{
    private static readonly string[] SlowProjects = ["Walrus.Scenario.Tests", "Walrus.System.Tests", "Walrus.Benchmarks"];

    private static readonly string[] Starts =
        ["WalrusNetwork.StartAsync", "WalrusServer.StartAsync", "InProcessTestCluster.DeployAsync", "Process.Start"];

    [Fact]
    public void In_the_fast_tier_only_fixtures_and_the_end_to_end_tests_start_a_network_or_a_process()
    {
        BaseMethodDeclarationSyntax[] methods =
        [
            .. from path in Repository.TestSources
               where !SlowProjects.Contains(path.Split('/')[1])
               from method in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<BaseMethodDeclarationSyntax>()
               select method,
        ];
        HashSet<string> starters = FindStarters(methods);

        // xUnit creates and initializes a test's class once for each test.
        ILookup<bool, string> tests = methods.Where(IsFastTest)
            .Where(test => starters.Overlaps([NameOf(test), $"{ClassOf(test)}.new", $"{ClassOf(test)}.InitializeAsync"]))
            .ToLookup(static test => ClassOf(test) == "EndToEndTests", NameOf);

        Findings.None("Tests that belong in Walrus.Scenario.Tests, or need [Scenario]", tests[false]);
        Assert.Equal(5, tests[true].Count());
    }

    /// <summary>Returns the methods that start something, directly or through other methods.</summary>
    private static HashSet<string> FindStarters(BaseMethodDeclarationSyntax[] methods)
    {
        ILookup<string, string> callers = methods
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

    private static IEnumerable<string> CallsOf(BaseMethodDeclarationSyntax method) => method.DescendantNodes().Select(node => node switch
    {
        InvocationExpressionSyntax { Expression: SimpleNameSyntax name } => $"{ClassOf(method)}.{name.Identifier}",
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Expression: IdentifierNameSyntax target } member } =>
            $"{TypeOf(target.Identifier.Text, method)}.{member.Name.Identifier}",
        ObjectCreationExpressionSyntax creation => $"{creation.Type}.new",
        ImplicitObjectCreationExpressionSyntax { Parent.Parent.Parent: VariableDeclarationSyntax variable } => $"{variable.Type}.new",
        _ => null,
    }).OfType<string>();

    /// <summary>Returns the declared type of a variable, parameter or field. Any other name is taken to be that of a type.</summary>
    private static string TypeOf(string name, BaseMethodDeclarationSyntax method)
    {
        if (char.IsUpper(name[0]))
            return name;
        IEnumerable<SyntaxNode> members = method.Parent!.DescendantNodes(static node => node is not BaseMethodDeclarationSyntax);
        return method.DescendantNodes().Concat(members).Select(node => node switch
        {
            ParameterSyntax parameter when parameter.Identifier.Text == name => $"{parameter.Type}",
            VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax all } one when one.Identifier.Text == name => $"{all.Type}",
            _ => null,
        }).OfType<string>().FirstOrDefault(name);
    }

    private static bool IsFastTest(BaseMethodDeclarationSyntax method)
    {
        HashSet<string> attributes =
        [
            .. from member in method.AncestorsAndSelf().OfType<MemberDeclarationSyntax>()
               from attribute in member.AttributeLists.SelectMany(static list => list.Attributes)
               select $"{attribute.Name}",
        ];
        return attributes.Overlaps(["Fact", "Theory"]) && !attributes.Overlaps(["Scenario", "Needs", "Suite"]);
    }

    private static string NameOf(BaseMethodDeclarationSyntax method) =>
        $"{ClassOf(method)}.{(method as MethodDeclarationSyntax)?.Identifier.Text ?? "new"}";

    private static string ClassOf(BaseMethodDeclarationSyntax method) => ((TypeDeclarationSyntax)method.Parent!).Identifier.Text;
}
