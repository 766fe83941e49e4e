using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Walrus.Client.Ledger;
using Walrus.Client.S3;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests the pages of a server with S3 and five disks.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class StorageServerTests(Browser browser) : IDisposable
{
    private const string Buckets = "[aria-labelledby=buckets]", Story = ".story";

    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _port = FreePorts.Take(2);
    private readonly List<string> _findings = [];

    private Uri Dashboard => new($"http://127.0.0.1:{_port}/");

    private string[] Disks => [.. Enumerable.Range(1, 5).Select(number => _root.Of($"disk{number}"))];

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_production_server_opens_on_its_disks_space_buckets_and_backup()
    {
        await using ServerProcessHandle server = await StartAsync(isNew: true, "--dev", "false");
        await using Window window = await browser.OpenAsync(Dashboard);
        await window.GoAsync("/");
        IPage page = window.Page;
        await Expect(page.Locator(".tiles .id")).ToHaveTextAsync(Disks);
        await Expect(page.Locator(Buckets)).ToContainTextAsync("There are no buckets yet.");
        await Expect(page.Locator(".space")).ToContainTextAsync(new Regex(@"Room in compact buckets\s*\d.*Room in full buckets\s*\d"));
        await Expect(page.Locator(".backup li").First).ToHaveTextAsync("No backup is recorded.");
        await Expect(page.Locator("main")).Not.ToContainTextAsync(new Regex("Stake and votes|WAL|FROST"));

        await CreateBucketAsync("photos");
        await Expect(page.Locator($"{Buckets} li")).ToContainTextAsync(new Regex(@"photos\s*1(\.0+)? MiB 1 object"));
        _findings.AddRange(await window.InspectAsync("storage"));

        await page.GetByRole(AriaRole.Link, new() { Name = "See epoch 1" }).ClickAsync();
        await Expect(page.Locator(".ring .big")).ToHaveTextAsync("1");
        await AssertStrangersSeeNoNamesAsync();
        Assert.Empty(_findings.Concat(window.Complaints));
    }

    [Fact, Suite(Suite.Dashboard)]
    public async Task The_pages_tell_of_a_dead_disk_and_of_its_expelled_node()
    {
        await using (ServerProcessHandle first = await StartAsync(isNew: true))
        {
            await new WalrusTestClient(first.Gateway).StoreAsync(new byte[1000], epochs: 20);
            Assert.Equal(0, await first.TerminateAsync());
        }

        Directory.Delete(Disks[4], recursive: true);
        await using ServerProcessHandle server = await StartAsync(isNew: false);
        LedgerInfo info = await new LedgerClient(server.Gateway).GetInfoAsync();
        using StringContent threeEpochs = new("""{"epochs":3}""");
        (await server.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), threeEpochs)).EnsureSuccessStatusCode();

        await using Window window = await browser.OpenAsync(Dashboard);
        await VisitAsync(window, "dead-disk", "/", ".tiles li.alarm", new(@"disk-5\s*missing"));
        await VisitAsync(window, "expulsion", "/epochs/3", Story, new("node-4 was expelled.*What to do.*disk-5", RegexOptions.Singleline));
        await VisitAsync(window, "after-expulsion", "/epochs", Story, new("node-4 left the committee"));
        await VisitAsync(window, "expelled-nodes", "/nodes", "tr:has-text('node-4')", new("expelled"));
        string node = $"/nodes/{info.Members.Single(static member => member.Name == "node-4").Node}";
        await VisitAsync(window, "expelled-node", node, ".attention", new("was expelled.*What to do", RegexOptions.Singleline));
        Assert.Empty(_findings.Concat(window.Complaints));
    }

    private Task<ServerProcessHandle> StartAsync(bool isNew, params string[] options)
    {
        // A production server mistakes an empty folder on its data disk for an unmounted disk. A "slivers" subfolder marks the folder as
        // intended.
        if (isNew)
            Array.ForEach(Disks, static disk => Directory.CreateDirectory(Path.Combine(disk, "slivers")));
        string[] layout = ["--nodes", "5", "--shards", "50", "--disks", string.Join(',', Disks)];
        return ServerProcessHandle.StartAsync(
            _ports, _root.Of("data"), [.. layout, "--dashboard-port", $"{_port}", "--s3-port", $"{_port + 1}", .. options]);
    }

    private async Task CreateBucketAsync(string name)
    {
        Dictionary<string, string> root = (await File.ReadAllLinesAsync(Path.Combine(_root.Of("data"), "s3.env")))
            .Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
        using SocketsHttpHandler connections = new();
        S3Client s3 = new(
            connections, new Uri(root["AWS_ENDPOINT_URL"]), root["AWS_ACCESS_KEY_ID"], root["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
        await s3.CreateBucketAsync(name, false, CancellationToken.None);
        await s3.CallAsync(new(HttpMethod.Put, name, "a") { Body = new byte[1 << 20] }, CancellationToken.None);
    }

    /// <summary>
    /// Asserts that bucket names and paths are hidden from remote visitors. To appear remote, the browser connects by a host name instead
    /// of the loopback address.
    /// </summary>
    private async Task AssertStrangersSeeNoNamesAsync()
    {
        await using Window window = await browser.OpenAsync(new Uri($"http://walrus.localhost:{_port}/"));
        await window.GoAsync("/");
        await Expect(window.Page.Locator(Buckets)).ToContainTextAsync("Sign in with an S3 key");
        await Expect(window.Page.Locator(".tiles li")).ToHaveCountAsync(5);
        await Expect(window.Page.Locator("main")).Not.ToContainTextAsync(new Regex($"photos|{Regex.Escape(_root.Path)}"));
    }

    private async Task VisitAsync(Window window, string name, string path, string part, Regex text)
    {
        await window.GoAsync(path);
        await Expect(window.Page.Locator(part)).ToContainTextAsync(text);
        _findings.AddRange(await window.InspectAsync(name));
        await window.Page.SetViewportSizeAsync(390, 900);
        _findings.AddRange((await window.FindBrokenWordsAsync()).Select(word => $"{name}: {word}"));
    }
}
