using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.Buckets.Files;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class BucketViewTests(LiveNetwork live) : PageContext(live)
{
    [Theory]
    [InlineData(null, Level.Notice, "No blob")]
    [InlineData(0ul, Level.Alarm, "does not cover")]
    [InlineData(335ul, Level.Warning, "only 13 d 23 h")]
    [InlineData(336ul, Level.Good, "14 days")]
    [InlineData(ulong.MaxValue, Level.Good, "over 100 years")]
    public void A_balance_that_lasts_under_14_days_shows_a_warning(ulong? hours, Level level, string words)
    {
        BalanceOutlook outlook = BalanceOutlook.Of(
            new S3StatusBody(Key: null!, "", Balance: 1, CostPerEpoch: 1, hours, LastSnapshot: null, []), epochMs: 3_600_000);
        Assert.Equal(level, outlook.Level);
        Assert.Contains(words, outlook.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(7, Level.Good, "3/3 nodes")]
    [InlineData(1, Level.Warning, "2/3 nodes")]
    [InlineData(0, Level.Alarm, "2/3 nodes")]
    public void Object_health_counts_shards_and_not_just_nodes(int present, Level level, string label)
    {
        NodeSlivers[] nodes =
        [
            new(default, "a", [.. Enumerable.Range(0, 7)], [.. Enumerable.Range(0, present)]),
            new(default, "b", [7, 8], [7, 8]), new(default, "c", [9], [9]),
        ];
        ObjectSafety safety = ObjectSafety.Of(default, nodes, shardsToRead: 4);
        Assert.Equal((level, label), (safety.Level, safety.Label));
        Assert.EndsWith("Any 3 can rebuild it.", safety.Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public void Browsers_reach_S3_at_the_public_URL_or_at_the_dashboard_host()
    {
        Uri inside = new("http://127.0.0.1:9"), outside = new("https://s3.example");
        S3Location local = new() { FindLocal = () => inside }, proxied = local with { PublicUrl = outside };
        Assert.Equal("http://box.example:9", local.PolicySource("http://box.example:8/path/"));
        Assert.Equal((inside, outside), (proxied.Endpoint, proxied.ForBrowser("http://box.example")));
        Assert.Equal("http://box.example:*", new S3Location { FindLocal = static () => null }.PolicySource("http://box.example:8"));
        Assert.Null(new S3Location().PolicySource("http://box.example:8"));
    }

    [Theory]
    [InlineData(null, null, "--s3-url")]
    [InlineData(null, "it needs PostgreSQL", "S3 is off: it needs PostgreSQL.")]
    [InlineData("https://s3.example", null, "could read your key")]
    public async Task The_page_explains_why_sign_in_is_unavailable(string? url, string? obstacle, string words)
    {
        Use(new DashboardOptions(GatewayPort: null)
        {
            Gateway = new("http://localhost/files"),
            S3 = new(url is null ? null : new Uri(url), obstacle),
        });
        IRenderedComponent<BucketsPage> page = await ShowAsync<BucketsPage>();
        Assert.Contains(words, page.Find(".empty").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll("form"));
    }

    [Fact, Scenario]
    public async Task A_dashboard_without_local_S3_signs_in_remotely_and_shows_the_account_to_fund()
    {
        // Use a new network, because another test may already have funded the shared network's S3 account by storing a file.
        await using WalrusNetwork unused = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 4 });
        Use(new DashboardOptions(GatewayPort: null) { S3 = new((await unused.ListenAsync()).S3) });
        IRenderedComponent<BucketsPage> page = await ShowAsync<BucketsPage>(until: "form");
        await page.Find("input").ChangeAsync(new ChangeEventArgs { Value = unused.S3.AccessKey });
        await page.Find("[type=password]").ChangeAsync(new ChangeEventArgs { Value = unused.S3.SecretKey });
        await page.Find("form").SubmitAsync();
        Assert.Matches(
            "^walrus send-wal --to 0x[0-9a-f]{64} ", (await page.WaitForElementAsync(".cost pre", TimeSpan.FromSeconds(30))).TextContent);
    }

    [Theory]
    [InlineData("shared-public", true)]
    [InlineData("shared-private", false)]
    public async Task Only_a_public_file_is_shared_with_a_plain_URL(string bucket, bool isPublic)
    {
        CancellationToken stop = Xunit.TestContext.Current.CancellationToken;
        Uri s3 = (await Live.Network.ListenAsync()).S3;
        Use(new DashboardOptions(GatewayPort: null) { S3 = new(s3) });
        S3Session session = Services.GetRequiredService<S3Session>();
        await session.SignInAsync(Live.Network.S3.AccessKey, Live.Network.S3.SecretKey, stop);
        await session.Client.CreateBucketAsync(bucket, isPublic, stop);
        using HttpClient browser = new();
        using StringContent text = new("hello");
        (await browser.PutAsync(session.Presign(HttpMethod.Put, bucket, "a b.txt", TimeSpan.FromHours(1), []), text, stop)).Dispose();

        IRenderedComponent<BucketView> view = await ShowAsync<BucketView>(
            view => view.Add(it => it.Name, bucket).Add(it => it.File, "a b.txt"), until: ".file-head button");
        await view.Find(".file-head button").ClickAsync(new());
        Assert.Equal(
            isPublic ? [$"{s3}{bucket}/a%20b.txt"] : [], view.FindAll(".public input").Select(static input => input.GetAttribute("value")));
    }

    private void Use(DashboardOptions options) => Services.AddSingleton(options);
}
