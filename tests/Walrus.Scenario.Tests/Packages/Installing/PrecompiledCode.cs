using System.IO.Compression;
using System.Reflection.PortableExecutable;
using System.Text.Json.Nodes;

namespace Walrus.Scenario.Tests.Packages.Installing;

/// <summary>Checks which assemblies of the packages are precompiled.</summary>
internal static class PrecompiledCode
{
    private static readonly string[] ServerAssemblies = ["Walrus.Core.dll", "Walrus.Hosting.dll", "Orleans.Runtime.dll"];

    public static void AssertInPackages(string feed, string platform)
    {
        using ZipArchive tool = Open(feed, $"Walrus.Tool.{platform}"), any = Open(feed, "Walrus.Tool.any");
        string command = $"tools/{Repository.TargetFramework}/any/";
        Assert.True(IsIn(tool, command + "walrus.dll"));
        Assert.False(IsIn(any, command + "walrus.dll"));

        using ZipArchive hosting = Open(feed, "Walrus.Aspire.Hosting");
        using Stream dependencies = hosting.GetEntry("tools/server/Walrus.Server.deps.json")!.Open();
        JsonObject libraries = JsonNode.Parse(dependencies)!["targets"]!.AsObject().Single().Value!.AsObject();
        Assert.All(ServerAssemblies, name =>
        {
            string path = $"runtimes/{platform}/lib/{name}";
            Assert.True(IsIn(tool, $"{command}server/{name}"));
            Assert.True(IsIn(hosting, $"tools/server/{path}"));
            Assert.False(IsIn(hosting, $"tools/server/{name}"));
            Assert.Single(libraries, library => (string?)library.Value!["runtimeTargets"]?[path]?["localPath"] == path);
        });
    }

    private static ZipArchive Open(string feed, string id) => ZipFile.OpenRead(Assert.Single(Directory.GetFiles(feed, $"{id}.*.nupkg")));

    private static bool IsIn(ZipArchive package, string path)
    {
        using MemoryStream bytes = new();
        using (Stream entry = package.GetEntry(path)!.Open())
            entry.CopyTo(bytes);
        bytes.Position = 0;
        using PEReader assembly = new(bytes);
        return assembly.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }
}
