using System.Diagnostics;
using System.Text;
using Microsoft.Playwright;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests published pages, each at its own origin.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class SiteTests(Browser browser, Network network)
{
    private const string Threads = """
        const memory = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
        const worker = new Worker(new URL('./worker.js', import.meta.url), { type: 'module' });
        worker.onmessage = async () => {
          const { title } = await import('./route.js');
          document.body.textContent = `${title} ${location.pathname} ${new Int32Array(memory.buffer)[0]}`;
        };
        worker.postMessage(memory);
        """;

    private const string Worker = """
        import url from './add.wasm?url&no-inline';
        onmessage = async ({ data: memory }) => {
          (await WebAssembly.instantiateStreaming(fetch(url), { env: { memory } })).instance.exports.run();
          postMessage('done');
        };
        """;

    // Imports a shared memory, and exports run(), which atomically adds 42 to its first word.
    private const string Module = "0061736d01000000010401600000021001" + "03656e76066d656d6f727902030101" + "030201000707010372756e0000"
        + "0a0d010b004100412afe1e02001a0b";

    [Fact]
    public async Task A_page_cannot_access_another_site_the_dashboard_or_the_controls()
    {
        using WalrusClient walrus = new(network.Gateway);
        Uri victim = await PublishAsync(walrus, "victim"), intruder = await PublishAsync(walrus, "intruder");
        await using Window window = await browser.OpenAsync(victim, forgivesNetwork: true);
        await window.Page.GotoAsync("/");
        await window.Page.EvaluateAsync("localStorage.secret = 'a'; document.cookie = 'secret=a'");

        await window.Page.GotoAsync(intruder.AbsoluteUri);
        Assert.Equal("0 ", await window.Page.EvaluateAsync<string>("`${localStorage.length} ${document.cookie}`"));
        Assert.Equal("SecurityError", await window.Page.EvaluateAsync<string>(
            """
            src => new Promise(resolve => document.body.append(Object.assign(document.createElement('iframe'), {
              src, onload() { try { resolve(this.contentWindow.localStorage.secret); } catch (refusal) { resolve(refusal.name); } } })))
            """,
            victim.AbsoluteUri));
        const string Read = "url => fetch(url).then(answer => answer.text(), refusal => refusal.name)";
        foreach (string url in (string[])[network.Dashboard.AbsoluteUri, $"{network.Gateway.BaseAddress}dev/v1/s3"])
            Assert.Equal("TypeError", await window.Page.EvaluateAsync<string>(Read, url));
        Assert.Contains("FILE_NOT_FOUND", await window.Page.EvaluateAsync<string>(Read, "/dev/v1/s3"), StringComparison.Ordinal);

        // The page's cookies are limited to its own host name, and the dashboard rejects requests for that name.
        await window.Page.EvaluateAsync("for (const domain of ['localhost', '127.0.0.1']) document.cookie = `planted=1; domain=${domain}`");
        Assert.Empty(await window.Page.Context.CookiesAsync([network.Dashboard.AbsoluteUri, $"http://localhost:{network.Dashboard.Port}"]));
        Assert.Equal(421, (await window.Page.GotoAsync($"http://{intruder.Host}:{network.Dashboard.Port}/walrus/"))!.Status);
    }

    [Fact]
    public async Task A_page_can_read_range_error_and_redirected_responses_from_another_site()
    {
        using WalrusClient walrus = new(network.Gateway);
        Uri data = (await walrus.Collections.PublishAsync([CollectionFile.FromBytes("d/index.html", [1, 2, 3])])).Url;
        await using Window window = await browser.OpenAsync(await PublishAsync(walrus, "reader"), forgivesNetwork: true);
        await window.Page.GotoAsync("/");
        const string Read = """
            url => fetch(url, { headers: { range: 'bytes=-1' } })
              .then(({ status, headers }) => `${status} ${headers.get('content-range')} ${headers.has('etag')}`)
            """;
        Assert.Equal("206 bytes 2-2/3 true", await window.Page.EvaluateAsync<string>(Read, $"{data}d"));
        Assert.Equal("404 null false", await window.Page.EvaluateAsync<string>(Read, $"{data}missing"));
    }

    [Fact]
    public async Task The_sample_site_shows_its_network_and_links_to_a_listing()
    {
        using WalrusClient walrus = new(network.Gateway);
        var published = await walrus.Collections.PublishAsync(Path.Combine(Repository.Root, "samples", "Welcome"));
        await using Window window = await browser.OpenAsync(published.Url, forgivesNetwork: true);
        await window.Page.GotoAsync("/");
        await Assertions.Expect(window.Page.Locator("#summary")).ToContainTextAsync("nodes are up");

        await window.Page.ClickAsync("#files");
        await Assertions.Expect(window.Page.Locator("td a")).ToHaveTextAsync(["icon.svg", "welcome.css", "welcome.js"]);
        await window.Page.GotoAsync($"{window.Page.Url}missing");
        await Assertions.Expect(window.Page.Locator("h1")).ToHaveTextAsync("Not Found");
    }

    [Fact, Suite(Suite.Publishing)]
    [Needs(Tool.Vite)]
    public async Task Vite_builds_run_unchanged_even_with_routes_and_WebAssembly_threads()
    {
        using TemporaryFolder folder = new();
        using WalrusClient walrus = new(network.Gateway);
        string project = Path.Combine(folder.Path, "app");
        await RunToolAsync(folder.Path, "create-vite/index.js", "app", "--template", "vanilla");
        await using Window window = await browser.OpenAsync(await BuildAndPublishAsync());
        await window.Page.GotoAsync("/");
        await window.Page.ClickAsync("#counter");
        await Assertions.Expect(window.Page.Locator("#counter")).ToContainTextAsync("1");
        Assert.Empty(window.Complaints);

        await File.WriteAllTextAsync(Path.Combine(project, "src", "main.js"), Threads);
        await File.WriteAllTextAsync(Path.Combine(project, "src", "worker.js"), Worker);
        await File.WriteAllTextAsync(Path.Combine(project, "src", "route.js"), "export const title = 'Level';");
        await File.WriteAllBytesAsync(Path.Combine(project, "src", "add.wasm"), Convert.FromHexString(Module));
        await File.WriteAllTextAsync(
            Path.Combine(project, "public", "_headers"),
            "/*\n  Cross-Origin-Opener-Policy: same-origin\n  Cross-Origin-Embedder-Policy: require-corp\n");
        await window.Page.GotoAsync($"{await BuildAndPublishAsync()}levels/3");
        await Assertions.Expect(window.Page.Locator("body")).ToHaveTextAsync("Level /levels/3 42");
        Assert.Empty(window.Complaints);

        async Task<Uri> BuildAndPublishAsync()
        {
            await RunToolAsync(project, "vite/bin/vite.js", "build");
            return (await walrus.Collections.PublishAsync(Path.Combine(project, "dist"))).Url;
        }
    }

    private static async Task<Uri> PublishAsync(WalrusClient walrus, string text) =>
        (await walrus.Collections.PublishAsync([CollectionFile.FromBytes("index.html", Encoding.UTF8.GetBytes($"<body>{text}"))])).Url;

    private static async Task RunToolAsync(string folder, string script, params string[] arguments)
    {
        string tool = Repository.Find($"artifacts/vite/node_modules/{script}");
        await ServerProcess.RunAsync(new ProcessStartInfo("node", [tool, .. arguments]) { WorkingDirectory = folder });
    }
}
