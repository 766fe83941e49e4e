using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.Server.Publishing;

/// <summary>Tests a patch of a game build and the versions of a private dataset, with the command and a server as real processes.</summary>
[Suite(Suite.Publishing)]
public sealed class BuildsAndDatasetsTests(ITestOutputHelper output) : IDisposable
{
    private const int BuildBytes = 300_000_000, PatchLimit = 15_000_000, Samples = 5000;

    private readonly TemporaryFolder _folder = new();
    private string _url = "";

    private string Data => _folder.Of("data");

    private string Source => Directory.CreateDirectory(_folder.Of("confidential-folder")).FullName;

    private string Copy => _folder.Of("copy");

    private string Wallet => Path.Combine(Data, "keys", "development.account.key");

    private string[] Publish => ["publish", Source, "--state", _folder.Of("state"), "--wallet", Wallet];

    public void Dispose() => _folder.Dispose();

    // The content and the key are fixed, because the cost of a patch varies by some megabytes with where the cuts fall.
    [Theory, InlineData(false), InlineData(true)]
    public async Task Six_changed_assets_in_300_MB_cost_at_most_15_MB_and_a_killed_update_leaves_the_old_file(bool isPrivate)
    {
        await using ServerProcessHandle server = await StartServerAsync();
        string[] key = isPrivate ? KeyOption(1) : [];
        string built = Path.Combine(Source, "game.pak"), installed = Path.Combine(Copy, "game.pak");
        byte[] build = new byte[BuildBytes];
        new Random(1).NextBytes(build);
        await File.WriteAllBytesAsync(built, build);
        await RunAsync(["download", IdOf(await RunAsync([.. Publish, .. key])), Copy, .. key]);

        WritePatched(built, build);
        JsonElement patch = await RunAsync([.. Publish, "--allow-leftovers", .. key]);
        string[] update = ["download", IdOf(patch), Copy, "--update", .. key];
        using (Process killed = Start(update))
        {
            await Until("the update writes", () => Directory.EnumerateFiles(Copy, ".walrus-part-*").Any(), limit: TimeSpan.FromMinutes(2));
            killed.Kill();
            await killed.WaitForExitAsync();
        }

        Assert.Contains(HashOf(installed), (string[])[Convert.ToHexString(SHA256.HashData(build)), HashOf(built)]);
        await RunAsync(update);
        Assert.Equal([installed], Directory.GetFiles(Copy));
        Assert.Equal(HashOf(built), HashOf(installed));

        await File.WriteAllBytesAsync(installed, build);
        long sent = patch.GetProperty("uploadedBytes").GetInt64();
        long fetched = (await RunAsync(update)).GetProperty("downloadedBytes").GetInt64();
        output.WriteLine($"Timing: the patch sends {sent} bytes, and an update fetches {fetched}");
        Assert.All([sent, fetched], static bytes => Assert.InRange(bytes, 6_000_000, PatchLimit));
        Assert.Equal(HashOf(built), HashOf(installed));
    }

    [Fact]
    public async Task A_private_dataset_of_5000_files_has_versions_and_shows_no_name_or_content()
    {
        await using ServerProcessHandle server = await StartServerAsync();
        string[] key = KeyOption(1);
        for (int i = 0; i < Samples; i++)
            WriteSample(i, version: 1);
        JsonElement first = await RunAsync([.. Publish, .. key]);
        for (int i = 0; i < Samples; i += 100)
            WriteSample(i, version: 2);

        Assert.Contains("private", await FailAsync(Publish), StringComparison.Ordinal);
        JsonElement second = await RunAsync([.. Publish, .. key]);
        await RunAsync(["collection", "verify", IdOf(second), Source, .. key]);
        Assert.Contains("another key", await FailAsync(["download", IdOf(first), Copy, .. KeyOption(2)]), StringComparison.Ordinal);
        await RunAsync(["download", IdOf(first), Copy, "--include", "class-0/**", .. key]);

        Assert.Equal(500, Directory.GetFiles(Copy, "*", SearchOption.AllDirectories).Length);
        for (int i = 0; i < Samples; i += 10)
            Assert.Equal(SampleOf(i, version: 1), await File.ReadAllTextAsync(Path.Combine(Copy, PathOf(i))));

        // A public collection shows that the search would find plain bytes.
        using WalrusClient stranger = new(server.Gateway.BaseAddress!);
        byte[] canary = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("public-canary ", 10_000)));
        await stranger.Collections.PublishAsync([CollectionFile.FromBytes("a", canary)]);
        BlobId id = BlobId.Parse(IdOf(first));
        await Assert.ThrowsAsync<WalrusException>(() => stranger.Collections.OpenAsync(id));
        Assert.Equal(0, await server.TerminateAsync());
        string digest = first.GetProperty("contentDigest").GetString()!;
        byte[] sampleHash = SHA256.HashData(Encoding.ASCII.GetBytes(SampleOf(1, version: 1)));
        byte[][] secrets = [[.. "confidential"u8], Encoding.ASCII.GetBytes(digest), Convert.FromHexString(digest), sampleHash];
        Assert.Equal(["public-canary"u8.ToArray()], FindInData([.. secrets, [.. "public-canary"u8]]));
        Assert.DoesNotContain(server.Output.Concat(server.Errors), static line => line.Contains("confidential", StringComparison.Ordinal));
    }

    private static string IdOf(JsonElement published) => published.GetProperty("collectionId").GetString()!;

    private static string PathOf(int sample) => $"class-{sample % 10}/confidential-name-{sample}.txt";

    private static string SampleOf(int sample, int version) =>
        string.Concat(Enumerable.Repeat($"confidential content {sample} of version {version}\n", 100));

    private static string HashOf(string path)
    {
        using FileStream file = File.OpenRead(path);
        return Convert.ToHexString(SHA256.HashData(file));
    }

    /// <summary>Writes the build with six assets of 1 MB replaced by others of 0.9 to 1.15 MB.</summary>
    private static void WritePatched(string path, byte[] build)
    {
        const int Stride = BuildBytes / 6, AssetStart = Stride / 2, AssetBytes = 1_000_000;
        using FileStream file = File.Create(path);
        for (int i = 0; i < 6; i++)
        {
            byte[] asset = new byte[900_001 + i * 50_000];
            new Random(100 + i).NextBytes(asset);
            ReadOnlySpan<byte> part = build.AsSpan(i * Stride, Stride);
            file.Write(part[..AssetStart]);
            file.Write(asset);
            file.Write(part[(AssetStart + AssetBytes)..]);
        }
    }

    /// <summary>Returns the patterns that occur in any file of the server, which has the nodes, the ledger and the gateway.</summary>
    private byte[][] FindInData(byte[][] patterns) =>
    [
        .. Directory.EnumerateFiles(Data, "*", SearchOption.AllDirectories).Where(static path => new FileInfo(path).Length > 0)
            .Select(File.ReadAllBytes).SelectMany(bytes => patterns.Where(pattern => bytes.AsSpan().IndexOf(pattern) >= 0)).Distinct(),
    ];

    private void WriteSample(int sample, int version)
    {
        string path = Path.Combine(Source, PathOf(sample));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, SampleOf(sample, version));
    }

    private string[] KeyOption(int number) =>
        ["--encryption-key-file", _folder.Write($"{number}.key", Encoding.ASCII.GetBytes($"{number:x64}"))];

    private async Task<ServerProcessHandle> StartServerAsync()
    {
        ServerProcessHandle server = await ServerProcessHandle.StartAsync(ServerPorts.Find(), Data);
        _url = server.Gateway.BaseAddress!.AbsoluteUri;
        return server;
    }

    private Process Start(string[] arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. arguments, "--url", _url, "--json"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

    private async Task<JsonElement> RunAsync(string[] arguments) => JsonElement.Parse((await RunAsync(arguments, exitCode: 0)).Out);

    private async Task<string> FailAsync(string[] arguments) => (await RunAsync(arguments, exitCode: 1)).Error;

    private async Task<(string Out, string Error)> RunAsync(string[] arguments, int exitCode)
    {
        using Process command = Start(arguments);
        Task<string> printed = command.StandardOutput.ReadToEndAsync(), errors = command.StandardError.ReadToEndAsync();
        await command.WaitForExitAsync();
        Assert.True(command.ExitCode == exitCode, await errors);
        return (await printed, await errors);
    }
}
