using System.Xml.Linq;

namespace Walrus.Pack;

/// <summary>Builds the NuGet packages of a checkout. A project becomes a package if it sets <c>IsPackable</c>.</summary>
internal sealed class Packages(Checkout checkout)
{
    /// <summary>The platforms that the server runs on. RocksDB is not available for any others.</summary>
    public static readonly string[] Platforms = ["linux-x64", "linux-arm64", "osx-x64", "osx-arm64", "win-x64"];

    private readonly string _solution = WriteSolution(checkout);

    public void Build() => checkout.Dotnet("build", _solution);

    /// <summary>
    /// Creates the packages. If no platforms are specified, the tool is packed for every supported platform, and without its server for all
    /// other platforms.
    /// </summary>
    public void Pack(string folder, string version, string[] platforms)
    {
        string toolPlatforms = string.Join(' ', platforms.Length > 0 ? platforms : [.. Platforms, "any"]);
        checkout.Dotnet(
            "pack", _solution, "--no-build", $"-p:PackageOutputPath={Checkout.Escape(folder)}", $"-p:PackageVersion={version}",
            $"-p:ToolPlatforms={toolPlatforms}");
    }

    /// <summary>Writes a solution file that contains the product's projects but not the tests.</summary>
    private static string WriteSolution(Checkout checkout)
    {
        string folder = Directory.CreateDirectory(checkout.PathOf("artifacts")).FullName;
        IEnumerable<XElement> projects =
            from parent in Directory.GetDirectories(checkout.PathOf("src")).Order()
            from project in Directory.GetFiles(parent, "*.csproj")
            select new XElement("Project", new XAttribute("Path", Path.GetRelativePath(folder, project)));
        string file = Path.Combine(folder, "packages.slnx");
        new XElement("Solution", projects).Save(file);
        return file;
    }
}
