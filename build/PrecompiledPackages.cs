using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.Pack;

/// <summary>Puts precompiled code into the finished packages that carry a program. Such code loads only on its own platform.</summary>
internal sealed class PrecompiledPackages(Checkout checkout, string folder, string version)
{
    private const string HostedServer = "tools/server/";

    /// <summary>This machine's platform, or none if the server does not run on it.</summary>
    public static string[] LocalPlatforms
    {
        get
        {
            string system = OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx" : "linux";
            string platform = $"{system}-{RuntimeInformation.ProcessArchitecture}";
            return [.. Packages.Platforms.Intersect([platform], StringComparer.OrdinalIgnoreCase)];
        }
    }

    /// <summary>Precompiles for a platform. If the compiler fails and is optional, the packages keep their portable code.</summary>
    public void Add(string platform, bool isRequired)
    {
        Dictionary<string, string> compiled;
        try
        {
            compiled = new Precompiler(checkout).Compile(platform);
        }
        catch (PackException exception) when (!isRequired)
        {
            Console.Error.WriteLine($"Warning: the programs are not precompiled, and start more slowly. {exception.Message}");
            return;
        }

        ReplaceInTool(platform, compiled);
        AddToHosting(platform, compiled);
    }

    private void ReplaceInTool(string platform, Dictionary<string, string> compiled)
    {
        using ZipArchive package = Open($"Walrus.Tool.{platform}");
        foreach (ZipArchiveEntry entry in package.Entries.Where(entry => compiled.ContainsKey(entry.Name)).ToArray())
            Put(package, entry.FullName, File.OpenRead(compiled[entry.Name]));
    }

    /// <summary>
    /// Aspire's package serves every platform, and becomes a Linux image when an application is published. So it keeps the portable
    /// assemblies, and lists the precompiled ones as assets of their platform. The .NET host chooses among them at each start.
    /// </summary>
    private void AddToHosting(string platform, Dictionary<string, string> compiled)
    {
        using ZipArchive package = Open("Walrus.Aspire.Hosting");
        using Stream file = package.GetEntry(HostedServer + "Walrus.Server.deps.json")!.Open();
        JsonNode dependencies = JsonNode.Parse(file)!;
        foreach ((_, JsonNode? library) in dependencies["targets"]![(string)dependencies["runtimeTarget"]!["name"]!]!.AsObject())
        {
            // A platform's assemblies hide all portable ones of their library. And the server's own assembly is started by its path.
            if (library!["runtime"]?.AsObject().ToArray() is not [(string portable, { } versions)] || portable == "Walrus.Server.dll")
                continue;
            string name = Path.GetFileName(portable), path = $"runtimes/{platform}/lib/{name}";
            if (!compiled.TryGetValue(name, out string? assembly))
                continue;

            JsonNode asset = versions.DeepClone();
            asset["localPath"] = path;
            asset["rid"] = platform;
            asset["assetType"] = "runtime";
            (library["runtimeTargets"] ??= new JsonObject())[path] = asset;
            Put(package, HostedServer + path, File.OpenRead(assembly));

            // A stack trace has line numbers only if the symbols lie beside the assembly.
            if (package.GetEntry(HostedServer + Path.ChangeExtension(name, ".pdb")) is { } symbols)
                Put(package, HostedServer + Path.ChangeExtension(path, ".pdb"), symbols.Open());
        }

        file.SetLength(0);
        using Utf8JsonWriter writer = new(file, new() { Indented = true });
        dependencies.WriteTo(writer);
    }

    /// <summary>Adds a file or replaces it, and closes <paramref name="content"/>.</summary>
    private static void Put(ZipArchive package, string path, Stream content)
    {
        using (content)
        {
            package.GetEntry(path)?.Delete();
            using Stream entry = package.CreateEntry(path).Open();
            content.CopyTo(entry);
        }
    }

    private ZipArchive Open(string id) => ZipFile.Open(Path.Combine(folder, $"{id}.{version}.nupkg"), ZipArchiveMode.Update);
}
