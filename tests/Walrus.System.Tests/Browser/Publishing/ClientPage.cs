using System.Diagnostics;
using Microsoft.Playwright;

namespace Walrus.System.Tests.Browser.Publishing;

/// <summary>Opens a page that can load the TypeScript client as <c>client.js</c>, and its encoder as <c>encoder.wasm</c>.</summary>
internal static class ClientPage
{
    private static readonly string Package = Path.Combine(Repository.Root, "clients", "typescript");

    public static async Task<Window> OpenAsync(Browser browser, Uri gateway, TemporaryFolder folder)
    {
        string bundle = Path.Combine(folder.Path, "client.js"), modules = Path.Combine(Package, "node_modules");
        string[] arguments = [$"{Package}/src/index.ts", "--bundle", "--format=esm", "--log-level=error", $"--outfile={bundle}"];
        Assert.Equal(0, (await Process.RunAsync($"{modules}/.bin/esbuild", arguments)).ExitCode);

        string encoder = $"{modules}/@mysten/walrus-wasm/web/walrus_wasm_bg.wasm";
        Window window = await browser.OpenAsync(gateway);
        IPage page = window.Page;
        await page.RouteAsync("**/app/", route => route.FulfillAsync(new() { ContentType = "text/html", Body = "<!doctype html>" }));
        await page.RouteAsync("**/app/client.js", route => route.FulfillAsync(new() { ContentType = "text/javascript", Path = bundle }));
        await page.RouteAsync("**/encoder.wasm", route => route.FulfillAsync(new() { ContentType = "application/wasm", Path = encoder }));
        await page.GotoAsync("/app/");
        return window;
    }
}
