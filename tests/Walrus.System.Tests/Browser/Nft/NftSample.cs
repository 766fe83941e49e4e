using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Walrus.System.Tests.Browser.Nft;

/// <summary>Starts the sample with its single command, using packages from this build.</summary>
public sealed class NftSample : IAsyncLifetime
{
    private const string Banner = "Open the collection: ", Version = "0.0.0-sample";

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<string> _output = [];
    private readonly Dictionary<string, string> _environment = new() { ["MSBUILDDISABLENODEREUSE"] = "1", ["NuGetAudit"] = "false" };
    private Process? _appHost;

    public Uri Page { get; private set; } = null!;

    internal NftNetwork Network { get; private set; } = null!;

    private string Output => string.Join('\n', _output);

    public async ValueTask InitializeAsync()
    {
        string feed = Path.Combine(_folder.Path, "feed");
        await RunAsync("nuget", "locals", "global-packages", "--list");
        string machineCache = _output.Last(static line => line.Contains(": ", StringComparison.Ordinal)).Split(": ", 2)[1];
        foreach (string package in new[] { "Sdk", "Aspire.Hosting" })
            await RunAsync("pack", $"src/Walrus.{package}", "--output", feed, $"-p:PackageVersion={Version}");
        await File.WriteAllTextAsync(Path.Combine(feed, "version"), Version);

        // Use a separate package cache, so that the packages do not outlive the test.
        (_environment["NUGET_PACKAGES"], _environment["NUGET_FALLBACK_PACKAGES"]) = (Path.Combine(_folder.Path, "cache"), machineCache);
        _environment["WalrusFeed"] = feed;
        foreach (string url in new[] { "ASPNETCORE_URLS", "ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL", "ASPIRE_RESOURCE_SERVICE_ENDPOINT_URL" })
            _environment[url] = $"http://127.0.0.1:{FreePorts.Take()}";
        foreach (string flag in new[] { "ALLOW_UNSECURED_TRANSPORT", "VERSION_CHECK_DISABLED", "DASHBOARD_TELEMETRY_OPTOUT" })
            _environment[$"ASPIRE_{flag}"] = "true";
        Process appHost = _appHost = Start("run", "--project", "samples/Nft/Nft.AppHost", "--no-launch-profile");
        await Until(
            "the sample has started", () => appHost.HasExited || Output.Contains(Banner, StringComparison.Ordinal), () => Output,
            TimeSpan.FromMinutes(3));
        Assert.False(appHost.HasExited, Output);

        Page = new Uri(_output.First(static line => line.StartsWith(Banner, StringComparison.Ordinal))[Banner.Length..]);
        using HttpClient http = new();
        Network = new NftNetwork((await http.GetFromJsonAsync<JsonNode>(new Uri(Page, "settings.json")))!);
    }

    public async ValueTask DisposeAsync()
    {
        Network?.Dispose();
        if (_appHost is { } appHost)
        {
            // Aspire's orchestrator stops the resources once the app host has been killed.
            appHost.Kill(entireProcessTree: true);
            await appHost.WaitForExitAsync();
            appHost.Dispose();
        }

        _folder.Dispose();
    }

    private async Task RunAsync(params string[] arguments)
    {
        using Process process = Start(arguments);
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, Output);
    }

    private Process Start(params string[] arguments)
    {
        ProcessStartInfo start =
            new("dotnet", arguments) { WorkingDirectory = Repository.Root, RedirectStandardOutput = true, RedirectStandardError = true };
        foreach ((string name, string value) in _environment)
            start.Environment[name] = value;
        Process process = Process.Start(start)!;
        process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }
}
