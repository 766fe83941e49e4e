using System.Diagnostics;
using System.Globalization;
using System.Net;
using Walrus.Benchmarks.Network;
using Walrus.Benchmarks.S3;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Benchmarks.Aged;

/// <summary>Measures a real server on an aged network. The steps, which README.md describes, modify the data folder.</summary>
internal sealed class AgedBenchmark(AgedNetwork network, ServerUnderTest server, ThinS3Client s3)
{
    private const int Requests = 100, PageViews = 9, MaxAttempts = 20;

    private static readonly string[] Pages = ["", "nodes", "epochs", "challenges", "blobs", "collections", "ledger", "economy", "buckets"];

    private static readonly Dictionary<string, Func<AgedBenchmark, Task>> Steps = new()
    {
        ["epoch"] = static run => run.ChangeEpochAsync(),
        ["starts"] = static run => run.RestartAsync(),
        ["rest"] = static run => run.RestAsync(),
        ["requests"] = static run => run.SendRequestsAsync(),
        ["pages"] = static run => run.OpenPagesAsync(),
        ["renewals"] = static run => run.AwaitRenewalsAsync(),
    };

    private readonly LedgerClient _ledger = new(server.Gateway);

    public static async Task<int> RunAsync(string[] args)
    {
        if (Parse(args) is not ({ } network, { } steps))
        {
            await Console.Error.WriteLineAsync($"Usage: aged FOLDER BLOBS FIRST-PORT build|{string.Join(',', Steps.Keys)} [SERVER]");
            return 2;
        }

        await network.BuildAsync();
        if (steps is not ["build"])
            await MeasureAsync(network, steps);
        return 0;
    }

    private static (AgedNetwork Network, string[] Steps)? Parse(string[] args)
    {
        if (args is not [var folder, var blobs, var port, var list, .. { Length: <= 1 } other])
            return null;
        string[] steps = list.Split(',');
        if (steps is not ["build"] && !steps.All(Steps.ContainsKey))
            return null;
        string program = other.FirstOrDefault() ?? Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");
        return (new AgedNetwork(folder, Number(blobs), Number(port), program), steps);

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    private static async Task MeasureAsync(AgedNetwork network, string[] steps)
    {
        await using ServerUnderTest server = await network.StartAsync();
        using ThinS3Client s3 = network.CreateS3Client();
        AgedBenchmark run = new(network, server, s3);
        try
        {
            run.Print("open", $"{server.StartTime.TotalSeconds:F1} s");
            foreach (string step in steps)
                await Steps[step](run);
            await server.StopAsync();
        }
        finally
        {
            await File.AppendAllTextAsync(network.Folder + ".log", server.Log);
        }
    }

    /// <summary>Sends a request. Like a real client, it retries after a 503 response, and it prints each retry.</summary>
    private static async Task SendAsync(Func<Task<HttpResponseMessage>> send)
    {
        using PeriodicTimer pause = new(TimeSpan.FromSeconds(1));
        for (int attempt = 1; ; attempt++)
        {
            using HttpResponseMessage response = await send();
            if (response.IsSuccessStatusCode)
                return;
            Uri? url = response.RequestMessage?.RequestUri;
            if (response.StatusCode != HttpStatusCode.ServiceUnavailable || attempt == MaxAttempts)
                throw new InvalidOperationException($"{url}: {await response.Content.ReadAsStringAsync()}");
            Console.WriteLine($"{url} got 503.");
            await pause.WaitForNextTickAsync();
        }
    }

    private void Print(string subject, string result) =>
        Console.WriteLine($"| {subject} | {result} | peak {server.Memory.TakePeak() / 1_000_000} MB |");

    private Task StoreAsync() => SendAsync(() =>
        server.Gateway.PutAsync(new Uri("/v1/blobs?epochs=50", UriKind.Relative), new ByteArrayContent(Guid.NewGuid().ToByteArray())));

    private Task ReadAsync()
    {
        int number = Random.Shared.Next(network.Blobs);
        return s3.ReadAsync($"/{AgedNetwork.Bucket}/{AgedBlob.KeyOf(number)}", AgedBlob.ContentOf(number));
    }

    private BlobId DrawBlob() => new AgedBlob(Random.Shared.Next(network.Blobs)).Id;

    private async Task RestartAsync()
    {
        TimeSpan stop = await S3UnderTest.TimeAsync(server.StopAsync);
        Print("stop", $"{stop.TotalSeconds:F1} s");
        foreach (string end in new[] { "a clean stop", "kill -9" })
        {
            await server.RelaunchAsync();
            TimeSpan first = server.StartTime + await S3UnderTest.TimeAsync(StoreAsync);
            Print($"start to first store, after {end}", $"{first.TotalSeconds:F1} s");
        }
    }

    private async Task RestAsync()
    {
        using PeriodicTimer minute = new(TimeSpan.FromMinutes(1));
        ServerCost cost = await server.MeasureAsync(() => minute.WaitForNextTickAsync().AsTask());
        Print("a minute at rest", $"{cost.Cpu.TotalSeconds:F1} s of CPU, then {server.Memory.Read() / 1_000_000} MB");
    }

    private async Task SendRequestsAsync()
    {
        await RepeatAsync("store", StoreAsync);
        await RepeatAsync("read", ReadAsync);
        await RepeatAsync("proof", () => _ledger.GetProofAsync(DrawBlob(), new Epoch(1)));
    }

    private async Task RepeatAsync(string subject, Func<Task> request)
    {
        await SendAllAsync();
        TimeSpan before = server.CpuTime;
        await SendAllAsync();
        Print(subject, $"{(server.CpuTime - before).TotalMilliseconds / Requests:F1} ms of CPU");

        async Task SendAllAsync()
        {
            for (int i = 0; i < Requests; i++)
                await request();
        }
    }

    private async Task OpenPagesAsync()
    {
        string account = (await s3.GetStatusAsync()).Account;
        string[] pages = [.. Pages, $"buckets/{AgedNetwork.Bucket}", $"blobs/{DrawBlob()}", $"ledger/accounts/{account}"];
        foreach (string page in pages)
        {
            Uri url = new(server.Dashboard, page);
            List<TimeSpan> times = [];
            for (int i = 0; i < PageViews; i++)
                times.Add(await S3UnderTest.TimeAsync(() => SendAsync(() => server.Gateway.GetAsync(url))));
            Print($"page /{page}", $"{S3Benchmark.MedianMs(times):F1} ms, at first {times[0].TotalMilliseconds:F0} ms");
        }
    }

    private async Task ChangeEpochAsync()
    {
        await StoreAsync();
        Epoch before = (await _ledger.GetInfoAsync()).Epoch;
        Task change = SendAsync(async () => (await _ledger.GetInfoAsync()).Epoch == before
            ? await server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { epochs = 1 })
            : new HttpResponseMessage(HttpStatusCode.OK));
        string result = await ServeUntilAsync(() => change.IsCompleted, TimeSpan.FromMilliseconds(250));
        await change;
        Print($"change to epoch {before.Plus(1)}", result);
    }

    private async Task AwaitRenewalsAsync()
    {
        if ((await _ledger.GetInfoAsync()).Epoch <= AgedNetwork.Expiry)
            throw new InvalidOperationException($"Nothing is due before epoch {AgedNetwork.Expiry.Plus(1)}.");
        string result = await ServeUntilAsync(() => !AgedCatalog.HasBlobEndingIn(network.Folder, AgedNetwork.End), TimeSpan.FromSeconds(1));
        Print("renew all", result);
    }

    /// <summary>
    /// Stores and reads blobs until the condition holds and for a short time afterward, because nodes process a block with a delay.
    /// </summary>
    private async Task<string> ServeUntilAsync(Func<bool> isDone, TimeSpan pause)
    {
        long started = Stopwatch.GetTimestamp();
        TimeSpan cpuBefore = server.CpuTime;
        using PeriodicTimer timer = new(pause);
        List<TimeSpan> stores = [];
        for (int left = 12; left > 0 && await timer.WaitForNextTickAsync(); left -= isDone() ? 1 : 0)
        {
            stores.Add(await S3UnderTest.TimeAsync(StoreAsync));
            await ReadAsync();
        }

        return $"{Stopwatch.GetElapsedTime(started).TotalSeconds:F0} s, {(server.CpuTime - cpuBefore).TotalSeconds:F0} s of CPU; "
            + $"the median store took {S3Benchmark.MedianMs(stores):F0} ms, the slowest {stores.Max().TotalMilliseconds:F0} ms";
    }
}
