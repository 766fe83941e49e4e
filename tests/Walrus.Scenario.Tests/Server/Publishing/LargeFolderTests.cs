using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Client.Ledger;

namespace Walrus.Scenario.Tests.Server.Publishing;

/// <summary>Tests publishing 100,000 small files and one 3 GB file, with the command and a default server as real processes.</summary>
[Suite(Suite.Publishing)]
public sealed class LargeFolderTests(ITestOutputHelper output) : IDisposable
{
    private const int SmallFiles = 100_000, LargeMegabytes = 3000;

    private readonly TemporaryFolder _folder = new();

    private string Source => Path.Combine(_folder.Path, "source");

    private string State => Path.Combine(_folder.Path, "state");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Publishing_resumes_after_a_kill_pays_once_and_reads_back_with_three_nodes_down()
    {
        string data = Path.Combine(_folder.Path, "data"), copy = Path.Combine(_folder.Path, "copy");
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(ServerPorts.Find(), data);
        string wallet = Path.Combine(data, "keys", "development.account.key"), url = server.Gateway.BaseAddress!.AbsoluteUri;
        string[] publish = ["publish", Source, "--state", State, "--wallet", wallet, "--url", url];
        WriteFiles();

        using (Process killed = Start(publish))
        {
            await Until(
                "20 packs are stored", () => File.Exists(State) && File.ReadLines(State).Count() > 20, limit: TimeSpan.FromMinutes(5));
            killed.Kill();
        }

        JsonElement first = await RunAsync(publish);
        JsonElement estimate = await RunAsync(["publish", Source, "--dry-run", "--state", $"{State}.none", "--url", url]);
        long price = estimate.GetProperty("cost").GetInt64();
        using WalrusAccount account = WalrusAccount.FromFile(wallet);
        LedgerClient ledger = new(server.Gateway);
        Assert.Equal(first.GetProperty("blobs").GetInt32(), await new OwnedObjects(ledger, account.Address).GetBlobsAsync().CountAsync());
        Assert.Equal(first.GetProperty("blobs").GetInt32(), await CountRegistrationsAsync(ledger));

        await File.WriteAllTextAsync(Path.Combine(Source, "7", "7.json"), "{}");
        JsonElement second = await RunAsync(publish);
        Assert.InRange(second.GetProperty("cost").GetInt64(), 1, price / 100);
        output.WriteLine($"Timing: the first version costs {price} FROST, and the second {second.GetProperty("cost")}");

        for (int node = 0; node < 3; node++)
            (await server.Gateway.PostAsync(new Uri($"/dev/v1/nodes/{node}/stop", UriKind.Relative), null))
            .EnsureSuccessStatusCode().Dispose();
        await RunAsync(["download", second.GetProperty("collectionId").GetString()!, copy, "--url", url]);
        Assert.Equal(HashesOf(Source), HashesOf(copy));
    }

    private static Process Start(string[] arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. arguments, "--json"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

    private static async Task<int> CountRegistrationsAsync(LedgerClient ledger)
    {
        int count = 0;
        for (LedgerEventPage page = new([], 0, 1); page.Next < page.End; count += page.Events.Length)
            page = await ledger.GetEventsAsync(page.Next, 1000, ["BlobRegistered"]);
        return count;
    }

    private static (string, string)[] HashesOf(string folder) =>
    [
        .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(path =>
        {
            using FileStream file = File.OpenRead(path);
            return (Path.GetRelativePath(folder, path), Convert.ToHexString(SHA256.HashData(file)));
        }),
    ];

    /// <summary>Runs the command, and asserts that it uses at most 500 MB of memory.</summary>
    private async Task<JsonElement> RunAsync(string[] arguments)
    {
        long began = Stopwatch.GetTimestamp(), peak = 0;
        using Process command = Start(arguments);
        Task<string> printed = command.StandardOutput.ReadToEndAsync(), errors = command.StandardError.ReadToEndAsync();
        await Until($"{arguments[0]} has ended", HasEnded, limit: TimeSpan.FromMinutes(20));

        Assert.True(command.ExitCode == 0, await errors);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Timing: {arguments[0]}: {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s, {peak / 1_000_000} MB"));
        Assert.InRange(peak, 1, 500_000_000);
        return JsonElement.Parse(await printed);

        bool HasEnded()
        {
            try
            {
                command.Refresh();
                peak = Math.Max(peak, command.PeakWorkingSet64);
                return command.HasExited;
            }
            catch (InvalidOperationException) when (command.HasExited)
            {
                return true;
            }
        }
    }

    private void WriteFiles()
    {
        byte[] bytes = new byte[1_000_000];
        for (int i = 0; i < SmallFiles; i++)
        {
            Span<byte> content = bytes.AsSpan(0, 200 + i % 1800);
            RandomNumberGenerator.Fill(content);
            File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(Path.Combine(Source, $"{i % 100}")).FullName, $"{i}.json"), content);
        }

        using FileStream large = File.Create(Path.Combine(Source, "model.bin"));
        for (int i = 0; i < LargeMegabytes; i++)
        {
            RandomNumberGenerator.Fill(bytes);
            large.Write(bytes);
        }
    }
}
