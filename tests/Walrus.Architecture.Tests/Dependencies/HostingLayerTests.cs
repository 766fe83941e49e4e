using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Walrus.Architecture.Tests.Sources;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks the dependencies between the folders of <c>Walrus.Hosting</c>.</summary>
[Scenario]
public sealed class HostingLayerTests
{
    private const string Root = "src/Walrus.Hosting/";

    /// <summary>The layers, the lowest first. The folders of one layer may use each other.</summary>
    private static readonly string[][] Layers =
    [
        ["Files"], ["Options", "Tls", "Hardware", "Silos"], ["Transport"], ["Stores", "Cloud"], ["Disks"], ["Parts"], ["Clusters"],
        ["Nodes"], ["Journals"], ["Outlook"], ["Health"], ["Gateway", "S3", "Dashboard"], ["Recovery/Copies"], ["Start"], ["Process"],
        ["Backups", "Recovery", "Serving", "Growth"], ["Documents"], [""],
    ];

    /// <summary>The command line runs the subcommands, and the options carry the state of <c>walrus serve</c>.</summary>
    private static readonly string[] Exceptions =
    [
        "Options/ServerCommand.cs: DevelopmentDeployment", "Options/ServerCommand.cs: OpenApiCommand",
        "Options/ServerCommand.cs: HealthPage", "Options/ServerCommand.cs: OptionsPage", "Options/ServerCommand.cs: S3CheckCommand",
        "Options/ServerOptions.cs: ServedServer",
    ];

    private static readonly string[] Files =
        [.. from path in Repository.ProductSources where path.StartsWith(Root, StringComparison.Ordinal) select path[Root.Length..]];

    [Fact]
    public void Every_folder_has_a_layer() =>
        Assert.Equal(Layers.SelectMany(static layer => layer).Order(), Files.Select(FolderOf).Distinct().Order());

    [Fact]
    public void Each_layer_uses_only_lower_layers()
    {
        Dictionary<string, int> types = Files
            .SelectMany(
                static file => NodesOf(file).OfType<BaseTypeDeclarationSyntax>()
                    .Where(static type => type.Parent is not TypeDeclarationSyntax),
                static (file, type) => (type.Identifier.Text, LayerOf(file)))
            .Distinct().ToDictionary();
        string[] upward =
        [
            .. from file in Files
               from name in NodesOf(file).OfType<SimpleNameSyntax>().Where(MayBeType).Select(static name => name.Identifier.Text).Distinct()
               where types.GetValueOrDefault(name) > LayerOf(file) && !Declares(file, name)
               select $"{file}: {name}",
        ];

        Findings.None("Files that use a layer above their own", upward.Except(Exceptions));
        Findings.None("Exceptions that are no longer needed", Exceptions.Except(upward));
    }

    private static string FolderOf(string file) => file.Split('/') switch
    {
        [_] => "",
        ["Recovery", "Copies", ..] => "Recovery/Copies",
        var parts => parts[0],
    };

    private static int LayerOf(string file) => Array.FindIndex(Layers, layer => layer.Contains(FolderOf(file)));

    private static IEnumerable<SyntaxNode> NodesOf(string file) =>
        SyntaxTrees.Of(Root + file).GetRoot().DescendantNodes(static node => node is not UsingDirectiveSyntax);

    private static bool MayBeType(SimpleNameSyntax name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Expression == name,
        AssignmentExpressionSyntax assignment => assignment.Left != name,
        _ => name.Parent is not (MemberBindingExpressionSyntax or NameColonSyntax or NameEqualsSyntax),
    };

    /// <summary>Returns whether the file has a member of that name, which then hides the type.</summary>
    private static bool Declares(string file, string name) => NodesOf(file).Any(node =>
        (node as PropertyDeclarationSyntax)?.Identifier.Text == name || (node as VariableDeclaratorSyntax)?.Identifier.Text == name);
}
