using System.Text;
using Microsoft.Playwright;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests that the Buckets page destroys nothing by surprise, and that a mistake can be undone there.</summary>
[Suite(Suite.Dashboard)]
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class BucketMistakeTests(Browser browser, Network network) : BucketWindow(browser, network), IClassFixture<Network>
{
    private string _bucket = "";

    private ILocator Dialog => Page.Locator("dialog[open]");

    [Fact]
    public async Task An_upload_goes_on_behind_another_page_and_its_failed_files_can_be_retried()
    {
        await CreateAsync("leaving");
        string folder = Directory.CreateDirectory(Path.Combine(Server.Data, "trip")).FullName;
        for (int n = 0; n < 20; n++)
            await File.WriteAllTextAsync(Path.Combine(folder, $"{n}.txt"), $"{n}");
        await ShowAsync();
        TaskCompletionSource<IRoute> first = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(static url => url.Contains("/leaving/trip/", StringComparison.Ordinal), first.SetResult, new() { Times = 1 });

        await Page.Locator("input[webkitdirectory]:enabled").SetInputFilesAsync(folder);
        IRoute held = await first.Task;
        await Page.Locator("header a").First.ClickAsync();
        await Expect(Page.Locator(".zone")).ToHaveCountAsync(0);
        await ExpectTextAsync("19 more to go");
        await held.AbortAsync();

        await ExpectTextAsync("19 files stored, 1 failed");
        await Button("Retry 1 file").ClickAsync();
        await ExpectTextAsync("20 files stored");
        Assert.Equal(20, (await MeasureAsync()).Objects);
    }

    [Fact]
    public async Task An_upload_replaces_a_file_only_on_request()
    {
        await CreateAsync("replacing", "plan.txt");
        await ShowAsync();

        await ChooseAsync("plan.txt", "new"u8.ToArray());
        await ExpectTextAsync("1 name exists: plan.txt. A replaced file is destroyed, which cannot be undone.");
        Assert.Empty(await Window.InspectAsync("replacing"));
        await Button("Keep the existing").ClickAsync();
        await Expect(Page.Locator(".uploads")).ToHaveCountAsync(0);
        Assert.Equal("plan.txt", await ReadAsync("plan.txt"));

        await ChooseAsync("plan.txt", "new"u8.ToArray());
        await Button("Replace 1 file").ClickAsync();
        await ExpectTextAsync("1 file stored");
        Assert.Equal("new", await ReadAsync("plan.txt"));

        // Somebody else takes the name while the file is on its way.
        await Page.RouteAsync(static url => url.Contains("/replacing/late", StringComparison.Ordinal), async route =>
        {
            await PutAsync("late", "theirs");
            await route.ContinueAsync();
        });
        await ChooseAsync("late", "mine"u8.ToArray());
        await ExpectTextAsync("1 name exists: late.");
        Assert.Equal("theirs", await ReadAsync("late"));
    }

    [Fact]
    public async Task A_deletion_keeps_versions_by_default_and_a_selection_can_be_restored()
    {
        await CreateAsync("restoring", "gone", "live", "trip/a", "trip/deep/b");
        await KeepVersionsAsync();
        await PutAsync("trip/a", "second");
        await S3.DeleteObjectAsync(_bucket, "gone", CancellationToken.None);
        await ShowAsync();
        await Page.GetByLabel("Show deleted").CheckAsync();
        await ExpectNamesAsync("trip/", "gone", "live");

        await Page.GetByLabel("Select all").CheckAsync();
        await Button("Delete").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("This deletes 3 files. The bucket keeps their versions");
        await Expect(Button("Cancel")).ToBeFocusedAsync();
        await Page.GetByLabel("Delete all versions").CheckAsync();
        await Expect(Dialog).ToContainTextAsync("This destroys 3 files and 2 old versions. It cannot be undone.");
        Assert.Empty(await Window.InspectAsync("destroying"));
        await Page.GetByLabel("Delete all versions").PressAsync("Enter");
        await Page.GetByLabel("Delete all versions").UncheckAsync();
        await Expect(Dialog).ToContainTextAsync("This deletes 3 files.");
        await AnswerAsync("Delete");
        await Expect(Page.Locator(".objects .deleted")).ToHaveCountAsync(2);

        // S3's dates do not follow a development network's clock.
        await Server.AdvanceAsync(TimeSpan.FromHours(2));
        await SelectAsync("trip/");
        await SelectAsync("live");
        await Button("Restore").ClickAsync();
        await Dialog.Locator("select").SelectOptionAsync("1");
        await Expect(Dialog).ToContainTextAsync("This brings back 3 files");
        Assert.Empty(await Window.InspectAsync("restoring"));
        await AnswerAsync("Restore");
        await Expect(Dialog).ToContainTextAsync("3 objects restored");
        Assert.Equal(
            ("second", "trip/deep/b", "live"), (await ReadAsync("trip/a"), await ReadAsync("trip/deep/b"), await ReadAsync("live")));
        Assert.Equal(3, (await MeasureAsync()).Objects);
        Assert.Empty(Window.Complaints);
    }

    [Fact]
    public async Task Enter_does_not_expire_a_bucket_and_the_question_counts_its_files()
    {
        await CreateAsync("expiring", "a", "b", "logs/c");
        await ShowAsync("?view=settings");

        await Page.GetByLabel("Delete files after").FillAsync("1");
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Dialog).ToContainTextAsync("The rule covers the whole bucket, now and in future. It will delete 3 files");
        await Expect(Dialog).ToContainTextAsync("That cannot be undone.");
        Assert.Empty(await Window.InspectAsync("expiring"));
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Page.Locator("dialog")).ToHaveCountAsync(0);
        Assert.DoesNotContain("x-amz-expiration", (await PutAsync("d", "d")).Headers);

        await Page.GetByLabel("Only names that start with").FillAsync("logs/");
        await Button("Add rule for Lifecycle").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("It will delete 1 file,");
    }

    [Fact]
    public async Task A_bucket_gets_undo_and_is_rewound_after_its_plan_and_the_rewind_is_undone()
    {
        await CreateAsync("rewinding", "deleted", "edited", "same");
        await ShowAsync("?view=settings");
        await Page.GetByLabel("Keep old versions for").FillAsync("7d");
        await Button("Set undo").ClickAsync();
        await ExpectTextAsync("Old versions stay for 7 d.");
        DateTimeOffset good = await S3.MarkAsync(_bucket);
        await S3.DeleteObjectAsync(_bucket, "deleted", CancellationToken.None);
        await PutAsync("edited", "wrong");
        await PutAsync("added", "wrong");

        await Page.GetByLabel("To an age").FillAsync(RewindTime.Format(good));
        await Button("Show the plan").ClickAsync();
        await Expect(Dialog.Locator("dd")).ToContainTextAsync(["1 file: deleted", "1 file: edited", "1 file: added", "1 name"]);
        Assert.Empty(await Window.InspectAsync("rewinding"));
        Assert.Equal("wrong", await ReadAsync("edited"));
        await AnswerAsync("Rewind");
        await Expect(Dialog).ToContainTextAsync("Rewound 3 files.");
        Assert.Equal(("deleted", "edited"), (await ReadAsync("deleted"), await ReadAsync("edited")));
        await AnswerAsync("Close");

        await Button("Undo the rewind").ClickAsync();
        await AnswerAsync("Rewind");
        await Expect(Dialog).ToContainTextAsync("Rewound 3 files.");
        Assert.Equal(("wrong", "wrong"), (await ReadAsync("added"), await ReadAsync("edited")));
        await AnswerAsync("Close");

        await Page.GetByLabel("Keep old versions for").FillAsync("1m");
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Dialog).ToContainTextAsync("The period shrinks from 7 d to 1 min.");
        await AnswerAsync("Cancel");
        await ExpectTextAsync("Old versions stay for 7 d.");
        Assert.Empty(await Window.InspectAsync("undo"));
        Assert.Empty(Window.Complaints);
    }

    [Fact]
    public async Task Back_returns_to_a_folders_page_and_a_stopped_rename_says_where_the_files_are()
    {
        await CreateAsync("renaming", [.. Enumerable.Range(100, 400).Select(static n => $"old/{n}")]);
        await ShowAsync("?prefix=old/");
        await Button("Next").ClickAsync();
        await Page.WaitForFunctionAsync("() => location.search.endsWith('page=2')");
        await Link("150").ClickAsync();
        await Button("Share").WaitForAsync();
        await Page.GoBackAsync();
        await ExpectTextAsync("51–100 of 400");

        await Link(_bucket).ClickAsync();
        await SelectAsync("old/");
        await Button("Rename").ClickAsync();
        await Page.GetByLabel("New path").FillAsync("../new");
        await AnswerAsync("Rename");
        await Expect(Dialog).ToContainTextAsync("A name cannot be . or ..");
        await Page.GetByLabel("New path").FillAsync("new");
        await AnswerAsync("Rename");
        await AnswerAsync("Stop");
        await Expect(Dialog).ToContainTextAsync("Moved files are in new/, and the others are still in old/.");
        await AnswerAsync("Rename");
        await Button("Stop").WaitForAsync();
        await Page.EvaluateAsync("history.back()");
        await Expect(Dialog).ToContainTextAsync("The renaming has stopped.");
        await AnswerAsync("Rename");
        await Expect(Page.Locator("dialog")).ToHaveCountAsync(0, new() { Timeout = 120_000 });
        await ExpectNamesAsync("new/");
        Assert.Equal(400, (await MeasureAsync()).Objects);

        // A rename that has ended no longer holds the viewer on its page.
        await Window.GoAsync($"/buckets/{_bucket}?file=new/100");
        await Button("Rename").ClickAsync();
        await Page.GetByLabel("New path").FillAsync("new/first");
        await AnswerAsync("Rename");
        await Expect(Page.Locator(".file-head h2")).ToHaveTextAsync("first");
    }

    [Fact]
    public async Task A_double_click_restores_once_and_a_button_keeps_the_focus()
    {
        await CreateAsync("clicking", "a");
        await KeepVersionsAsync();
        await PutAsync("a", "second");
        await ShowAsync("?file=a");

        // The second half of the double click arrives after the first has added a row.
        await Button("Restore version 1").ClickAsync();
        await Button("Restore version 2").WaitForAsync();
        await Button("Restore version 2").DispatchEventAsync("click", new { detail = 2 });
        await Link("Settings").ClickAsync();
        await Page.GetByLabel("Limit").FillAsync("1.5 GB");
        await Button("Set quota").PressAsync("Enter");
        await ExpectTextAsync("of 1.4 GiB used");
        Assert.Equal(2, (await MeasureAsync()).OldVersions);

        await Expect(Button("Set quota")).ToBeFocusedAsync();
        await Button("Remove quota").PressAsync("Enter");
        await Expect(Page.Locator("[aria-labelledby=quota]")).ToBeFocusedAsync();
    }

    [Fact]
    public async Task An_uploaded_text_gets_a_character_set_only_if_it_is_UTF8()
    {
        await CreateAsync("texts");
        await ShowAsync();
        await Page.Locator("input[multiple]:enabled").SetInputFilesAsync(
        [
            new FilePayload { Name = "utf8", MimeType = "text/plain", Buffer = Encoding.UTF8.GetBytes("grüße") },
            new FilePayload { Name = "latin", MimeType = "text/plain", Buffer = Encoding.Latin1.GetBytes("grüße") },
        ]);
        await ExpectTextAsync("2 files stored");

        Assert.Equal("text/plain; charset=utf-8", (await GetAsync("utf8")).Headers["content-type"]);
        Assert.Equal("text/plain", (await GetAsync("latin")).Headers["content-type"]);
    }

    /// <summary>Creates a bucket without versioning, in which each file holds its own key.</summary>
    private async Task CreateAsync(string bucket, params string[] keys)
    {
        await S3.CreateBucketAsync(_bucket = bucket, isPublic: true, CancellationToken.None);
        await Parallel.ForEachAsync(keys, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (key, _) => await PutAsync(key, key));
    }

    private async Task ShowAsync(string query = "")
    {
        await OpenAsync($"/buckets/{_bucket}{query}");
        await SignInAsync(Root);
    }

    private Task KeepVersionsAsync() => S3.SetBucketAsync(
        _bucket, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>", CancellationToken.None);

    private Task<S3Answer> PutAsync(string key, string text) =>
        S3.CallAsync(new S3Call(HttpMethod.Put, _bucket, key) { Body = Encoding.UTF8.GetBytes(text) }, CancellationToken.None);

    private Task<S3Answer> GetAsync(string key) => S3.CallAsync(new S3Call(HttpMethod.Get, _bucket, key), CancellationToken.None);

    private async Task<string> ReadAsync(string key) => Encoding.UTF8.GetString((await GetAsync(key)).Body);

    private Task<S3SizeBody> MeasureAsync() => S3.GetSizeAsync(_bucket, CancellationToken.None);
}
