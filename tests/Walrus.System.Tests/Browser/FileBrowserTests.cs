using System.Net;
using System.Text;
using Walrus.Client.S3;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests the file browser's remaining features: previews, renaming, locks, settings and large folders.</summary>
[Suite(Suite.Dashboard)]
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class FileBrowserTests(Browser browser, Network network) : BucketWindow(browser, network), IClassFixture<Network>
{
    private const string Film = "00-a-day-at-the-fjord.webm";

    private string _bucket = "";

    [Fact]
    public async Task Files_are_previewed_tagged_and_locked()
    {
        await StartAsync("holidays", "?view=settings");
        await Button("Turn on versioning").ClickAsync();
        await Button("Turn on object lock").ClickAsync();
        await AnswerAsync("Save");
        await ExpectTextAsync("Object lock is on");
        foreach (string name in (string[])["01-morning-mist.webp", "02-amber-dunes.webp", "06-northern-lights.webp", Film])
            await PutAsync(name[3..], await File.ReadAllBytesAsync(Example(name)));
        await PutAsync("amber-dunes.webp", await File.ReadAllBytesAsync(Example("14-golden-hour.webp")));
        byte[] page = "<script>document.title = 'ran'</script>"u8.ToArray();
        await PutAsync("index.html", page, ("content-type", "text/html"));
        foreach (string name in (string[])["2025/a", "receipts/a", "tickets.pdf"])
            await PutAsync(name, page);

        await Link("Files").ClickAsync();
        await ExpectTextAsync("10/10 nodes");
        await Expect(Page.Locator(".objects")).Not.ToContainTextAsync("Checking");
        await InspectAsync("bucket");
        await ShowAsync(Film[3..]);
        await Page.WaitForFunctionAsync("() => document.querySelector('.preview video')?.duration > 0");
        await ShowAsync("index.html");
        await Expect(Page.Locator(".preview pre")).ToContainTextAsync("<script>");
        await ShowAsync("tickets.pdf");
        using HttpResponseMessage pdf = await Server.Gateway.GetAsync(await Page.Locator(".preview iframe").GetAttributeAsync("src"));
        Assert.Equal("application/pdf", pdf.Content.Headers.ContentType?.MediaType);

        await ShowAsync("amber-dunes.webp");
        await Page.GetByLabel("Tag", new() { Exact = true }).FillAsync("place");
        await Page.GetByLabel("Value").FillAsync("Lofoten");
        await Button("Add").ClickAsync();
        await ExpectTextAsync("place = Lofoten");
        await Button("Set retention").ClickAsync();
        await AnswerAsync("Lock");
        await ExpectTextAsync("Governance mode until");
        await InspectAsync("file");
        await Button("Place hold").ClickAsync();
        await ExpectTextAsync("Under a legal hold");
        await Button("Delete").ClickAsync();
        await Page.GetByLabel("Delete all versions").CheckAsync();
        await AnswerAsync("Delete");
        await ExpectTextAsync("1 object deleted, 1 failed");
        await ExpectTextAsync("The version is under a legal hold.");
        await InspectAsync("deleting");
        Assert.Empty(Window.Complaints);
        Assert.True(Findings.Count == 0, string.Join('\n', Findings));
    }

    [Fact]
    public async Task Renaming_preserves_access_rights_and_never_overwrites_files()
    {
        await S3.CreateBucketAsync(_bucket = "site", isPublic: true, CancellationToken.None);
        await PutAsync("old/open", [1]);
        await PutAsync("old/se\u0001cret\r", [2], ("x-amz-acl", "private"));
        await PutAsync("old/taken", [3]);
        await PutAsync("new/taken", [4]);
        await OpenAsync("/buckets/site");
        await SignInAsync(Root);

        await SelectAsync("old/");
        await Button("Rename").ClickAsync();
        await Page.GetByLabel("New path").FillAsync("new");
        await AnswerAsync("Rename");
        await ExpectTextAsync("2 objects moved, 1 failed");
        await ExpectTextAsync("new/taken exists");
        await AnswerAsync("Cancel");

        string[] keys = ["new/open", "new/se%01cret%0D", "new/taken", "old/taken", "old/open"];
        Assert.Equal(["\u0001", "Forbidden", "\u0004", "\u0003", "NotFound"], await Task.WhenAll(keys.Select(ReadAnonymouslyAsync)));
        await Link("Settings").ClickAsync();
        await Expect(Page.GetByLabel("Anyone can download and list")).ToBeCheckedAsync();
        await Page.GetByLabel("Private Only keys").CheckAsync();
        await Button("Save access").ClickAsync();
        await ExpectTextAsync("Saved.");
        Assert.Equal("Forbidden", await ReadAnonymouslyAsync("new/open"));
        await Button("Delete everything").ClickAsync();
        await AnswerAsync("Delete");
        await ExpectTextAsync("Everything was deleted.");
        await S3.DeleteBucketAsync(_bucket, CancellationToken.None);
    }

    [Fact]
    public async Task Settings_take_effect_and_a_deleted_file_can_be_restored()
    {
        await StartAsync("website", "?view=settings");
        await Button("Turn on versioning").ClickAsync();
        await Page.GetByLabel("Anyone can download For").CheckAsync();
        await Button("Save access").ClickAsync();
        await ExpectTextAsync("Saved.");
        await Page.GetByLabel("Limit").FillAsync("1 KiB");
        await Button("Set quota").ClickAsync();
        await ExpectTextAsync("0 B of 1 KiB used");
        await Page.GetByLabel("Only names that start with").FillAsync("logs/");
        await Page.GetByLabel("Delete files after").FillAsync("30");
        await Button("Add rule for Lifecycle").ClickAsync();
        await AnswerAsync("Add rule");
        await Expect(Page.Locator("dialog")).ToHaveCountAsync(0);
        await ExpectTextAsync("Files starting with logs/: delete after 30 days");
        await InspectAsync("bucket-settings");

        Assert.Contains("x-amz-expiration", (await PutAsync("logs/a", [1])).Headers);
        await Assert.ThrowsAsync<S3ClientException>(() => PutAsync("large", new byte[2000]));
        await Button("Delete Lifecycle rule 1").ClickAsync();
        await Button("Delete permanently").ClickAsync();
        await ExpectTextAsync("stay until you delete them");
        await S3.DeleteObjectAsync(_bucket, "logs/a", CancellationToken.None);
        await Link("Files").ClickAsync();
        await Page.GetByLabel("Show deleted").CheckAsync();
        await Link("logs/").ClickAsync();
        await Link("a").ClickAsync();
        await ExpectTextAsync("has been deleted");
        await Button("Restore version 1").ClickAsync();
        await Link("Download").WaitForAsync();
        Assert.Equal("\u0001", await ReadAnonymouslyAsync("logs/a"));
        Assert.True(Findings.Count == 0, string.Join('\n', Findings));
    }

    [Fact]
    public async Task A_large_folder_is_searched_and_deleted()
    {
        await StartAsync("many");
        ParallelOptions writers = new() { MaxDegreeOfParallelism = 16 };
        await Parallel.ForAsync(0, 5100, writers, async (n, _) => await PutAsync($"all/{n:0000}", []));

        await Link("all/").ClickAsync();
        await Button("Next").ClickAsync();
        await ExpectTextAsync("51–100 of 5,000");
        await Page.GetByLabel("Filter by name").FillAsync("5099");
        await ExpectNamesAsync("5099");
        await Page.GetByLabel("Filter by name").FillAsync("");
        await ExpectTextAsync("of 5,000");
        await Link("Next page").ClickAsync();
        await ExpectTextAsync("1–50 of 100");
        await Link("many").ClickAsync();
        await SelectAsync("all/");
        await Button("Delete").ClickAsync();
        await AnswerAsync("Delete");
        await ExpectTextAsync("This folder is empty.");
    }

    private async Task StartAsync(string bucket, string query = "")
    {
        await S3.CreateBucketAsync(_bucket = bucket, isPublic: false, CancellationToken.None);
        await OpenAsync($"/buckets/{bucket}{query}");
        await SignInAsync(Root);
    }

    private async Task ShowAsync(string name)
    {
        await Link(_bucket).ClickAsync();
        await Link(name).ClickAsync();
    }

    private Task<S3Answer> PutAsync(string key, byte[] bytes, params (string Name, string Value)[] headers) => S3.CallAsync(
        new S3Call(HttpMethod.Put, _bucket, key) { Body = bytes, Headers = headers.ToDictionary() },
        CancellationToken.None);

    private async Task<string> ReadAnonymouslyAsync(string key)
    {
        using HttpResponseMessage answer = await Server.Gateway.GetAsync($"{Root["AWS_ENDPOINT_URL"]}/{_bucket}/{key}");
        byte[] body = await answer.Content.ReadAsByteArrayAsync();
        return answer.StatusCode == HttpStatusCode.OK ? Encoding.UTF8.GetString(body) : $"{answer.StatusCode}";
    }
}
