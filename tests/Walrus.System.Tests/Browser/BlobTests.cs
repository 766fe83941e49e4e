using System.Text;
using Microsoft.Playwright;
using Walrus.Dashboard.Http;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class BlobTests(Browser browser, Network network)
{
    [Fact]
    public async Task A_file_can_be_uploaded_and_previewed_from_the_page()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/blobs");
        IPage page = window.Page;
        string text = $"grüße from {Guid.NewGuid()}";
        await page.GetByLabel("File", new() { Exact = true })
            .SetInputFilesAsync(new FilePayload { Name = "hello.txt", MimeType = "text/plain", Buffer = Encoding.UTF8.GetBytes(text) });
        await Expect(page.Locator(".upload")).ToContainTextAsync("The gateway pays");
        await page.GetByRole(AriaRole.Button, new() { Name = "Upload", Exact = true }).ClickAsync();
        ILocator link = page.Locator(".upload a");
        await Expect(link).ToBeVisibleAsync(new() { Timeout = 60_000 });
        await Expect(page.Locator(".upload time")).ToBeVisibleAsync();
        await Expect(page.Locator(".slivers .present").First).ToBeVisibleAsync(new() { Timeout = 30_000 });
        string id = (await link.TextContentAsync())!;
        await link.ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Show preview" }).ClickAsync();
        await Expect(page.Locator("pre.content")).ToHaveTextAsync(text, new() { Timeout = 30_000 });

        IDownload saved =
            await page.RunAndWaitForDownloadAsync(() => page.GetByRole(AriaRole.Link, new() { Name = "Download" }).ClickAsync());
        Assert.Equal(("hello.txt", text), (saved.SuggestedFilename, await File.ReadAllTextAsync(await saved.PathAsync())));
        IPage opened = await page.Context.NewPageAsync();
        await opened.GotoAsync((await page.GetByRole(AriaRole.Link, new() { Name = "Open", Exact = true }).GetAttributeAsync("href"))!);
        await Expect(opened.Locator("body")).ToHaveTextAsync(text);
        await opened.CloseAsync();

        await page.GetByRole(AriaRole.Button, new() { Name = "Copy blob ID" }).ClickAsync();
        await page.Keyboard.PressAsync("/");
        await page.Keyboard.PressAsync("Control+V");
        await Expect(page.GetByLabel("Search", new() { Exact = true })).ToHaveValueAsync(id);
        Assert.Empty(window.Complaints);
    }

    [Fact]
    public async Task The_browser_sends_the_upload_token_to_the_gateway()
    {
        await using Window window = await browser.OpenAsync(network.Dashboard);
        await window.GoAsync("/blobs");
        IPage page = window.Page;
        TaskCompletionSource<string?> sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.RouteAsync("**/v1/blobs?epochs=1", async route =>
        {
            sent.TrySetResult(await route.Request.HeaderValueAsync("authorization"));
            await route.FulfillAsync(new() { Status = 200, Body = "{}" });
        });
        await page.EvaluateAsync(
            "async file => (await import(file)).send({ files: [new Blob(['text'])] }, new URL('v1/blobs?epochs=1', "
                + "document.baseURI), { invokeMethodAsync() {} }, { value: ' abc.def ' })",
            new Uri(network.Dashboard, EmbeddedFiles.UrlOf("files.js")).ToString());
        Assert.Equal("Bearer abc.def", await sent.Task.WaitAsync(TimeSpan.FromSeconds(30)));
    }
}
