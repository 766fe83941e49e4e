using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Walrus.Dashboard;
using Walrus.Dashboard.Http;
using Walrus.Network.Tests.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.Http;

/// <summary>Tests the dashboard behind a proxy that serves it under a base path.</summary>
[Collection(nameof(DashboardCollection))]
public sealed class BasePathTests(LiveNetwork live)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_and_assets_are_served_whether_or_not_the_proxy_strips_the_base_path()
    {
        await using WebApplication app = await StartAsync();
        HttpClient browser = app.GetTestClient();
        foreach (string path in new[] { "/walrus/nodes", "/nodes" })
        {
            using HttpResponseMessage page = await browser.GetAsync(new Uri(path, UriKind.Relative), Test);
            Assert.Contains("<base href=\"/walrus/\"", await page.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
            Assert.EndsWith(
                "connect-src 'self' https://gateway.example", page.Headers.GetValues("Content-Security-Policy").Single(),
                StringComparison.Ordinal);
        }

        Assert.Equal(
            HttpStatusCode.OK,
            (await browser.GetAsync(new Uri($"/walrus/{EmbeddedFiles.UrlOf("dashboard.css")}", UriKind.Relative), Test)).StatusCode);
        Assert.Equal("/walrus/", (await browser.GetAsync(new Uri("/walrus", UriKind.Relative), Test)).Headers.Location?.ToString());
    }

    [Fact]
    public async Task An_unknown_path_returns_the_not_found_page()
    {
        await using WebApplication app = await StartAsync();
        HttpClient browser = app.GetTestClient();
        // Load a page first, because the first view of the network takes a moment and error pages do not wait for it.
        await browser.GetStringAsync(new Uri("/walrus/nodes", UriKind.Relative), Test);
        using HttpRequestMessage request = new(HttpMethod.Get, "/walrus/some/where");
        request.Headers.Accept.ParseAdd("text/html");
        using HttpResponseMessage answer = await browser.SendAsync(request, Test);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Contains("Page not found", await answer.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
    }

    private async Task<WebApplication> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AddWalrusDashboard(
            live.Network.Services(0),
            new DashboardOptions(GatewayPort: 31415) { BasePath = "/walrus/", Gateway = new Uri("https://gateway.example/files") });
        WebApplication app = builder.Build();
        app.MapWalrusDashboard();
        await app.StartAsync(Test);
        return app;
    }
}
