using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Network.Support.S3;
using Walrus.Network.Tests.Dashboard.Pages;

namespace Walrus.Network.Tests.Dashboard.Buckets;

/// <summary>Tests that a bucket's pages offer and claim only what the viewer's key and input allow.</summary>
[Collection(nameof(DashboardCollection))]
public sealed class BucketLimitTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task A_shared_link_ends_with_its_key_and_shows_a_UTF8_text_correctly()
    {
        TestBucket bucket = await TestBucket.CreateAsync(Live.Network, "short-key");
        await bucket.PutAsync("a.txt", "grüße"u8.ToArray(), "Content-Type: text/plain");
        await SignInAsync(bucket, new S3KeyOrder(Expires: TimeProvider.System.GetUtcNow().AddHours(20)));

        IRenderedComponent<BucketView> view = await ShowAsync<BucketView>(
            view => view.Add(it => it.Name, bucket.Name).Add(it => it.File, "a.txt"), until: ".file-head button");
        await view.InvokeAsync(() => view.Find(".file-head button").ClickAsync(new()));

        Assert.Collection(
            view.FindAll("dialog option").Select(static option => option.TextContent),
            static label => Assert.Equal("1 hour", label),
            static label => Assert.Matches("^(19|20) hours, until your key expires$", label));
        using HttpClient browser = new();
        using HttpResponseMessage shared = await browser.GetAsync(view.Find(".sharing input").GetAttribute("value"));
        Assert.Equal("text/plain; charset=utf-8", $"{shared.Content.Headers.ContentType}");
    }

    [Fact]
    public async Task A_key_that_cannot_read_a_buckets_settings_is_not_told_that_they_are_off()
    {
        const string Policy = """{"Statement": {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::listed"}}""";
        TestBucket listed = await TestBucket.CreateAsync(Live.Network, "listed");
        await TestBucket.CreateAsync(Live.Network, "unlisted");
        await SignInAsync(listed, new S3KeyOrder(Policy: Policy));

        IRenderedComponent<BucketView> hidden = await ShowSettingsAsync("unlisted", until: ".empty");
        Assert.Empty(hidden.FindAll("#versioning"));
        IRenderedComponent<BucketView> unread = await ShowSettingsAsync("listed", until: "#versioning");
        Assert.StartsWith("Unknown", unread.Find("[aria-labelledby=versioning] li span").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quota_needs_a_unit()
    {
        TestBucket bucket = await TestBucket.CreateAsync(Live.Network, "unitless");
        await SignInAsync(bucket, order: null);
        IRenderedComponent<BucketView> view = await ShowSettingsAsync(bucket.Name, until: "[aria-labelledby=quota] input");

        await view.InvokeAsync(() => view.Find("[aria-labelledby=quota] input").ChangeAsync(new ChangeEventArgs { Value = "10" }));
        await view.InvokeAsync(() => view.Find("[aria-labelledby=quota] form").SubmitAsync());

        Assert.Contains("expected a number with a unit", view.Find("[aria-labelledby=quota]").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/x", "", false)]
    [InlineData("../x", "a/", false)]
    [InlineData("a/./x", "a/", false)]
    [InlineData("  ", "", false)]
    [InlineData("a/ /", "a/", false)]
    [InlineData("/", "", false)]
    [InlineData("a//x", "", false)]
    [InlineData("a b/..c/", "", true)]
    [InlineData("a//../x", "a//../", true)]
    public void A_new_path_needs_real_names_beyond_the_folder_that_exists(string key, string folder, bool isValid) =>
        Assert.Equal(isValid, NewPath.FindProblem(key, folder) is null);

    [Fact]
    public async Task A_count_of_an_endless_listing_ends_and_says_that_it_is_partial()
    {
        BucketEntry[] page = [.. Enumerable.Repeat(new BucketEntry("a"), 1000)];
        FileCount count = await FileCount.OfAsync(AsyncEnumerable.Repeat(page, int.MaxValue));
        Assert.Equal("at least 20,000 files", count.Describe(count.Files, "file"));
    }

    private Task<IRenderedComponent<BucketView>> ShowSettingsAsync(string bucket, string until) =>
        ShowAsync<BucketView>(view => view.Add(it => it.Name, bucket).Add(it => it.ShowsSettings, true), until);

    /// <summary>Signs in with a new key, or with the root key if there is no order for one.</summary>
    private async Task SignInAsync(TestBucket bucket, S3KeyOrder? order)
    {
        S3KeyBody? key = order is null ? null : await bucket.CreateClient().CreateKeyAsync(order, CancellationToken.None);
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await Live.Network.ListenAsync()).S3) });
        await Services.GetRequiredService<S3Session>()
            .SignInAsync(key?.AccessKey ?? Live.Network.S3.AccessKey, key?.SecretKey ?? Live.Network.S3.SecretKey, CancellationToken.None);
    }
}
