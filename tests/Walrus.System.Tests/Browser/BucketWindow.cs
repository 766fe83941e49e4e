using Microsoft.Playwright;
using Walrus.Client.S3;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>The steps that are shared by the tests of the Buckets page.</summary>
public abstract class BucketWindow(Browser browser, Network network) : IAsyncDisposable
{
    protected static readonly LocatorAssertionsToContainTextOptions Slow = new() { Timeout = 60_000 };

    private readonly SocketsHttpHandler _connections = new();

    protected Network Server => network;

    protected Window Window { get; private set; } = null!;

    protected IPage Page => Window.Page;

    protected List<string> Findings { get; } = [];

    protected Dictionary<string, string> Root => ReadVariables(File.ReadAllText(Path.Combine(network.Data, "s3.env")));

    /// <summary>A separate S3 client that uses the root key.</summary>
    private protected S3Client S3 => field ??=
        new(_connections, new Uri(Root["AWS_ENDPOINT_URL"]), Root["AWS_ACCESS_KEY_ID"], Root["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);

    public async ValueTask DisposeAsync()
    {
        if (Window is { } window)
            await window.DisposeAsync();
        _connections.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static Dictionary<string, string> ReadVariables(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);

    protected static string Example(string name) => Repository.Find($"samples/Gallery/Gallery/examples/{name}");

    protected async Task OpenAsync(string path, int width = 1440)
    {
        Window = await browser.OpenAsync(network.Dashboard, width: width);
        await Window.GoAsync(path);
    }

    /// <summary>Runs the checks of <see cref="PageTests"/> without reloading the page.</summary>
    protected async Task InspectAsync(string name) => Findings.AddRange(await Window.InspectAsync(name));

    protected async Task SignInAsync(Dictionary<string, string> key)
    {
        await Page.GetByLabel("Access key").FillAsync(key["AWS_ACCESS_KEY_ID"]);
        await Page.GetByLabel("Secret key").FillAsync(key["AWS_SECRET_ACCESS_KEY"]);
        await Button("Sign in").ClickAsync();
    }

    protected Task ChooseAsync(string name, byte[] bytes) => Page.Locator("input[multiple]:enabled")
        .SetInputFilesAsync(new FilePayload { Name = name, MimeType = "application/octet-stream", Buffer = bytes });

    protected Task SelectAsync(string name) => Page.GetByLabel($"Select {name}", new() { Exact = true }).CheckAsync();

    /// <summary>Clicks a button in the open dialog.</summary>
    protected Task AnswerAsync(string button) =>
        Page.Locator("dialog[open]").GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    protected Task ExpectTextAsync(string text) => Expect(Page.Locator("main")).ToContainTextAsync(text, Slow);

    protected Task ExpectNamesAsync(params string[] names) => Expect(Page.Locator(".objects tbody th")).ToHaveTextAsync(names);

    protected ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    protected ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });
}
