using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Restores a project that has the repository's build settings and a package with a security advisory.</summary>
[Suite(Suite.Packages)]
public sealed class AdvisoryTests
{
    [Theory]
    [InlineData(false, 0, "warning NU1903")]
    [InlineData(true, 1, "error NU1903")]
    public async Task An_advisory_fails_the_restore_only_on_request(bool fails, int exitCode, string message)
    {
        using TemporaryFolder folder = new();
        string url = $"http://127.0.0.1:{FreePorts.Take()}";
        await using WebApplication advisories = await ServeAdvisoryAsync(url);
        WriteProject(folder.Path, url);

        ToolRun run = await ToolRun.OfAsync(
            "dotnet", "restore", folder.Path, "--no-http-cache", "--packages", $"{folder.Path}/packages", $"-p:FailOnAdvisories={fails}");

        Assert.Contains(message, run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    private static async Task<WebApplication> ServeAdvisoryAsync(string url)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(url);
        WebApplication server = builder.Build();
        server.Run(http => http.Response.WriteAsync(http.Request.Path.Value switch
        {
            "/index.json" => $$"""{"version": "3.0.0", "resources": [{"@id": "{{url}}/pages", "@type": "VulnerabilityInfo/6.7.0"}]}""",
            "/pages" => $$"""[{"@name": "base", "@id": "{{url}}/base", "@updated": "2026-01-01T00:00:00Z"}]""",
            _ => $$"""{"flawed": [{"url": "{{url}}/advisory", "severity": 2, "versions": "[1.0.0]"}]}""",
        }));
        await server.StartAsync();
        return server;
    }

    private static void WriteProject(string folder, string url)
    {
        File.WriteAllText(Path.Combine(folder, "Directory.Build.props"), Repository.Read("Directory.Build.props"));
        File.WriteAllText(Path.Combine(folder, "Library.csproj"), """
            <Project Sdk="Microsoft.NET.Sdk"><ItemGroup><PackageReference Include="Flawed" Version="1.0.0" /></ItemGroup></Project>
            """);
        File.WriteAllText(Path.Combine(folder, "nuget.config"), $"""
            <configuration>
              <packageSources><clear /><add key="local" value="." /></packageSources>
              <auditSources><clear /><add key="test" value="{url}/index.json" allowInsecureConnections="true" /></auditSources>
            </configuration>
            """);
        using ZipArchive package = ZipFile.Open(Path.Combine(folder, "Flawed.1.0.0.nupkg"), ZipArchiveMode.Create);
        using StreamWriter manifest = new(package.CreateEntry("Flawed.nuspec").Open());
        manifest.Write("<package><metadata><id>Flawed</id><version>1.0.0</version></metadata></package>");
    }
}
