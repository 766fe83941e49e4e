using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>
/// Tests the Buckets page. It uses its own server, so that S3's background jobs add no blobs to the other tests' network.
/// </summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class BucketTests(Browser browser, Network network) : BucketWindow(browser, network), IClassFixture<Network>
{
    private const string OddFolder = "a//b/../c+d %2F&é", OddName = "<img src=x> é+%41 #?.txt";

    [Fact]
    public async Task Files_can_be_uploaded_browsed_shared_and_deleted_as_the_key_permits()
    {
        await OpenAsync("/buckets");
        await SignInAsync(new(Root) { ["AWS_SECRET_ACCESS_KEY"] = "wrong" });
        await ExpectTextAsync("SignatureDoesNotMatch: ");
        await InspectAsync("sign-in");
        await SignInAsync(Root);
        await CreateBucketAsync("unused");
        await DeleteAsync("unused");
        await CreateBucketAsync("family.photos");
        await Link("family.photos").ClickAsync();

        await UseOddKeyAsync();
        await DropFolderAsync();
        await FollowNodesAsync();
        Assert.Empty(Window.Complaints);
        await ChooseAsync(new string('x', 1025), [1]);
        await ExpectTextAsync("KeyTooLongError: ");

        string kept = await Page.Context.StorageStateAsync() + await Page.ContentAsync();
        Assert.DoesNotContain(Root["AWS_SECRET_ACCESS_KEY"], kept, StringComparison.Ordinal);
        await UseReadOnlyKeyAsync();
        Assert.True(Findings.Count == 0, string.Join('\n', Findings));
    }

    [Theory, InlineData(390), InlineData(1440)]
    [Suite(Suite.Dashboard)]
    public async Task A_folder_can_be_uploaded_previewed_restored_and_deleted_regardless_of_CORS_rules(int width)
    {
        string bucket = $"album-{width}", folder = Directory.CreateDirectory(Path.Combine(Server.Data, bucket, "trip")).FullName;
        File.Copy(Example("02-amber-dunes.webp"), Path.Combine(folder, "view.webp"));
        await File.WriteAllTextAsync(Path.Combine(folder, "plan.txt"), "first plan");
        await S3.CreateBucketAsync(bucket, isPublic: false, CancellationToken.None);
        await OpenAsync($"/buckets/{bucket}?view=settings", width);
        await SignInAsync(Root);
        await Button("Turn on versioning").ClickAsync();
        await ExpectTextAsync("Versioned");
        await Page.GetByLabel("Origins").FillAsync("https://app.example");
        await Button("Add rule for CORS").ClickAsync();
        await ExpectTextAsync("https://app.example may use GET");

        await Link("Files").ClickAsync();
        await Page.Locator("input[webkitdirectory]:enabled").SetInputFilesAsync(folder);
        await ExpectTextAsync("2 files stored");
        await Link("trip/").ClickAsync();
        await Link("view.webp").ClickAsync();
        await Page.WaitForFunctionAsync("() => document.querySelector('.preview img')?.naturalWidth > 100");
        await Link("trip").ClickAsync();
        await ChooseAsync("plan.txt", "<b>second</b>"u8.ToArray());
        await ExpectTextAsync("A replaced file stays as an old version.");
        await Button("Replace 1 file").ClickAsync();
        await ExpectTextAsync("1 file stored");
        await Link("plan.txt").ClickAsync();
        await Expect(Page.Locator(".preview pre")).ToHaveTextAsync("<b>second</b>");
        await Button("Restore version 1").ClickAsync();
        await Expect(Page.Locator(".preview pre")).ToHaveTextAsync("first plan");

        await Link(bucket).ClickAsync();
        await SelectAsync("trip/");
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => Button("Download ZIP").ClickAsync());
        string unpacked = Path.Combine(Server.Data, bucket, "unpacked");
        await ZipFile.ExtractToDirectoryAsync(await download.PathAsync(), unpacked);
        Assert.Equal("trip.zip", download.SuggestedFilename);
        Assert.All(Directory.GetFiles(folder), file =>
            Assert.Equal(File.ReadAllBytes(file), File.ReadAllBytes(Path.Combine(unpacked, "trip", Path.GetFileName(file)))));
        await Button("Delete").ClickAsync();
        await AnswerAsync("Delete");
        await ExpectTextAsync("This folder is empty.");
        Assert.Equal(0, (await S3.GetSizeAsync(bucket, CancellationToken.None)).Objects);
        Assert.Empty(Window.Complaints);
    }

    private async Task UseOddKeyAsync()
    {
        await Button("New folder").ClickAsync();
        await Page.Locator("dialog[open] input").FillAsync("a");
        await AnswerAsync("Create");
        await Link("a").WaitForAsync();

        // Only another tool can create such a folder, but the page must work in it.
        await Window.GoAsync($"/buckets/family.photos?prefix={Uri.EscapeDataString($"{OddFolder}/")}");
        await Expect(Page.Locator(".path")).ToContainTextAsync("c+d %2F&é", Slow);
        await ChooseAsync(OddName, [1, 2, 3]);
        await Expect(Page.Locator(".objects")).ToContainTextAsync(OddName, Slow);
        await ExpectTextAsync("Pending");
        await Page.ReloadAsync();
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => Link($"Download {OddName}").ClickAsync());
        Assert.Equal([1, 2, 3], await File.ReadAllBytesAsync(await download.PathAsync()));
        Assert.Contains("é+%41", download.SuggestedFilename, StringComparison.Ordinal);
        await Link("family.photos").ClickAsync();
        await SelectAsync("a/");
        await Button("Delete").ClickAsync();
        await AnswerAsync("Delete");
        await Expect(Page.Locator(".objects, dialog")).ToHaveCountAsync(0);
    }

    private async Task DropFolderAsync()
    {
        string folder = Directory.CreateDirectory(Path.Combine(Server.Data, "holidays")).FullName;
        foreach ((int day, string text) in new[] { (1, "sun"), (2, ""), (10, "rain and wind") })
            await File.WriteAllTextAsync(Path.Combine(folder, $"day {day}.txt"), text);

        // Dropping a real folder is possible only through the DevTools protocol.
        ICDPSession input = await Page.Context.NewCDPSessionAsync(Page);
        LocatorBoundingBoxResult zone = (await Page.Locator(".browser:has(input[multiple]:enabled)").BoundingBoxAsync())!;
        foreach (string type in (string[])["dragEnter", "dragOver", "drop"])
        {
            object data = new { items = Array.Empty<string>(), files = new[] { folder }, dragOperationsMask = 1 };
            await input.SendAsync(
                "Input.dispatchDragEvent", new() { ["type"] = type, ["x"] = zone.X + 30, ["y"] = zone.Y + 30, ["data"] = data });
        }

        await ExpectTextAsync("3 files stored");
        await Link("holidays/").ClickAsync();
        await ExpectNamesAsync("day 1.txt", "day 2.txt", "day 10.txt");
        await ExpectTextAsync("Empty");
        await Button("Size").ClickAsync();
        await ExpectNamesAsync("day 10.txt", "day 1.txt", "day 2.txt");
        await Page.GetByLabel("Filter by name").FillAsync("Y 1");
        await ExpectNamesAsync("day 10.txt", "day 1.txt");
        await InspectAsync("folder");
        await Link("family.photos").ClickAsync();
        await Link("holidays/").WaitForAsync();
    }

    private async Task FollowNodesAsync()
    {
        byte[] photo = RandomNumberGenerator.GetBytes(300_000);
        // Simulate an upload that stalls.
        await Page.RouteAsync(static url => url.Contains("stalled.jpg", StringComparison.Ordinal), static _ => { });
        await ChooseAsync("stalled.jpg", photo);
        await ExpectTextAsync("stalled.jpg: 0 B of 293 KiB sent");
        await Button("Stop").ClickAsync();
        await ExpectTextAsync("stalled.jpg: Stopped.");
        await Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
        await ChooseAsync("harbour.jpg", photo);
        await ExpectTextAsync("10/10 nodes");
        await Link("harbour.jpg").ClickAsync();
        await ExpectTextAsync("Any 4 can rebuild it.");
        await Expect(Page.Locator(".path a").Last).ToBeFocusedAsync();
        await Button("Share").ClickAsync();
        Uri shared = new(await Page.GetByLabel("Anyone with this link").InputValueAsync());
        Assert.Equal(photo, await Server.Gateway.GetByteArrayAsync(shared));
        await Button("Copy").ClickAsync();
        await ExpectTextAsync("Copied");
        await AnswerAsync("Close");
        await Link("family.photos").ClickAsync();
        await ExpectNamesAsync("holidays/", "harbour.jpg");
        await Server.StopNodeAsync(3);
        try
        {
            await Link("9/10 nodes").First.ClickAsync();
            await Page.Locator(".slivers").WaitForAsync();
            await Page.GoBackAsync();
        }
        finally
        {
            await Server.StartNodeAsync(3);
        }
    }

    private async Task UseReadOnlyKeyAsync()
    {
        await Link("Buckets").First.ClickAsync();
        await ExpectTextAsync("The balance lasts");
        await Expect(Page.Locator("tr:has-text('family.photos') [data-label=Objects]")).ToHaveTextAsync("4");
        await Button("Delete family.photos").ClickAsync();
        await Button("Delete permanently").ClickAsync();
        await ExpectTextAsync("BucketNotEmpty: ");
        await Page.GetByLabel("Rights").SelectOptionAsync("read");
        await Page.GetByLabel("Label").FillAsync("Picture frame");
        await Page.Locator(".new-key select").Last.SelectOptionAsync("30");
        await Page.Locator(".new-key summary").ClickAsync();
        await Page.GetByLabel("Policy as JSON").FillAsync(
            """{"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::family.photos/*"}}""");
        await Button("Create key").ClickAsync();
        Dictionary<string, string> reader = ReadVariables(await Page.Locator(".secret").InnerTextAsync());
        await Page.Locator(".keys summary").ClickAsync();
        await InspectAsync("buckets");

        await Button("Sign out").ClickAsync();
        await SignInAsync(reader);
        await ExpectTextAsync("Your buckets");
        await Expect(Page.Locator("#keys, main form, .delete")).ToHaveCountAsync(0);
        await Link("family.photos").ClickAsync();
        await ExpectTextAsync("harbour.jpg");
        await Expect(Page.Locator("[data-writable], input[type=file]")).ToHaveCountAsync(0);

        // A second tab shares the session, and signing out there also signs out the first tab.
        IPage tab = await Page.Context.NewPageAsync();
        await tab.GotoAsync("buckets/family.photos");
        await Expect(tab.Locator("main")).ToContainTextAsync("harbour.jpg", Slow);
        await tab.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await ExpectTextAsync("Sign in with");
        await tab.CloseAsync();
        await Window.GoAsync("/buckets");
        await SignInAsync(Root);
        await DeleteAsync(reader["AWS_ACCESS_KEY_ID"]);
    }

    private async Task CreateBucketAsync(string name)
    {
        await Page.GetByLabel("New bucket").FillAsync(name);
        await Button("Create bucket").ClickAsync();
    }

    private async Task DeleteAsync(string name)
    {
        await Button($"Delete {name}").ClickAsync();
        await Button("Delete permanently").ClickAsync();
        await Expect(Page.Locator("main")).Not.ToContainTextAsync(name, Slow);
    }
}
