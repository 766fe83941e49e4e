using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace Walrus.Scenario.Tests.Packages.Installing;

/// <summary>
/// Installs the packages from a local feed, and runs the manual's examples for each of the four kinds of user, plus the gallery sample.
/// </summary>
[Collection("One at a time")]
[Needs(Tool.Shell, Tool.TypeScript)]
public sealed class InstallationTests(ITestOutputHelper output) : IDisposable
{
    // This code replaces the last line of the AppHost example, and exercises the running application as a user would.
    private const string AppHostDriver = """
        var api = builder.CreateResourceBuilder<ProjectResource>("api").WithHttpEndpoint();
        gallery.WithEnvironment("Gallery__Gateway", storage.GetEndpoint("http")).WithHttpEndpoint().WithHttpHealthCheck("/");
        var token = builder.AddParameter("event-token", "secret");
        photos.WithWebhook(gallery.WithEnvironment("Gallery__EventToken", token).GetEndpoint("http"), "/events", token);
        await using var app = builder.Build();
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        await app.StartAsync(limit.Token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api", limit.Token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("gallery", limit.Token);
        using HttpClient http = new();
        string files = api.GetEndpoint("http").Url + "/files", gateway = storage.GetEndpoint("http").Url;
        string id = await (await http.PutAsync(files, new StringContent("a file of the service"))).EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        foreach ((string wrong, int status) in new[] { (new string('A', 43), 404), ("not-an-id", 400) })
        {
            if ((int)(await http.GetAsync($"{files}/{wrong}")).StatusCode != status)
                throw new Exception($"/files/{wrong} does not answer {status}.");
        }
        foreach (string command in new[] { "next-epoch", "stop-node", "stop-node", "start-node" })
        {
            if (await app.ResourceCommands.ExecuteCommandAsync("storage", command) is { Success: false } failed)
                throw new Exception($"{command}: {failed.Message}");
        }
        string origin = gallery.GetEndpoint("http").Url;
        HttpRequestMessage missing = new(HttpMethod.Get, storage.GetEndpoint("s3").Url + "/photos/a");
        missing.Headers.Add("Origin", origin);
        if ((await http.SendAsync(missing)).Headers.GetValues("Access-Control-Allow-Origin").Single() != origin)
            throw new Exception("The bucket has no CORS rule for the gallery.");
        string[] pages = [$"{files}/{id}", $"{gateway}/dev/v1/nodes", $"{gateway}/v1/ledger/info", gallery.GetEndpoint("http").Url + "/photos", storage.GetEndpoint("dashboard").Url];
        File.WriteAllLines("answers.txt", await Task.WhenAll(pages.Select(page => http.GetStringAsync(page))));
        await app.StopAsync();
        """;

    private readonly UserFolder _user = new(output);
    private readonly ServerPorts _ports = ServerPorts.Find();

    private string Gateway => $"http://127.0.0.1:{_ports.Gateway}";

    public void Dispose() => _user.Dispose();

    [Fact]
    [Suite(Suite.Packages)]
    public async Task Packages_built_from_a_fresh_clone_run_the_documented_examples()
    {
        await _user.CloneAsync();
        await _user.PackAsync(_user["clone"]);
        Directory.Delete(_user["clone"], recursive: true);

        string[] packages = Directory.GetFiles(_user["feed"], "*.nupkg");
        Assert.All(packages, AssertComplete);
        Assert.Equal(7, packages.Count(static file => Path.GetFileName(file).Split('.') is not [_, "Tool", [> '9', ..], ..]));
        PrecompiledCode.AssertInPackages(_user["feed"], $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant());
        await Task.WhenAll(BuildProjectsAsync(), UseToolAsync());
        Assert.DoesNotContain("Walrus.Client", File.ReadLines(_user["Hello/inputs.txt"]));
        Assert.DoesNotContain("Walrus.Hosting", File.ReadLines(_user["sample/Gallery.Tests/inputs.txt"]));
        Assert.DoesNotContain(
            File.ReadLines(_user["sample/Gallery.Tests/inputs.txt"]), input => input is "Orleans.Analyzers" or "Orleans.CodeGenerator");

        string[] printed = await Task.WhenAll(
            _user.RunProjectAsync("Hello"), _user.RunProjectAsync("sample/Gallery.Tests"), _user.RunProjectAsync("Host"));

        Assert.EndsWith(": hello, walrus", printed[0], StringComparison.Ordinal);
        Assert.Contains("Total: 6, Errors: 0, Failed: 0, Skipped: 0", printed[1], StringComparison.Ordinal);
        string[] answers = await File.ReadAllLinesAsync(_user["answers.txt"]);
        Assert.Equal("a file of the service", answers[0]);
        Assert.Equal(
            1,
            (int)Assert.Single(JsonNode.Parse(answers[1])!["nodes"]!.AsArray(), node => (string?)node!["state"] == "stopped")!["index"]!);
        Assert.Equal(2, (int)JsonNode.Parse(answers[2])!["epoch"]!);
        // The gallery can list its bucket only if the AppHost has created it.
        Assert.Empty(JsonNode.Parse(answers[3])!["cards"]!.AsArray());
    }

    private static void AssertComplete(string file)
    {
        using ZipArchive package = ZipFile.OpenRead(file);
        string[] names = [.. package.Entries.Select(entry => entry.FullName)];
        bool hasCode = names.Any(name => name.EndsWith(".dll", StringComparison.Ordinal));
        string[] expected = ["icon.png", "LICENSE", ".md", hasCode ? ".pdb" : "DotnetToolSettings.xml"];
        Assert.All(expected, end => Assert.Contains(names, name => name.EndsWith(end, StringComparison.Ordinal)));
        using StreamReader readme = new(package.Entries.First(entry => entry.Name.EndsWith(".md", StringComparison.Ordinal)).Open());
        Assert.DoesNotMatch(@"\]\((?!https://|#)", readme.ReadToEnd());
        Assert.Equal(names.Contains("tools/server/Walrus.Server.dll"), names.Contains("tools/server/Dockerfile"));
        bool hasProgram = names.Any(name => name.EndsWith(".runtimeconfig.json", StringComparison.Ordinal));
        Assert.InRange(new FileInfo(file).Length, 0, hasProgram ? 88 << 20 : 8 << 20);
    }

    private async Task UseToolAsync()
    {
        await _user.RunAsync("dotnet", "tool", "install", "Walrus.Tool", "--prerelease", "--tool-path", "tools", "--source", _user["feed"]);
        long installed = new DirectoryInfo(_user["tools"]).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        output.WriteLine($"The installed tool takes {installed / 1e6:F0} MB.");
        // The SDK keeps two copies of the package beside its files, and those are about half of this.
        Assert.InRange(installed, 0, 270_000_000);
        string walrus = _user["tools/walrus"];
        Process up = _user.Start(
            walrus,
            ["up", "--json", "--", .. ServerProcessHandle.Arguments(_ports, "data", "--dashboard-port", $"{FreePorts.Take()}")]);
        Task<string> errors = up.StandardError.ReadToEndAsync();
        if (await up.StandardOutput.ReadLineAsync() is null)
            Assert.Fail(await errors);

        await File.WriteAllTextAsync(_user["note.txt"], "a note");
        await _user.RunAsync(walrus, "store", "note.txt", "--url", Gateway);
        string id = await _user.RunAsync(walrus, "blob-id", "note.txt", "--url", Gateway);
        Assert.Equal("a note", await _user.RunAsync(walrus, "read", id, "--url", Gateway));
        using HttpClient http = new();
        await File.WriteAllTextAsync(_user["genesis.json"], await http.GetStringAsync($"{Gateway}/v1/ledger/genesis"));
        Assert.Equal("a note", await _user.RunAsync(walrus, "read", id, "--url", Gateway, "--genesis", "genesis.json"));
    }

    private async Task BuildProjectsAsync()
    {
        string hello = UserFolder.Example("use/dotnet.md", 0, ("http://127.0.0.1:31415", Gateway));
        Assert.InRange(hello.AsSpan().Count('\n'), 1, 10);
        string host = UserFolder.Example(
            "use/aspire.md", 0, ("(args)", "(new DistributedApplicationOptions { DisableDashboard = true })"),
            ("builder.Build().Run();", UserFolder.Example("use/aspire.md", 2) + AppHostDriver));
        _user.WriteProject("Hello", "Microsoft.NET.Sdk", "Walrus", hello);
        _user.CopySample(UserFolder.Example("use/testing.md", 0), UserFolder.Example("use/testing.md", 1));
        _user.WriteProject("Api", "Microsoft.NET.Sdk.Web", "Walrus.Aspire.Client", UserFolder.Example("use/aspire.md", 1));
        _user.WriteProject("Host", $"Aspire.AppHost.Sdk/{UserFolder.VersionOf("Aspire.Hosting")}", "Walrus.Aspire.Hosting", host,
            """<ProjectReference Include="../Api/Api.csproj;../sample/Gallery/Gallery.csproj" />""");
        IEnumerable<string> projects = new[] { "Hello", "Api", "Host", "sample/Gallery", "sample/Gallery.AppHost", "sample/Gallery.Tests" }
            .Select(name => $"""<Project Path="{name}/{Path.GetFileName(name)}.csproj" />""");
        await File.WriteAllTextAsync(_user["all.slnx"], $"<Solution>{string.Concat(projects)}</Solution>");
        await _user.RunAsync("dotnet", "build", "all.slnx", "--verbosity", "quiet", "-m:1", "-clp:ErrorsOnly");
    }
}
