using Microsoft.Playwright;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.Browser.Publishing;

/// <summary>Publishes the output of real build tools with the CLI, and reads it from the URLs that the CLI prints.</summary>
[Suite(Suite.Publishing), Needs(Tool.Chromium, Tool.Nginx)]
[Collection(nameof(BrowserCollection))]
public sealed class ProductionSiteTests(Browser browser, ProxiedServer server) : IClassFixture<ProxiedServer>
{
    private const string Sources = "tests/Walrus.System.Tests/Browser/Publishing";

    [Theory, InlineData("next"), InlineData("astro"), InlineData("sveltekit")]
    [Needs(Tool.Frameworks)]
    public async Task A_static_build_runs_unchanged(string app)
    {
        string build = await ServerProcess.RunAsync("node", Repository.Find($"{Sources}/apps/build.mjs"), app);
        Uri url = (await server.PublishAsync(build.Trim(), site: app)).Url;
        await using Window window = await browser.OpenAsync(url);
        IPage page = window.Page;
        await page.GotoAsync("/");
        await ExpectAsync("Home", count: "0");

        // The counter keeps its value only if the link is handled by the client-side router, without a full page load.
        await page.ClickAsync("button");
        await page.ClickAsync("a");
        await ExpectAsync("Walrus odo", count: "1");
        foreach (string path in (string[])["/herd/odo", "/herd/odo/"])
        {
            Assert.Equal(200, (await page.GotoAsync(path))!.Status);
            await ExpectAsync("Walrus odo", count: "0");
            Assert.Equal(url.Authority, new Uri(page.Url).Authority);
        }

        Assert.Empty(window.Complaints);
        Assert.Equal(404, (await page.GotoAsync("/no/such/page"))!.Status);
        await ExpectAsync("Missing", count: "0");

        // Waiting for the count also waits for the page's scripts, because the button is empty until they run.
        async Task ExpectAsync(string heading, string count)
        {
            await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync(heading);
            await Assertions.Expect(page.Locator("h1")).ToHaveCSSAsync("color", "rgb(0, 0, 128)");
            await Assertions.Expect(page.Locator("button")).ToHaveTextAsync(count);
        }
    }

    [Fact, Needs(Tool.Datasets)]
    public async Task The_documented_recipes_read_partitioned_Parquet_and_a_sparse_array_correctly()
    {
        using TemporaryFolder folder = new();
        string dataset = Path.Combine(folder.Path, "dataset");
        string python = Repository.Find("artifacts/zarr-duckdb/bin/python");
        string script = Repository.Find($"{Sources}/datasets.py");
        await ServerProcess.RunAsync(python, script, dataset);
        (Uri url, Uri gatewayUrl) = await server.PublishAsync(dataset, site: "dataset");

        string recipe = string.Concat(ProxiedServer.CodeOf("docs/use/publishing.md", "python"))
            + Repository.Read("samples/Datasets/read_parquet.py");
        string output = await ServerProcess.RunAsync(python, script, dataset, gatewayUrl.AbsoluteUri, url.AbsoluteUri, recipe);
        Assert.Contains("equal to the disk", output, StringComparison.Ordinal);
    }
}

/// <summary>A server with <c>--dev false</c> that requires tokens, behind nginx with the configuration from the manual.</summary>
public sealed class ProxiedServer : IAsyncLifetime
{
    private const string Secret = "the-secret-that-signs-the-upload-tokens";

    private readonly TemporaryFolder _folder = new();
    private ServerProcessHandle? _server;
    private NginxServer? _nginx;

    private string Data => Path.Combine(_folder.Path, "data");

    /// <summary>Returns the code blocks on a page of the manual.</summary>
    public static IEnumerable<string> CodeOf(string page, string language) =>
        Repository.Read(page).Split($"```{language}\n").Skip(1).Select(static rest => rest.Split("```")[0]);

    public async ValueTask InitializeAsync()
    {
        _server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), Data, "--dev", "false", "--trusted-proxies", "127.0.0.1", "--jwt-decode-secret", Secret);
        IEnumerable<string> directives = CodeOf("docs/run/server.md", "nginx").First().Split('\n')
            .Where(static line => line.Contains(';', StringComparison.Ordinal) && !line.Contains("proxy_pass ", StringComparison.Ordinal));
        // nginx's workers cannot write to the test's folder.
        string location = string.Join('\n', directives.Append("proxy_max_temp_file_size 0;"));
        _nginx = await NginxServer.StartAsync(_server.Gateway.BaseAddress!, location);
    }

    /// <summary>Publishes a folder, and asserts that there are no warnings and that both URLs go through the proxy.</summary>
    public async Task<(Uri Url, Uri GatewayUrl)> PublishAsync(string folder, string site)
    {
        CommandRun run = await CommandRun.OfAsync(
            "publish", folder, "--site", site, "--url", _nginx!.Url.AbsoluteUri, "--token", await WriteTokensAsync(),
            "--wallet", Path.Combine(Data, "keys", "treasury.account.key"), "--state", Path.Combine(_folder.Path, $"{site}.state"));
        Assert.True(run.ExitCode == 0 && !run.Error.Contains("Warning", StringComparison.Ordinal), run.Error);
        return (Printed("url"), Printed("gateway url"));

        Uri Printed(string field)
        {
            Uri url = new(run.Out.Split('\n').Single(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..].Trim());
            Assert.Equal(_nginx.Url.Port, url.Port);
            return url;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_nginx is not null)
            await _nginx.DisposeAsync();
        if (_server is not null)
            await _server.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Writes as many tokens as the manual asks for a collection of up to 16 MiB, and returns their file.</summary>
    private async Task<string> WriteTokensAsync()
    {
        string secret = Path.Combine(_folder.Path, "secret");
        string tokens = Path.Combine(_folder.Path, "tokens");
        await File.WriteAllTextAsync(secret, Secret);
        CommandRun run = await CommandRun.OfAsync("token", "--secret", secret, "--count", "3");
        Assert.True(run.ExitCode == 0, run.Error);
        await File.WriteAllTextAsync(tokens, run.Out);
        return tokens;
    }
}
