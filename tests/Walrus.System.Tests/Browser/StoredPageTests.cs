using System.Text.Json;
using Microsoft.Playwright;

namespace Walrus.System.Tests.Browser;

/// <summary>
/// Tests what a stored page can access when its scripts run on the gateway's origin, in the browser of the server's owner.
/// </summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class StoredPageTests(Browser browser, Network network)
{
    private const string Secret = "AWS_SECRET_ACCESS_KEY";

    private const string Page = """
        <!DOCTYPE html><meta name="referrer" content="no-referrer"><title>A stored page</title>
        <script>
        const ask = async (path, options) => {
          const answer = await fetch(path, options);
          return `${answer.status} ${await answer.text()}`;
        };
        const frame = path => new Promise(resolve => {
          const element = Object.assign(document.createElement('iframe'), { src: path });
          element.onload = () => resolve(element.contentDocument.body.textContent);
          document.body.append(element);
        });
        </script><body>
        """;

    [Theory, InlineData("127.0.0.1"), InlineData("localhost"), InlineData("[::ffff:127.0.0.1]")]
    public async Task A_stored_page_cannot_access_the_S3_key_or_the_controls(string host)
    {
        await using Window window = await OpenAsync(host);

        Assert.StartsWith("403 ", await window.Page.EvaluateAsync<string>("ask('/dev/v1/s3')"));
        Assert.StartsWith("403 ", await window.Page.EvaluateAsync<string>("ask('/dev/v1/nodes/0/stop', { method: 'POST' })"));
        Assert.Contains("LOOPBACK_ONLY", await window.Page.EvaluateAsync<string>("frame('/dev/v1/s3')"));
        Assert.StartsWith("200 ", await window.Page.EvaluateAsync<string>("ask('/v1/ledger/info')"));
    }

    [Fact]
    public async Task A_stored_page_cannot_read_a_key_that_the_owner_opened_in_another_tab()
    {
        await using Window window = await OpenAsync("127.0.0.1");
        IPage tab = await window.Page.RunAndWaitForPopupAsync(() => window.Page.EvaluateAsync("() => { window.tab = open('/status'); }"));
        await tab.GotoAsync($"{network.Gateway.BaseAddress}dev/v1/s3");
        Assert.Contains(Secret, await tab.ContentAsync());

        Assert.StartsWith("403 ", await window.Page.EvaluateAsync<string>("ask('/dev/v1/s3', { cache: 'force-cache' })"));
        Assert.DoesNotContain(Secret, await window.Page.EvaluateAsync<string>(
            "() => { try { return tab.document.body.textContent; } catch (refusal) { return refusal.name; } }"));
    }

    private async Task<Window> OpenAsync(string host)
    {
        using MultipartFormDataContent files = new()
        {
            { new StringContent(Page), "index.html", "index.html" },
            { new StringContent("""[{"identifier":"index.html","tags":{"content-type":"text/html"}}]"""), "_metadata" },
        };
        using HttpResponseMessage stored = await network.Gateway.PutAsync(new Uri("/v1/quilts?epochs=5", UriKind.Relative), files);
        using JsonDocument answer = JsonDocument.Parse(await stored.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        JsonElement patch = answer.RootElement.GetProperty("storedQuiltBlobs")[0].GetProperty("quiltPatchId");
        Window window = await browser.OpenAsync(new Uri($"http://{host}:{network.Gateway.BaseAddress!.Port}"));
        await window.Page.GotoAsync($"/v1/blobs/by-quilt-patch-id/{patch}");
        return window;
    }
}
