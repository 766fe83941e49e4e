using System.Diagnostics;
using System.Text.Json;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Sdk;

/// <summary>
/// Runs the official npm packages with Node.js. <c>ledger.mjs</c> replaces their Sui node with this network's ledger API.
/// </summary>
internal static class OfficialSdk
{
    private static readonly string[] Packages = ["@mysten/walrus@1.2.13", "@mysten/walrus-wasm@0.3.0"];
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly Lazy<Task<string>> Installed = new(InstallAsync);

    /// <summary>Runs a step of <c>sdk.mjs</c> and returns its result.</summary>
    public static async Task<JsonElement> RunAsync(string step, Uri gateway, params string[] arguments)
    {
        ProcessStartInfo start = new("node")
        {
            ArgumentList = { Path.Combine(AppContext.BaseDirectory, "Server", "Sdk", "sdk.mjs"), step, gateway.ToString().TrimEnd('/') },
            Environment = { ["SDK_PACKAGES"] = await Installed.Value },
        };
        foreach (string argument in arguments)
            start.ArgumentList.Add(argument);
        return JsonElement.Parse(await RunAsync(start));
    }

    /// <summary>Installs the packages if necessary, and returns their folder, which is kept between runs.</summary>
    private static async Task<string> InstallAsync()
    {
        string folder = Path.Combine(Repository.Root, "artifacts", "sdk");
        string modules = Path.Combine(folder, "node_modules");
        if (!File.Exists(Path.Combine(modules, "@mysten", "walrus-wasm", "package.json")))
            await RunAsync(new ProcessStartInfo(
                "npm",
                ["install", "--prefix", folder, "--no-save", "--no-package-lock", "--no-audit", "--no-fund", "--silent", .. Packages]));
        return modules;
    }

    private static async Task<string> RunAsync(ProcessStartInfo start)
    {
        using CancellationTokenSource limit = new(Limit);
        return await ServerProcess.RunAsync(start, limit.Token);
    }
}
