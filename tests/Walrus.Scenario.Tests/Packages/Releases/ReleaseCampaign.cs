using System.Diagnostics;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using Walrus.Scenario.Tests.Packages.Installing;

namespace Walrus.Scenario.Tests.Packages.Releases;

/// <summary>Tests the release files as a user would use them after a download. Wine and qemu emulate Windows and ARM64.</summary>
[Suite(Suite.Release)]
[Collection("One at a time")]
[Needs(Tool.Emulators, Tool.Helm, Tool.Shell, Tool.TypeScript)]
public sealed class ReleaseCampaign(ReleaseFolder release, ITestOutputHelper output) : IClassFixture<ReleaseFolder>, IDisposable
{
    private const string Wine = "/usr/lib/wine/wine64", WineServer = "/usr/lib/wine/wineserver64";

    // Disable W^X, which maps code into memory twice. Neither Wine nor qemu can run such code.
    private const string SingleMapping = "DOTNET_EnableWriteXorExecute=0";

    // The name is not ASCII, to check that paths and messages are not corrupted by a Windows code page.
    private const string Data = "données 海象";

    private readonly UserFolder _user = new(output);
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _dashboard = FreePorts.Take();

    private string Gateway => $"http://127.0.0.1:{_ports.Gateway}";

    public void Dispose() => _user.Dispose();

    [Fact]
    public async Task Every_release_file_has_a_valid_checksum_and_the_same_version()
    {
        string checkedFiles = await _user.RunAsync("env", "-C", release.Path, "sha256sum", "--check", "--strict", "SHA256SUMS");
        string[] files = [.. Directory.GetFiles(release.Path).Select(file => Path.GetFileName(file)).Except(["SHA256SUMS", "version"])];
        Assert.Equal(files.Select(file => $"{file}: OK").Order(), checkedFiles.Split('\n').Order());
        Assert.All(files, file => Assert.Matches($@"[.-]{ReleaseFolder.Version}(\.nupkg|\.tgz|-\w+-\w+\.(zip|tar\.gz))$", file));

        string chart = await _user.RunAsync("tar", "-xzOf", release[$"walrus-{ReleaseFolder.Version}.tgz"], "walrus/Chart.yaml");
        Assert.Contains($"\nversion: {ReleaseFolder.Version}\nappVersion: {ReleaseFolder.Version}\n", chart, StringComparison.Ordinal);
        await _user.RunAsync("dotnet", "tool", "install", "Walrus.Tool", "--tool-path", "tools", "--source", release.Path);
        Assert.StartsWith($"{ReleaseFolder.Version}+", await _user.RunAsync(_user["tools/walrus"], "--version"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("linux-x64", "walrus", "librocksdb.so", "libcoreclr.so")]
    [InlineData("linux-arm64", "walrus", "librocksdb.so", "libcoreclr.so")]
    [InlineData("osx-arm64", "walrus", "librocksdb.dylib", "libcoreclr.dylib")]
    [InlineData("win-x64", "walrus.exe", "rocksdb.dll", "coreclr.dll")]
    public async Task An_archive_is_precompiled_and_includes_the_runtime_and_license_notices(string platform, params string[] files)
    {
        string folder = await release.UnpackAsync(platform, _user);
        Assert.All([.. files, "LICENSE"], file => Assert.True(File.Exists(Path.Combine(folder, file)), file));
        Assert.All(["walrus.dll", "Walrus.Core.dll", "Walrus.Hosting.dll", "Orleans.Runtime.dll"], file =>
        {
            using PEReader assembly = new(File.OpenRead(Path.Combine(folder, file)));
            Assert.NotEqual(0, assembly.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size);
        });
        string notices = await File.ReadAllTextAsync(Path.Combine(folder, "THIRD-PARTY-NOTICES.txt"));
        string[] packages = [$"Microsoft.NETCore.App.Runtime.{platform}", "Microsoft.Orleans.Core", "RocksDB", "libsodium", "YamlDotNet"];
        Assert.All(packages, package => Assert.Contains($"\n{package} ", notices, StringComparison.Ordinal));
    }

    [Fact]
    public void The_packages_are_precompiled_for_the_platforms_of_the_archives_and_fit_on_nuget_org()
    {
        Assert.All(["linux-x64", "linux-arm64", "osx-arm64", "win-x64"], name => PrecompiledCode.AssertInPackages(release.Path, name));
        Assert.All(Directory.GetFiles(release.Path, "*.nupkg"), file => Assert.InRange(new FileInfo(file).Length, 0, 250_000_000));
    }

    [Fact]
    public async Task The_archive_starts_with_its_bundled_runtime()
    {
        string archive = await release.UnpackAsync("linux-x64", _user);
        string plain = Path.Combine(Repository.Root, "src", "Walrus.Cli", "bin", "Release");
        string runtime = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", ".."));
        List<double> ratios = [];
        for (int round = 0; round < 5; round++)
        {
            double plainSeconds = await TimeUpAsync(plain, dotnet: runtime), archiveSeconds = await TimeUpAsync(archive, dotnet: archive);
            output.WriteLine($"ready in {archiveSeconds:F2} s from the archive, and in {plainSeconds:F2} s from the plain build");
            ratios.Add(archiveSeconds / plainSeconds);
        }

        Timing.Report("the archive's start, relative to the plain build's", ratios.Order().ElementAt(ratios.Count / 2), target: 0.7);
    }

    [Fact]
    public async Task The_Windows_archive_works_under_Wine()
    {
        string folder = await release.UnpackAsync("win-x64", _user);
        string[] prefix = [$"WINEPREFIX={_user["wine"]}", "WINEDEBUG=-all", "LC_ALL=C.UTF-8", SingleMapping];
        string[] wine = [.. prefix, "WINEDLLOVERRIDES=mshtml=;winedbg.exe=d", Wine];

        // Start Wine's services separately. They outlive the program that starts them, and would keep its output stream open.
        Directory.CreateDirectory(_user["wine"]);
        string boot = $"exec >wine.log 2>&1; {WineServer} -p; {Wine} wineboot -i";
        await _user.RunAsync("env", [.. prefix, "WINEDLLOVERRIDES=mscoree=;mshtml=", "sh", "-c", boot]);
        try
        {
            await StoreKillAndReadAsync(folder, wine, ".exe");
            await AssertServerEndsWithCommandAsync([.. wine, $"{folder}/walrus.exe"]);

            string[] withoutRuntime = [.. prefix, "WINEDLLOVERRIDES=vcruntime140=d", Wine];
            Process server = _user.Start("env", [.. withoutRuntime, $"{folder}/Walrus.Server.exe", "--help"]);
            Assert.Contains("Visual C++ Redistributable", await server.StandardError.ReadToEndAsync(), StringComparison.Ordinal);
            await PassVectorsAsync("win-x64", folder, wine, "*.Files.*", "*.Hashing.*");
        }
        finally
        {
            await _user.RunAsync("env", [.. prefix, WineServer, "-k"]);
        }
    }

    [Fact]
    public async Task The_ARM64_archive_works_under_qemu()
    {
        string folder = await release.UnpackAsync("linux-arm64", _user);
        // .NET ignores precompiled code on a processor without ARM's LSE instructions, such as the Cortex-A72.
        string[] qemu = [SingleMapping, "qemu-aarch64", "-cpu", "cortex-a76", "-L", Path.Combine(Repository.Root, "artifacts", "arm64")];
        await PassVectorsAsync("linux-arm64", folder, qemu);
        await StoreKillAndReadAsync(folder, qemu, "");
    }

    /// <summary>Runs the protocol's test vectors against the archive's precompiled code.</summary>
    private async Task PassVectorsAsync(string platform, string folder, string[] machine, params string[] moreClasses)
    {
        string project = Path.Combine(Repository.Root, "tests", "Walrus.Core.Tests");
        await _user.RunAsync(
            "dotnet", "publish", project, "-c", "Release", "-r", platform, "--sc", "-o", "vectors", "--artifacts-path", "built");
        File.Copy(Path.Combine(folder, "Walrus.Core.dll"), _user["vectors/Walrus.Core.dll"], overwrite: true);
        string tests = _user[platform == "win-x64" ? "vectors/Walrus.Core.Tests.exe" : "vectors/Walrus.Core.Tests"];
        string[] filter = ["--filter-class", "*VectorTests", .. moreClasses, "--filter-not-trait", "Category=Campaign", "Platform=Linux"];
        string vectors = $"WALRUS_VECTORS={Path.Combine(Repository.Root, "tests", "vectors")}";

        // The archive's programs run without profile-guided compilation. With it, these tests often overflow a stack under Wine.
        string[] command = ["env", vectors, "DOTNET_TieredPGO=0", .. machine, tests, .. filter, "--progress", "off"];
        output.WriteLine(await _user.RunAsync("timeout", ["30m", .. command]));
    }

    private async Task StoreKillAndReadAsync(string folder, string[] machine, string extension)
    {
        string[] server = [.. machine, $"{folder}/Walrus.Server{extension}", .. ServerOptions(Data, "--nodes", "4", "--shards", "10")];
        string[] walrus = [.. machine, $"{folder}/walrus{extension}"];
        byte[] content = new byte[300_000];
        new Random(1).NextBytes(content);
        await File.WriteAllBytesAsync(_user["stored"], content);

        Process first = _user.Start("env", server);
        Assert.Contains(Data, await ReadUntilAsync(first, "ready"), StringComparison.Ordinal);
        await _user.RunAsync("env", [.. walrus, "store", "stored", "--url", Gateway]);
        first.Kill();
        await first.WaitForExitAsync();

        Process second = _user.Start("env", server);
        await ReadUntilAsync(second, "ready");

        // Compute the blob id natively, which checks that the emulated platform computed the same id.
        string plain = Path.Combine(Repository.Root, "src", "Walrus.Cli", "bin", "Release", "walrus.dll");
        string id = await _user.RunAsync("dotnet", plain, "blob-id", "stored", "--n-shards", "10");
        await _user.RunAsync("env", [.. walrus, "read", id, "--out", "read", "--url", Gateway]);
        Assert.Equal(content, await File.ReadAllBytesAsync(_user["read"]));
        second.Kill();
        await second.WaitForExitAsync();
    }

    private async Task AssertServerEndsWithCommandAsync(string[] walrus)
    {
        Process up = _user.Start("env", [.. walrus, "up", "--", .. ServerOptions(Data)]);
        Assert.Contains(Data, await ReadUntilAsync(up, "ready"), StringComparison.Ordinal);
        Assert.Contains($"$env:WALRUS_URL = '{Gateway}'", await ReadUntilAsync(up, "  walrus store FILE"), StringComparison.Ordinal);
        up.Kill();

        // The server shares this stream, so the stream ends only after both processes have exited.
        await up.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1));
        using HttpClient http = new();
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"{Gateway}/health"));
    }

    /// <summary>Measures the startup of a default network with an empty environment, and checks which runtime it loaded.</summary>
    private async Task<double> TimeUpAsync(string folder, string dotnet)
    {
        string[] command = ["-i", $"DOTNET_ROOT={dotnet}", $"{folder}/walrus", "up", "--", .. ServerOptions(Path.GetRandomFileName())];
        long started = Stopwatch.GetTimestamp();
        Process up = _user.Start("env", command);
        await ReadUntilAsync(up, "ready");
        double seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;

        string server = Directory.GetDirectories($"/proc/{up.Id}/task").Select(task => File.ReadAllText($"{task}/children")).Max()!.Trim();
        string coreclr = File.ReadLines($"/proc/{server}/maps").First(line => line.EndsWith("libcoreclr.so", StringComparison.Ordinal));
        Assert.Contains(dotnet, coreclr, StringComparison.Ordinal);
        up.Signal(PosixSignal.SIGTERM);
        await up.WaitForExitAsync();
        return seconds;
    }

    private string[] ServerOptions(string data, params string[] more) =>
        [.. ServerProcessHandle.Arguments(_ports, data, ["--dashboard-port", $"{_dashboard}", .. more])];

    private static async Task<string> ReadUntilAsync(Process process, string last)
    {
        List<string> lines = [];
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            lines.Add(line);
            if (line == last)
                return string.Join('\n', lines);
        }

        throw new InvalidOperationException($"It ended before '{last}':\n{string.Join('\n', lines)}\n{process.StandardError.ReadToEnd()}");
    }
}
