using System.Diagnostics;
using System.Net;

namespace Walrus.Scenario.Tests.Packages.Installing;

/// <summary>Runs an application from the packages under each supported version of Aspire, as its developer and its tests would.</summary>
[Collection("One at a time")]
[Needs(Tool.Shell, Tool.TypeScript, Tool.Aspire17)]
public sealed class AppHostPackageTests(ITestOutputHelper output) : IDisposable
{
    private const string Aspire17 = "17.0.0";

    private const string Service = """
        using Amazon.S3;

        var builder = WebApplication.CreateBuilder(args);
        var photos = builder.AddWalrusS3Client("photos");
        var app = builder.Build();
        app.MapPut("/{key}", async (string key, IAmazonS3 s3) =>
        {
            await s3.PutObjectAsync(new() { BucketName = photos.Name, Key = key, ContentBody = "mine", DisablePayloadSigning = true });
            return s3.GetPreSignedURL(new() { BucketName = photos.Name, Key = key, Expires = DateTime.UtcNow.AddDays(1) });
        });
        app.MapGet("/{key}", async (string key, IAmazonS3 s3) =>
            Results.Stream((await s3.GetObjectAsync(photos.Name, key)).ResponseStream));
        app.Run();
        """;

    // The service gets a proxy that refuses connections, and a profile that was made for Amazon.
    private const string AppHost = """
        #pragma warning disable ASPIREPERSISTENCE001
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });
        var storage = builder.AddWalrus("storage", port: GATEWAY).WithNodes(4, shards: 10);
        _ = builder.Configuration["persistent"] is null ? storage.WithDataFolder("data") : storage.WithPersistentLifetime();
        var photos = storage.AddBucket("photos").WithInitFiles("../samples");
        var api = ADD_SERVICE.WithHttpEndpoint().WithReference(photos).WaitFor(photos).WithHttpHealthCheck("/first.txt")
            .WithEnvironment("HTTP_PROXY", "http://127.0.0.1:PROXY_PORT").WithEnvironment("AWS_CONFIG_FILE", "PROFILE");
        var app = builder.Build();
        if (builder.Configuration["developer"] is null)
        {
            app.Run();
            return;
        }

        await app.StartAsync();
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api");
        Console.WriteLine($"Ready {api.GetEndpoint("http").Url}");
        Console.ReadLine();
        if (builder.Configuration["persistent"] is null or "last")
        {
            await app.ResourceCommands.ExecuteCommandAsync("storage", KnownResourceCommands.StopCommand);
            await app.ResourceNotifications.WaitForResourceAsync("storage", KnownResourceStates.TerminalStates);
        }

        await app.StopAsync();
        """;

    private const string Tests = """
        using System.Reflection;
        using Aspire.Hosting.Testing;

        var builder = await DistributedApplicationTestingBuilder.CreateAsync(Assembly.Load("Host").EntryPoint!.DeclaringType!, args);
        await using var app = await builder.BuildAsync();
        await app.StartAsync();
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api");
        using HttpClient api = new() { BaseAddress = app.GetEndpoint("api", "http") };
        Console.WriteLine($"Before: {await api.GetStringAsync("/first.txt")}.");
        (await api.PutAsync("/of-the-test", null)).EnsureSuccessStatusCode();
        """;

    private const string InMemory = """
        using Microsoft.AspNetCore.Mvc.Testing;
        using Walrus.Testing;

        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        await network.S3.AddFilesAsync("photos", "samples");
        Environment.SetEnvironmentVariable("ASPNETCORE_TEST_CONTENTROOT_API", Path.GetFullPath("Api"));
        await using var factory = new WebApplicationFactory<ApiMarker>()
            .WithWebHostBuilder(web => web.UseWalrusS3(network, "photos"));
        using HttpClient api = factory.CreateClient(), browser = new(network.S3.CreateHandler());
        string link = await (await api.PutAsync("/a", null)).Content.ReadAsStringAsync();
        Console.WriteLine($"{await api.GetStringAsync("/first.txt")}, {await browser.GetStringAsync(link)}.");
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly UserFolder _user = new(output);
    private readonly HttpClient _http = new();
    private readonly string _secrets = $"walrus-test-{Guid.NewGuid():N}";

    public void Dispose()
    {
        _http.Dispose();
        _user.Dispose();
        string secrets = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".microsoft/usersecrets", _secrets);
        if (Directory.Exists(secrets))
            Directory.Delete(secrets, recursive: true);
    }

    [Fact]
    [Suite(Suite.Packages)]
    public async Task Links_work_and_last_and_the_tests_of_the_AppHost_run_beside_it()
    {
        await _user.CloneAsync();
        await _user.PackAsync(_user["clone"]);
        Directory.Delete(_user["clone"], recursive: true);
        await BuildServiceAsync();
        Assert.Contains("first, mine.", await _user.RunProjectAsync("Memory"), StringComparison.Ordinal);

        foreach (string version in new[] { UserFolder.VersionOf("Aspire.Hosting"), Aspire17 })
        {
            await BuildHostAsync(version);
            await UseHostAsync();
        }
    }

    /// <summary>Runs the application twice with a data folder, and twice with a persistent process.</summary>
    private async Task UseHostAsync()
    {
        foreach (string[] mode in new string[][] { [], ["--persistent", "true"] })
        {
            string link = "";
            await RunAsDeveloperAsync(mode, async api =>
            {
                link = await (await _http.PutAsync($"{api}/first.txt", content: null)).Content.ReadAsStringAsync();
                Assert.Equal("mine", await ReadAsync(link));
                Assert.Contains("Before: first.", await _user.RunProjectAsync("Tests", mode).WaitAsync(Limit), StringComparison.Ordinal);
                Assert.NotEqual(HttpStatusCode.OK, (await _http.GetAsync($"{api}/of-the-test")).StatusCode);
            });
            // A test leaves the developer's folder alone, even while it is free.
            if (mode is [])
                Assert.Contains("Before: first.", await _user.RunProjectAsync("Tests", mode).WaitAsync(Limit), StringComparison.Ordinal);
            await RunAsDeveloperAsync(
                mode is [] ? mode : ["--persistent", "last"], async _ => Assert.Equal("mine", await ReadAsync(link)));
        }
    }

    private async Task<string> ReadAsync(string link)
    {
        using HttpResponseMessage response = await _http.GetAsync(link);
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? text : throw new InvalidOperationException($"{link}: {text}");
    }

    private async Task RunAsDeveloperAsync(string[] options, Func<string, Task> use)
    {
        const string Ready = "Ready ";
        string[] arguments = ["--developer", "true", "--environment", "Development", .. options];
        Process host = _user.Start("dotnet", [UserFolder.ProgramOf("Host"), .. arguments]);
        Task<string> errors = host.StandardError.ReadToEndAsync();
        string? line;
        do
        {
            line = await host.StandardOutput.ReadLineAsync().WaitAsync(Limit) ?? throw new InvalidOperationException(await errors);
            output.WriteLine(line);
        }
        while (!line.StartsWith(Ready, StringComparison.Ordinal));

        // A persistent process may inherit the output, and keep it open after the AppHost has exited.
        _ = host.StandardOutput.ReadToEndAsync();
        await use(line[Ready.Length..]);
        host.StandardInput.Close();
        await Until("the AppHost has exited", () => host.HasExited);
    }

    private async Task BuildServiceAsync()
    {
        _user.WriteProject("Api", "Microsoft.NET.Sdk.Web", "Walrus.Aspire.S3", $"{Service}\npublic class ApiMarker;");
        string version = UserFolder.VersionOf("Microsoft.AspNetCore.TestHost");
        _user.WriteProject("Memory", "Microsoft.NET.Sdk", "Walrus.Testing.S3", InMemory, $"""
            <PackageReference Include="Microsoft.AspNetCore.Mvc.Testing" Version="{version}" />
            <ProjectReference Include="../Api/Api.csproj" />
            """);
        await File.WriteAllTextAsync(_user["profile"], "[default]\nuse_dualstack_endpoint = true\nuse_fips_endpoint = true\n");
        _user.SetVariable("AWS_CONFIG_FILE", _user["profile"]);
        Directory.CreateDirectory(_user["samples"]);
        await File.WriteAllTextAsync(_user["samples/first.txt"], "first");
        await BuildAsync("Memory");
    }

    private async Task BuildHostAsync(string version)
    {
        foreach (string earlier in new[] { _user["Host"], _user["Tests"] }.Where(Directory.Exists))
            Directory.Delete(earlier, recursive: true);
        WriteHost(version);
        _user.WriteProject("Tests", "Microsoft.NET.Sdk", "Walrus.Aspire.Hosting", Tests, $"""
            <PackageReference Include="Aspire.Hosting.Testing" Version="{version}" /><ProjectReference Include="../Host/Host.csproj" />
            """);
        await BuildAsync("Tests");
    }

    private Task<string> BuildAsync(string name) =>
        _user.RunAsync("dotnet", "build", name, "--verbosity", "quiet", "-m:1", "-clp:ErrorsOnly");

    /// <summary>In Aspire 17, an AppHost uses the ordinary SDK, names its services by path, and needs the Aspire CLI.</summary>
    private void WriteHost(string version)
    {
        bool isNewStyle = version == Aspire17;
        string service = isNewStyle ? """AddDotnetProject("api", "../Api/Api.csproj")""" : """AddProject<Projects.Api>("api")""";
        string code = AppHost.Replace("GATEWAY", $"{FreePorts.Take()}", StringComparison.Ordinal)
            .Replace("ADD_SERVICE", $"builder.{service}", StringComparison.Ordinal)
            .Replace("PROXY_PORT", $"{FreePorts.Take()}", StringComparison.Ordinal)
            .Replace("PROFILE", _user["profile"], StringComparison.Ordinal);
        string items = isNewStyle
            ? $"""<PackageReference Include="Aspire.Hosting.AppHost;Aspire.Hosting.Dotnet" Version="{version}" />"""
            : """<ProjectReference Include="../Api/Api.csproj" />""";
        string sdk = isNewStyle ? "Microsoft.NET.Sdk" : $"Aspire.AppHost.Sdk/{version}";
        _user.WriteProject("Host", sdk, "Walrus.Aspire.Hosting", code, items);
        string secrets = $"<Project><PropertyGroup><UserSecretsId>{_secrets}</UserSecretsId></PropertyGroup></Project>";
        File.WriteAllText(_user["Host/Directory.Build.props"], secrets);
        string cli = Path.Combine(Repository.Root, "artifacts", "aspire-17");
        if (isNewStyle)
            _user.SetVariable("PATH", $"{cli}:{Environment.GetEnvironmentVariable("PATH")}");
    }
}
