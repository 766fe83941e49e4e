using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Walrus.Pack;

/// <summary>Generates the third-party notices from the packages that a published program contains.</summary>
internal static partial class Notices
{
    private const string Introduction = """
        Third-party notices

        Walrus.Cloud contains the packages below. The license and notice files that they come with follow the list.

        Two of them wrap native libraries that have their own terms. RocksDB is copyright Facebook, Inc. and the LevelDB authors, and is
        used under the Apache License 2.0 (see LICENSE). SQLite is in the public domain.

        """;

    public static string Of(Checkout checkout, params string[] published)
    {
        JsonObject assets = ReadJson(checkout.PathOf("src", "Walrus.Server", "obj", "project.assets.json"));
        string[] caches = [.. assets["packageFolders"]!.AsObject().Select(cache => cache.Key)];
        StringBuilder text = new(Introduction);
        List<(string Package, string Text)> files = [];
        foreach (string package in published.SelectMany(PackagesOf).Distinct().Order(StringComparer.OrdinalIgnoreCase))
        {
            string folder = caches.Select(cache => Path.Combine(cache, package.ToLowerInvariant())).FirstOrDefault(Directory.Exists)
                ?? throw new PackException($"The package {package} is not in the NuGet cache.");
            string name = package.Replace('/', ' ');
            text.AppendLine().AppendLine(name).AppendLine(Describe(folder));
            IEnumerable<string> notices = Directory.GetFiles(folder).Where(file => NoticeFile().IsMatch(Path.GetFileName(file)));
            files.AddRange(notices.Order().Select(file => (name, File.ReadAllText(file).ReplaceLineEndings().Trim())));
        }

        string rule = new('=', 100);
        foreach (IGrouping<string, string> file in files.GroupBy(file => file.Text, file => file.Package))
            text.AppendLine().AppendLine(rule).AppendJoin('\n', file).AppendLine().AppendLine(rule).AppendLine().AppendLine(file.Key);
        return text.ToString().ReplaceLineEndings("\n");
    }

    /// <summary>Returns the packages that contribute files to a published program, as <c>name/version</c>.</summary>
    private static IEnumerable<string> PackagesOf(string published)
    {
        JsonObject dependencies = ReadJson(Directory.GetFiles(published, "*.deps.json").Single());
        string target = (string)dependencies["runtimeTarget"]!["name"]!;
        return
            from library in dependencies["targets"]![target]!.AsObject()
            where (string?)dependencies["libraries"]![library.Key]!["type"] is "package" or "runtimepack"
            where library.Value!["runtime"] is not null || library.Value!["native"] is not null
            select library.Key.Replace("runtimepack.", "", StringComparison.Ordinal);
    }

    private static string Describe(string package)
    {
        XElement manifest = XElement.Load(Directory.GetFiles(package, "*.nuspec").Single());
        XElement? Find(string name) => manifest.Descendants(manifest.Name.Namespace + name).FirstOrDefault();

        string license = (Find("license"), Find("licenseUrl")) switch
        {
            ({ } file, _) when (string?)file.Attribute("type") == "file" => $"its {file.Value}, below",
            ({ } expression, { } url) => $"{expression.Value}, {url.Value}",
            var (expression, url) => (expression ?? url)?.Value ?? throw new PackException($"The package in {package} names no license."),
        };
        return $"  {Find("copyright")?.Value ?? $"By {Find("authors")!.Value}"}\n  License: {license}";
    }

    private static JsonObject ReadJson(string file) => JsonNode.Parse(File.ReadAllText(file))!.AsObject();

    [GeneratedRegex(@"^(licen[sc]e|notice|third-?party-?notices)(\.txt|\.md)?$", RegexOptions.IgnoreCase)]
    private static partial Regex NoticeFile();
}
