using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks the dependencies between the folders of <c>Walrus.S3</c>, each of which is a layer.</summary>
public sealed class S3LayerTests
{
    private const string Root = "src/Walrus.S3/";

    private static readonly Dictionary<string, string[]> MayUse = new()
    {
        ["Model"] = [],
        ["Access"] = ["Model"],
        ["Catalog"] = ["Model"],
        ["Content"] = ["Model", "Catalog"],
        ["Maintenance"] = ["Model", "Access", "Catalog", "Content"],
        ["Notifications"] = ["Model", "Access", "Catalog", "Maintenance"],
        ["Recovery"] = ["Model", "Catalog", "Maintenance"],
        ["Protocol"] = ["Model", "Access", "Catalog", "Content", "Maintenance", "Notifications"],
    };

    private static readonly (string Path, string Layer, string Text)[] Sources =
    [
        .. from path in Repository.ProductSources
           where path.StartsWith(Root, StringComparison.Ordinal) && path[Root.Length..].Contains('/', StringComparison.Ordinal)
           select (path, path[Root.Length..].Split('/')[0], Repository.Read(path)),
    ];

    [Fact]
    public void Each_layer_uses_only_lower_layers()
    {
        Assert.Equal(MayUse.Keys.Order(), Sources.Select(static source => source.Layer).Distinct().Order());
        Findings.None(
            "Files that use a layer above or beside their own",
            from source in Sources
            from use in Regex.Matches(source.Text, $@"(?<!\w|(?<!Walrus\.S3)\.)({string.Join('|', MayUse.Keys)})(?=;|\.[A-Z])")
            where use.Value != source.Layer && !MayUse[source.Layer].Contains(use.Value)
            select $"{source.Path}: {use.Value}");
    }

    [Theory]
    [InlineData("SQL", @"\b(SELECT|INSERT INTO|DELETE FROM|UPDATE \w+ SET)\b|System\.Data|Npgsql|Microsoft\.Data", "Catalog")]
    [InlineData("HTTP", @"Microsoft\.AspNetCore|Microsoft\.Net\.Http|System\.Xml", "Protocol")]
    [InlineData("the ledger's objects", @"Walrus\.Ledger\.(Commands|Objects)|Walrus\.Gateway\.(?!Websites)", "Content", "Maintenance")]
    [InlineData(
        "objects and their keys", @"\b(StoredObject|ObjectSummary|MultipartUpload)\b", "Model", "Catalog", "Maintenance", "Protocol")]
    public void Implementation_details_appear_only_in_their_own_layers(string subject, string pattern, params string[] layers)
    {
        string[] knowing = [.. Sources.Where(source => Regex.IsMatch(source.Text, pattern)).Select(static source => source.Path)];
        Assert.NotEmpty(knowing);
        Findings.None($"Files that must not know {subject}", knowing.Where(path => !layers.Contains(path[Root.Length..].Split('/')[0])));
    }
}
