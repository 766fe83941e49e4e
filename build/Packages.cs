using System.Formats.Tar;
using System.Xml.Linq;

namespace Walrus.Pack;

/// <summary>Builds the NuGet packages of a checkout. Directory.Build.targets decides which projects become packages.</summary>
internal sealed class Packages(Checkout checkout)
{
    /// <summary>
    /// The commit of release 1.5.0. The public API must stay compatible with this release. Earlier releases need no separate check, because
    /// 1.5.0 includes their APIs.
    /// </summary>
    private const string BaselineCommit = "f4023107";

    /// <summary>The platforms that the server runs on. RocksDB is not available for any others.</summary>
    public static readonly string[] Platforms = ["linux-x64", "linux-arm64", "osx-x64", "osx-arm64", "win-x64"];

    private readonly string _solution = WriteSolution(checkout);

    /// <summary>Packs the baseline commit once, and returns the folder of its packages.</summary>
    public static string PackBaseline(Checkout checkout)
    {
        string feed = checkout.PathOf("artifacts", "baseline", BaselineCommit);
        if (Directory.Exists(feed))
            return feed;

        Console.WriteLine($"Packing commit {BaselineCommit}, to validate the public API against it");
        Checkout old = new(feed + "-source");
        Export(checkout, old.PathOf());
        Packages packages = new(old);
        // The baseline treats security advisories as errors, and its dependencies cannot be updated.
        old.Dotnet("build", packages._solution, "-p:NuGetAudit=false");
        old.Dotnet("pack", packages._solution, "--no-build", "--output", old.PathOf("feed"), "-p:PackageVersion=0.0.0-0");
        Directory.Move(old.PathOf("feed"), feed);
        return feed;
    }

    public void Build() => checkout.Dotnet("build", _solution);

    /// <summary>
    /// Creates the packages. If no platforms are specified, the tool is packed for every supported platform, and without its server for all
    /// other platforms.
    /// </summary>
    public void Pack(string folder, string version, string[] platforms, string? baseline)
    {
        string toolPlatforms = string.Join(' ', platforms.Length > 0 ? platforms : [.. Platforms, "any"]);
        checkout.Dotnet(
            "pack", _solution, "--no-build", $"-p:PackageOutputPath={Checkout.Escape(folder)}", $"-p:PackageVersion={version}",
            $"-p:ToolPlatforms={toolPlatforms}", $"-p:BaselineFeed={Checkout.Escape(baseline ?? "")}");
    }

    private static void Export(Checkout checkout, string folder)
    {
        string archive = Path.Combine(Directory.CreateDirectory(folder).FullName, "source.tar");
        try
        {
            checkout.Git("-c", "core.autocrlf=false", "archive", "--output", archive, BaselineCommit);
        }
        catch (PackException exception)
        {
            throw new PackException($"{exception.Message} A release needs the whole history: git fetch --unshallow");
        }

        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: true);
    }

    /// <summary>Writes a solution file that contains the product's projects but not the tests.</summary>
    private static string WriteSolution(Checkout checkout)
    {
        string folder = Directory.CreateDirectory(checkout.PathOf("artifacts")).FullName;
        IEnumerable<XElement> projects =
            from parent in Directory.GetDirectories(checkout.PathOf("src")).Append(checkout.PathOf("ServiceDefaults")).Order()
            from project in Directory.GetFiles(parent, "*.csproj")
            select new XElement("Project", new XAttribute("Path", Path.GetRelativePath(folder, project)));
        string file = Path.Combine(folder, "packages.slnx");
        new XElement("Solution", projects).Save(file);
        return file;
    }
}
