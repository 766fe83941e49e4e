using System.Security.Cryptography;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.Browser.Tests;

/// <summary>The page Buckets from signing in to deleting, in one window. It has its own server, so that S3's keepers add no blobs to the other tests' network.</summary>
public sealed class BucketTests(Browser browser, Network network) : IClassFixture<Network>
{
    private const string OddFolder = "a//b/../c+d %2F&é", OddName = "<img src=x> é+%41 #?.txt";

    private static readonly LocatorAssertionsToContainTextOptions Slow = new() { Timeout = 60_000 };

    private readonly List<string> _findings = [];
    private Window _window = null!;

    private IPage Page => _window.Page;

    [Fact]
    public async Task Files_are_uploaded_browsed_shared_and_deleted_with_the_rights_of_a_key()
    {
        await using Window window = _window = await browser.OpenAsync(network.Dashboard);
        Dictionary<string, string> root = ReadVariables(await File.ReadAllTextAsync(Path.Combine(network.Data, "s3.env")));
        await window.GoAsync("/buckets");
        await SignInAsync(new(root) { ["AWS_SECRET_ACCESS_KEY"] = "wrong" });
        await ExpectTextAsync("SignatureDoesNotMatch: ");
        await InspectAsync("sign-in");
        await SignInAsync(root);
        await CreateBucketAsync("unused");
        await DeleteAsync("unused");
        await CreateBucketAsync("family.photos");
        await Link("family.photos").ClickAsync();

        await UseOddKeyAsync();
        await DropFolderAsync();
        await FollowNodesAsync();
        Assert.Empty(window.Complaints);
        await ChooseAsync(new string('x', 1025), [1]);
        await ExpectTextAsync("KeyTooLongError: ");

        string kept = await Page.Context.StorageStateAsync() + await Page.EvaluateAsync<string>("JSON.stringify(sessionStorage)") + await Page.ContentAsync();
        Assert.DoesNotContain(root["AWS_SECRET_ACCESS_KEY"], kept, StringComparison.Ordinal);
        await UseReadOnlyKeyAsync(root);
        Assert.True(_findings.Count == 0, string.Join('\n', _findings));
    }

    private async Task UseOddKeyAsync()
    {
        await Page.GetByLabel("New or existing folder").FillAsync(OddFolder);
        await Button("Open folder").ClickAsync();
        await ExpectTextAsync("c+d %2F&é");
        await ChooseAsync(OddName, [1, 2, 3]);
        await Expect(Page.Locator(".objects")).ToContainTextAsync(OddName, Slow);
        await ExpectTextAsync("waiting for a quilt");
        await Page.ReloadAsync();
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => Link($"Download {OddName}").ClickAsync());
        Assert.Equal([1, 2, 3], await File.ReadAllBytesAsync(await download.PathAsync()));
        Assert.Contains("é+%41", download.SuggestedFilename, StringComparison.Ordinal);
        await DeleteAsync(OddName);
        await Link("family.photos").ClickAsync();
        await Page.Locator(".drop[data-prefix='']").WaitForAsync();
    }

    private async Task DropFolderAsync()
    {
        string folder = Directory.CreateDirectory(Path.Combine(network.Data, "holidays")).FullName;
        for (int day = 1; day <= 26; day++)
            await File.WriteAllTextAsync(Path.Combine(folder, $"day {day:00}.txt"), day == 26 ? "" : "sun");

        // Only the browser's own protocol can drop a real folder.
        ICDPSession input = await Page.Context.NewCDPSessionAsync(Page);
        LocatorBoundingBoxResult zone = (await Page.Locator(".drop:has(input:enabled)").BoundingBoxAsync())!;
        foreach (string type in (string[])["dragEnter", "dragOver", "drop"])
        {
            object data = new { items = Array.Empty<string>(), files = new[] { folder }, dragOperationsMask = 1 };
            await input.SendAsync("Input.dispatchDragEvent", new() { ["type"] = type, ["x"] = zone.X + 30, ["y"] = zone.Y + 30, ["data"] = data });
        }

        await ExpectTextAsync("26 files stored");
        await Link("holidays/").ClickAsync();
        await Link("Next page").ClickAsync();
        await ExpectTextAsync("Empty, so only its name is stored");
        await Expect(Page.Locator(".objects tbody th")).ToHaveTextAsync(["day 26.txt"]);
        await Link("family.photos").ClickAsync();
        await Link("holidays/").WaitForAsync();
    }

    private async Task FollowNodesAsync()
    {
        byte[] photo = RandomNumberGenerator.GetBytes(300_000);
        // An upload that stalls.
        await Page.RouteAsync(static url => url.Contains("stalled.jpg", StringComparison.Ordinal), static _ => { });
        await ChooseAsync("stalled.jpg", photo);
        await ExpectTextAsync("stalled.jpg: 0 B of 292 KiB sent");
        await Button("Stop").ClickAsync();
        await ExpectTextAsync("stalled.jpg: Stopped.");
        await Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
        await ChooseAsync("harbour.jpg", photo);
        await ExpectTextAsync("10 of 10 nodes have it, 4 would do");
        await ChooseAsync("packing list.txt", photo[..2000]);
        await Button("Share packing list.txt").WaitForAsync();
        await Button("Share harbour.jpg").ClickAsync();
        Assert.Equal(photo, await network.Gateway.GetByteArrayAsync(new Uri(await Page.GetByLabel("Anyone with this link").InputValueAsync())));
        await InspectAsync("bucket");
        await Button("Copy").ClickAsync();
        await ExpectTextAsync("Copied");
        await network.StopNodeAsync(3);
        try
        {
            await Link("9 of 10 nodes have it, 4 would do").First.ClickAsync();
            await Page.Locator(".slivers").WaitForAsync();
            await Page.GoBackAsync();
        }
        finally
        {
            await network.StartNodeAsync(3);
        }
    }

    private async Task UseReadOnlyKeyAsync(Dictionary<string, string> root)
    {
        await Link("Buckets").First.ClickAsync();
        await ExpectTextAsync("The balance lasts");
        await Button("Delete family.photos").ClickAsync();
        await Button("Delete for good").ClickAsync();
        await ExpectTextAsync("BucketNotEmpty: ");
        await Page.GetByLabel("Rights").SelectOptionAsync("read");
        await Button("Create key").ClickAsync();
        Dictionary<string, string> reader = ReadVariables(await Page.Locator(".secret").InnerTextAsync());
        await InspectAsync("buckets");

        await Button("Sign out").ClickAsync();
        await SignInAsync(reader);
        await ExpectTextAsync("Your buckets");
        await Expect(Page.Locator("#keys, main form, .delete")).ToHaveCountAsync(0);
        await Link("family.photos").ClickAsync();
        await ExpectTextAsync("harbour.jpg");
        await Expect(Page.Locator(".drop, .delete")).ToHaveCountAsync(0);
        await Button("Sign out").ClickAsync();
        await ExpectTextAsync("Sign in with");
        await _window.GoAsync("/buckets");
        await SignInAsync(root);
        await DeleteAsync(reader["AWS_ACCESS_KEY_ID"]);
    }

    /// <summary>The checks of <see cref="PageTests"/>, without loading the page again.</summary>
    private async Task InspectAsync(string name)
    {
        foreach ((string theme, int width) in new[] { ("light", 390), ("dark", 390), ("dark", 1440), ("light", 1440) })
        {
            string place = $"{name}-{theme}{(width == 390 ? "-phone" : "")}";
            await Page.SetViewportSizeAsync(width, 900);
            await Page.EvaluateAsync("theme => document.documentElement.dataset.theme = theme", theme);
            _findings.AddRange((await _window.FindBarriersAsync()).Concat(await _window.FindCutsAsync()).Select(finding => $"{place}: {finding}"));
            if (await _window.OverflowAsync() is > 0 and int hidden)
                _findings.Add($"{place}: {hidden} pixels too wide");
            if (Environment.GetEnvironmentVariable("WALRUS_SCREENSHOTS") is { } folder)
                await Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"dashboard-{place}.png"), FullPage = true });
        }
    }

    private async Task SignInAsync(Dictionary<string, string> key)
    {
        await Page.GetByLabel("Access key").FillAsync(key["AWS_ACCESS_KEY_ID"]);
        await Page.GetByLabel("Secret key").FillAsync(key["AWS_SECRET_ACCESS_KEY"]);
        await Button("Sign in").ClickAsync();
    }

    private async Task CreateBucketAsync(string name)
    {
        await Page.GetByLabel("New bucket").FillAsync(name);
        await Button("Create bucket").ClickAsync();
    }

    private async Task DeleteAsync(string name)
    {
        await Button($"Delete {name}").ClickAsync();
        await Button("Delete for good").ClickAsync();
        await Expect(Page.Locator("main")).Not.ToContainTextAsync(name, Slow);
    }

    private Task ChooseAsync(string name, byte[] bytes) =>
        Page.Locator(".drop input:enabled").SetInputFilesAsync(new FilePayload { Name = name, MimeType = "application/octet-stream", Buffer = bytes });

    private Task ExpectTextAsync(string text) => Expect(Page.Locator("main")).ToContainTextAsync(text, Slow);

    private ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private static Dictionary<string, string> ReadVariables(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
}
