using System.Diagnostics;
using System.Net;
using Microsoft.Playwright;
using Walrus.Support.Servers;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests signing in to the dashboard with a token and through an OpenID provider. Each test has its own server.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class SignInTests(Browser browser) : IDisposable
{
    private const string Secret = "a secret of 25 characters";

    private readonly TemporaryFolder _data = new(), _files = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _port = FreePorts.Take();

    public void Dispose()
    {
        _data.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task A_link_signs_in_over_TLS_and_signing_out_applies_to_every_tab()
    {
        TestAuthority authority = new();
        await using ServerProcessHandle server = await StartAsync(
            ["--dashboard-sign-in", "true", .. authority.Issue().Install(_files.Path)]);
        string link = server.Output.Single(static line => line.StartsWith("sign-in ", StringComparison.Ordinal)).Split(' ')[^1];
        Uri dashboard = new($"https://localhost:{_port}/");
        await AssertClosedAsync(authority.CreateClient(), dashboard);
        await using Window window = await browser.OpenAsync(dashboard);
        IPage page = window.Page;

        await page.GotoAsync("nodes");
        await page.GetByLabel("Token").FillAsync("wrong");
        await Button(page, "Sign in").ClickAsync();
        await Expect(page.GetByRole(AriaRole.Alert)).ToHaveTextAsync("This token is not valid.");
        Assert.Empty(await window.FindBarriersAsync());
        await page.GotoAsync(link.Replace("#", "?to=//elsewhere.invalid#", StringComparison.Ordinal));
        await page.WaitForSelectorAsync(Window.Live);
        Assert.Equal($"{dashboard}", page.Url);
        IEnumerable<string> cookies = (await page.Context.CookiesAsync()).Select(static cookie => cookie.Name);
        Assert.Contains(cookies, static name => name.StartsWith("__Host-walrus-session", StringComparison.Ordinal));
        await UseBucketsAsync(window);
        Assert.Empty(window.Complaints);

        IPage other = await page.Context.NewPageAsync();
        await other.GotoAsync($"https://localhost:{_ports.Gateway}/status");
        Assert.Equal("refused", await ConnectAsync(other, dashboard));
        await other.GotoAsync("epochs");
        Assert.Equal("open", await ConnectAsync(other, dashboard));
        await Button(other.Locator(".top:has(.live)"), "Sign out").ClickAsync();
        await Expect(other.GetByLabel("Token")).ToBeVisibleAsync();
        await Expect(page.GetByLabel("Token")).ToBeVisibleAsync();
        Assert.Equal("refused", await ConnectAsync(other, dashboard));
    }

    [Fact]
    public async Task The_root_key_opens_the_dashboard_and_the_buckets_and_one_button_signs_out_of_both()
    {
        await using ServerProcessHandle server = await StartAsync("--dashboard-sign-in", "true");
        Dictionary<string, string> key = File.ReadLines(Path.Combine(_data.Path, "s3.env"))
            .Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
        await using Window window = await browser.OpenAsync(new Uri($"http://127.0.0.1:{_port}/"));
        IPage page = window.Page;

        await page.GotoAsync("buckets");
        await SignInAsync("wrong");
        await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Only the server's root key signs in here");
        await SignInAsync(key["AWS_SECRET_ACCESS_KEY"]);
        await Expect(page.GetByLabel("New bucket")).ToBeVisibleAsync();
        string session = await page.EvaluateAsync<string>("localStorage.getItem('walrus-s3-session')");
        await Button(page, "Sign out").ClickAsync();
        await Expect(page.GetByLabel("Token")).ToBeVisibleAsync();

        // The login link opens no bucket, even with the token of the ended S3 session.
        await page.GotoAsync(server.Output.Single(static line => line.StartsWith("sign-in ", StringComparison.Ordinal)).Split(' ')[^1]);
        await page.WaitForSelectorAsync(Window.Live);
        await page.EvaluateAsync("token => localStorage.setItem('walrus-s3-session', token)", session);
        await window.GoAsync("buckets");
        await Expect(page.Locator("main")).ToContainTextAsync("Sign in with an S3 key");

        async Task SignInAsync(string secret)
        {
            await page.GetByLabel("Access key").FillAsync(key["AWS_ACCESS_KEY_ID"]);
            await page.GetByLabel("Secret key").FillAsync(secret);
            await Button(page, "Sign in with the root key").ClickAsync();
        }
    }

    [Fact]
    [Suite(Suite.Dashboard)]
    [Needs(Tool.OpenIdProvider)]
    public async Task OpenID_sign_in_admits_only_users_with_the_required_claim()
    {
        Uri dashboard = new($"http://127.0.0.1:{_port}/walrus/");
        int providerPort = FreePorts.Take();
        await using ServerProcessHandle server = await StartAsync(
            "--dashboard-url", $"{dashboard}", "--oidc-authority", $"http://localhost:{providerPort}", "--oidc-client-id", "walrus",
            "--oidc-client-secret", Secret, "--oidc-allow", "groups=ops");
        await AssertClosedAsync(new HttpClient(), dashboard);
        using Process provider = Process.Start(new ProcessStartInfo("node")
        {
            ArgumentList =
            {
                Repository.Find("tests/Walrus.System.Tests/Browser/openid-provider.mjs"),
                Repository.Find("artifacts/oidc/node_modules/oidc-provider/lib/index.js"), $"{providerPort}", Secret,
                $"{dashboard}signin-oidc",
            },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        try
        {
            while (await provider.StandardOutput.ReadLineAsync() is not "ready" and var line)
                Assert.True(line is not null, line ?? await provider.StandardError.ReadToEndAsync());

            await using Window refused = await SignInAtProviderAsync(dashboard, "bob");
            await Expect(refused.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("not allowed");
            Assert.Equal("refused", await ConnectAsync(refused.Page, dashboard));
            await refused.Page.GotoAsync("signin-oidc?code=forged&state=forged");
            await Expect(refused.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Signing in failed");

            await using Window admitted = await SignInAtProviderAsync(dashboard, "ann");
            await admitted.Page.WaitForSelectorAsync(Window.Live);
            Assert.Equal($"{dashboard}nodes?x=1", admitted.Page.Url);
        }
        finally
        {
            provider.Kill();
        }
    }

    [Fact]
    [Suite(Suite.Dashboard)]
    public async Task A_session_survives_a_restart_until_the_token_changes()
    {
        await using Window window = await browser.OpenAsync(new Uri($"http://127.0.0.1:{_port}/"), forgivesNetwork: true);
        await using (ServerProcessHandle first = await StartAsync("--dashboard-token", Secret))
        {
            await window.GoAsync($"sign-in#{Uri.EscapeDataString(Secret)}");
            Assert.DoesNotContain(first.Output, static line => line.Contains("characters", StringComparison.Ordinal));
            await window.Page.EvaluateAsync("window.isOld = true");
        }

        await using (await StartAsync("--dashboard-token", Secret))
            await window.Page.WaitForFunctionAsync($"() => !window.isOld && document.querySelector('{Window.Live}')");
        await using (await StartAsync("--dashboard-token", $"{Secret}!"))
            await Expect(window.Page.GetByLabel("Token")).ToBeVisibleAsync();
    }

    private static async Task AssertClosedAsync(HttpClient client, Uri dashboard)
    {
        using HttpClient http = client;
        http.BaseAddress = dashboard;
        string[] paths =
            ["", "nodes", "NODES/", "buckets", "development", "not-found", "health/x", "assets/x", "_blazor", "_blazor/initializers"];
        foreach (string path in paths)
            Assert.Equal((path, HttpStatusCode.Unauthorized), (path, (await http.GetAsync(path)).StatusCode));
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.PostAsync("_blazor/negotiate?negotiateVersion=1", content: null)).StatusCode);
        Assert.Equal("Healthy", await http.GetStringAsync("alive"));
    }

    /// <summary>
    /// Uploads a file. The dashboard calls S3 by its IP address, whereas the browser uses the host name in the certificate.
    /// </summary>
    private async Task UseBucketsAsync(Window window)
    {
        IPage page = window.Page;
        Dictionary<string, string> key = File.ReadLines(Path.Combine(_data.Path, "s3.env"))
            .Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
        await window.GoAsync("buckets");
        await page.GetByLabel("Access key").FillAsync(key["AWS_ACCESS_KEY_ID"]);
        await page.GetByLabel("Secret key").FillAsync(key["AWS_SECRET_ACCESS_KEY"]);
        await Button(page, "Sign in").ClickAsync();
        await page.GetByLabel("New bucket").FillAsync("photos");
        await Button(page, "Create bucket").ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "photos" }).ClickAsync();
        await page.Locator("input[multiple]:enabled").SetInputFilesAsync(
            new FilePayload { Name = "a.txt", MimeType = "text/plain", Buffer = [1] });
        await Expect(page.Locator("main")).ToContainTextAsync("1 file stored");
    }

    private async Task<Window> SignInAtProviderAsync(Uri dashboard, string user)
    {
        Window window = await browser.OpenAsync(dashboard);
        IPage page = window.Page;
        // The provider's pages link to a web font.
        await page.RouteAsync(static url => !new Uri(url).IsLoopback, static route => route.AbortAsync());
        await page.GotoAsync("nodes?x=1");
        await page.GetByRole(AriaRole.Link, new() { Name = "Continue with localhost" }).ClickAsync();
        await page.FillAsync("[name=login]", user);
        await page.FillAsync("[name=password]", "any");
        await Button(page, "Sign-in").ClickAsync();
        await Button(page, "Continue").ClickAsync();
        return window;
    }

    private static Task<string> ConnectAsync(IPage page, Uri dashboard) => page.EvaluateAsync<string>(
        "url => new Promise(end => Object.assign(new WebSocket(url), { onopen: () => end('open'), onerror: () => end('refused') }))",
        $"ws{dashboard.AbsoluteUri["http".Length..]}_blazor");

    private static ILocator Button(IPage page, string name) => Button(page.Locator("body"), name);

    private static ILocator Button(ILocator part, string name) => part.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private Task<ServerProcessHandle> StartAsync(params string[] options) =>
        ServerProcessHandle.StartAsync(_ports, _data.Path, ["--nodes", "4", "--shards", "10", "--dashboard-port", $"{_port}", .. options]);
}
