using System.Net;
using System.Text.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Publishing;

/// <summary>Tests site lifetimes. An epoch lasts one hour, so 30 days is far longer than the maximum storage period.</summary>
public sealed class SiteLifetimeTests(LiveNetwork live) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private LiveNetwork _live = live;
    private string? _wallet;
    private int _version;

    private string[] Publish => ["publish", _folder.Of("site"), "--state", _folder.Of("state"), "--epochs", "2"];

    private string[] Update => [.. Publish, "--site", "demo"];

    private string[] Shorten => [.. Update, "--allow-shorter"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_update_that_may_shorten_a_kept_site_reports_both_dates_and_a_working_remedy()
    {
        JsonElement first = await PublishKeptSiteAsync();
        Assert.False((await JsonAsync([.. Update, "--dry-run"])).TryGetProperty("shortened", out _));
        Assert.False((await JsonAsync(Update)).TryGetProperty("shortened", out _));

        Edit();
        JsonElement planned = await JsonAsync([.. Shorten, "--dry-run"]);
        CliRun run = await RunAsync([.. Shorten, "--json"]);
        JsonElement second = JsonElement.Parse(run.Out);
        JsonElement shortened = second.GetProperty("shortened");
        Assert.Equal(Text(first, "keptUntil"), Text(shortened, "previousEnd"));
        Assert.Equal(Text(second, "expiresOn"), Text(shortened, "end"));
        Assert.Equal(Text(planned, "shortened"), Text(second, "shortened"));
        string[] warning = ["Site demo", Date(first, "keptUntil"), Date(second, "expiresOn"), Text(shortened, "remedy")];
        Assert.All(warning, words => Assert.Contains(words, run.Error, StringComparison.Ordinal));

        await JsonAsync(Text(shortened, "remedy").Split(' ')[1..]);
        Assert.InRange(KeptEnd(await GetSiteAsync()) - KeptEnd(first), 0, 24);
    }

    [Fact]
    public async Task An_update_that_would_shorten_a_kept_site_fails_before_anything_is_stored_or_spent()
    {
        JsonElement first = await PublishKeptSiteAsync();
        string balance = Text(await JsonAsync(["balance"]), "balance");
        Edit();
        foreach (string[] command in (string[][])[Update, [.. Update, "--yes"], [.. Update, "--dry-run"]])
            (await RunAsync(command, answer: "y")).AssertFails(1, "Site demo", Date(first, "keptUntil"), "--keep same", "--allow-shorter");

        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
        Assert.Single((await JsonAsync(["collection", "list"])).EnumerateArray());
        Assert.Equal(Text(first, "collectionId"), Text(await GetSiteAsync(), "collectionId"));
    }

    [Fact]
    public async Task A_site_that_is_not_kept_passes_its_end_on_unless_the_command_names_a_lifetime()
    {
        await using LiveNetwork own = new(new() { Nodes = 1, Shards = LiveNetwork.Shards, Epoch = TimeSpan.FromDays(1) });
        _live = own;
        string[] update = ["publish", _folder.Of("site"), "--state", _folder.Of("state"), "--site", "demo"];
        Edit();
        string shortLived = Text(await JsonAsync(Publish), "collectionId");
        Edit();
        string end = Text(await JsonAsync([.. update, "--epochs", "40"]), "endEpoch");

        Edit();
        Assert.Equal(end, Text(await JsonAsync(update), "endEpoch"));
        string[] move = ["site", "move", "demo", shortLived];
        string extend = $"collection extend {shortLived} --end-epoch {end}", balance = Text(await JsonAsync(["balance"]), "balance");
        (await RunAsync(move)).AssertFails(1, "Site demo lasts until", extend, $"walrus keep {shortLived} --for", "--allow-shorter");
        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
        await JsonAsync(extend.Split(' '));
        Assert.Equal(end, Text(await JsonAsync(move), "endEpoch"));
        Edit();
        Assert.Equal(long.Parse(end, provider: null) - 38, (await JsonAsync(Update)).GetProperty("endEpoch").GetInt64());
    }

    [Fact]
    public async Task A_move_pays_nothing_for_a_shorter_collection_or_for_the_site_of_another_account()
    {
        Edit();
        string shorter = Text(await JsonAsync(Publish), "collectionId");
        Edit();
        string site = Text(await JsonAsync([.. Publish[..^1], "9", "--site", "demo"]), "siteId");
        using WalrusAccount account = WalrusAccount.FromFile(_wallet!);
        using WalrusClient walrus = (await _live.GetAsync()).CreateClient(new() { Account = account });
        ulong before = await walrus.Account.GetBalanceAsync();
        WalrusException refusal =
            await Assert.ThrowsAsync<WalrusException>(() => walrus.Sites.MoveAsync(ObjectId.Parse(site), BlobId.Parse(shorter)));
        Assert.Matches("Site demo lasts until.*ExtendAsync.*allowShorter", refusal.Message);
        Assert.Equal(before, await walrus.Account.GetBalanceAsync());

        _wallet = await _live.CreateWalletAsync();
        string balance = Text(await JsonAsync(["balance"]), "balance");
        (await RunAsync(["site", "move", site, shorter, "--keep", "30d", "--yes"])).AssertFails(1, "has no site");
        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
    }

    [Fact]
    public async Task The_keep_same_option_restores_the_end_date_after_an_update_without_it()
    {
        JsonElement first = await PublishKeptSiteAsync();
        Edit();
        JsonElement second = await JsonAsync([.. Update, "--keep", "same"]);
        Assert.Equal((KeptEnd(first), false), (KeptEnd(second), second.TryGetProperty("shortened", out _)));

        Edit();
        await JsonAsync(Shorten);
        Assert.Equal(KeptEnd(first), KeptEnd(await JsonAsync([.. Update, "--keep", "same"])));

        Edit();
        JsonElement shorter = await JsonAsync([.. Update, "--keep", "10d"]);
        Assert.Equal(Text(shorter, "keptUntil"), Text(shorter.GetProperty("shortened"), "end"));
    }

    [Fact]
    public async Task A_rollback_shortens_a_kept_site_only_on_request_and_accepts_the_keep_same_option()
    {
        Edit();
        await JsonAsync(Update);
        JsonElement kept = await PublishKeptSiteAsync();
        string[] rollback = ["site", "rollback", "demo"];
        (await RunAsync(rollback)).AssertFails(1, Date(kept, "keptUntil"), "--keep same", "--allow-shorter");
        JsonElement shortened = (await JsonAsync([.. rollback, "--allow-shorter"])).GetProperty("shortened");
        Assert.Equal(Text(kept, "keptUntil"), Text(shortened, "previousEnd"));
        (await RunAsync(rollback)).AssertDone();

        (await RunAsync([.. rollback, "--keep", "same"], answer: "n")).AssertFails(1, "Cancelled");
        JsonElement back = await JsonAsync([.. rollback, "--keep", "same"]);
        Assert.Equal((Text(kept, "collectionId"), KeptEnd(kept)), (Text(back, "previousCollectionId"), KeptEnd(back)));
    }

    [Fact]
    public async Task An_invalid_keep_request_spends_nothing()
    {
        Edit();
        (await RunAsync([.. Update, "--keep", "same"])).AssertFails(1, "needs an existing site", "--keep 5y");
        string id = Text(await JsonAsync(Update), "collectionId");
        string pack = (await JsonAsync(["collection", "blobs", id]))[0].GetString()!;
        string balance = Text(await JsonAsync(["balance"]), "balance");

        (await RunAsync([.. Update, "--keep", "same"])).AssertFails(1, "neither site demo nor its previous version is kept");
        (await RunAsync([.. Update, "--keep", "equal"])).AssertFails(2, "or 'same'");
        (await RunAsync(["keep", "other", "--for", "1y"])).AssertFails(1, "has no site 'other'");
        (await RunAsync(["site", "move", "demo", pack, "--keep", "1y"])).AssertFails(1, "is not a collection");
        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
    }

    [Fact]
    public async Task Lists_show_the_kept_date_after_the_original_copy_has_expired()
    {
        await using LiveNetwork own = new(new WalrusNetworkOptions { Nodes = 1, Shards = LiveNetwork.Shards });
        _live = own;
        Edit();
        JsonElement keptLater = await JsonAsync(["keep", Text(await JsonAsync(Publish), "collectionId"), "--for", "20d"]);
        Edit();
        JsonElement keptAtOnce = await JsonAsync([.. Publish, "--keep", "30d"]);
        Edit();
        await JsonAsync(Update);
        string[] list = ["collection", "list"];
        Assert.Equal(["stored", "kept", "kept"], (await JsonAsync(list)).EnumerateArray().Select(static row => Text(row, "state")));

        await (await own.GetAsync()).Clock.AdvanceEpochsAsync(3);
        Assert.Equal([KeptEnd(keptLater), KeptEnd(keptAtOnce)], (await JsonAsync(list)).EnumerateArray().Select(KeptEnd));
        Assert.Contains($"epoch {KeptEnd(keptLater)} (kept)", (await RunAsync(list)).Out, StringComparison.Ordinal);
        Assert.Equal("gone", Text(await GetSiteAsync(), "state"));
    }

    [Fact]
    public async Task Another_account_can_keep_a_site_by_id_and_sees_it_listed_as_unverified()
    {
        await PublishKeptSiteAsync();
        Edit();
        JsonElement site = await JsonAsync(Shorten);
        _wallet = await _live.CreateWalletAsync();
        await JsonAsync(["keep", Text(site, "siteId"), "--for", "30d"]);

        JsonElement row = Assert.Single((await JsonAsync(["collection", "list"])).EnumerateArray());
        Assert.Equal((Text(site, "collectionId"), "unverified"), (Text(row, "collectionId"), Text(row, "ownership")));
    }

    [Fact]
    public async Task Collection_list_inspects_at_most_ten_unverified_collections()
    {
        // The last two versions count as verified, because the site refers to them.
        for (int version = 0; version < 13; version++)
            await PublishKeptSiteAsync();
        string[] states = [.. (await JsonAsync(["collection", "list"])).EnumerateArray().Select(static row => Text(row, "state"))];
        Assert.Equal([.. Enumerable.Repeat("kept", 12), "unknown"], states.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Site_and_collection_lists_report_content_as_gone_if_a_pack_was_deleted()
    {
        Edit();
        string id = Text(await JsonAsync(Update), "collectionId");
        string pack = (await JsonAsync(["collection", "blobs", id]))[0].GetString()!;
        await JsonAsync(["delete", "--blob-ids", pack, "--yes", "--no-status-check"]);
        Assert.Equal("gone", Text(await GetSiteAsync(), "state"));
        Assert.Equal("gone", Text((await JsonAsync(["collection", "list"]))[0], "state"));
    }

    [Fact]
    public async Task A_site_that_was_shortened_on_request_is_updated_without_the_option_afterwards()
    {
        await PublishKeptSiteAsync();
        Edit();
        await JsonAsync(Shorten);
        Edit();
        Assert.False((await JsonAsync(Update)).TryGetProperty("shortened", out _));
    }

    [Fact]
    public async Task The_keep_same_option_requires_max_cost_if_a_third_party_funded_the_site_for_decades()
    {
        string id = Text(await PublishKeptSiteAsync(), "collectionId");
        CliRun gift = await _live.RunAsync("keep", id, "--for", "50y", "--json", "--wallet", await _live.CreateWalletAsync());
        Edit();
        string next = Text(await JsonAsync(Publish), "collectionId");
        string balance = Text(await JsonAsync(["balance"]), "balance");

        string[][] commands = [Update, ["site", "move", "demo", next]];
        foreach (string[] command in commands)
        {
            (await RunAsync([.. command, "--keep", "same"])).AssertFails(1, "needs --max-cost");
            (await RunAsync([.. command, "--keep", "same", "--max-cost", "0.001"])).AssertFails(1, "--max-cost is 0.001 WAL");
            (await RunAsync([.. command, "--max-cost", "1"])).AssertFails(1, "needs --keep");
        }

        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
        Assert.Equal(KeptEnd(JsonElement.Parse(gift.Out)), KeptEnd(await JsonAsync([.. Update, "--keep", "same", "--max-cost", "50"])));
    }

    [Fact]
    public async Task The_keep_same_option_is_rejected_until_a_price_spike_ends()
    {
        await using LiveNetwork own = new(new WalrusNetworkOptions { Nodes = 1, Shards = LiveNetwork.Shards });
        _live = own;
        JsonElement first = await PublishKeptSiteAsync();
        Edit();
        await SetPriceAsync("--storage-price", "5000");
        (await RunAsync([.. Update, "--keep", "same"])).AssertFails(1, "price spike");
        await SetPriceAsync("--storage-price", "100");
        Assert.Equal(KeptEnd(first), KeptEnd(await JsonAsync([.. Update, "--keep", "same"])));
    }

    [Fact]
    public async Task Lists_report_an_unknown_state_instead_of_paying_for_reads()
    {
        await using LiveNetwork own = new(new WalrusNetworkOptions { Nodes = 1, Shards = LiveNetwork.Shards });
        _live = own;
        await PublishKeptSiteAsync();
        await SetPriceAsync("--read-price", "1000");
        string balance = Text(await JsonAsync(["balance"]), "balance");
        foreach (string kind in (string[])["site", "collection"])
        {
            JsonElement row = (await JsonAsync([kind, "list", "--pay-up-to", "1"]))[0];
            Assert.Equal(("unknown", "Reading its manifest has a price."), (Text(row, "state"), Text(row, "reason")));
        }

        Assert.Equal(balance, Text(await JsonAsync(["balance"]), "balance"));
    }

    [Fact]
    public async Task The_gateway_paginates_the_collections_that_an_account_has_kept()
    {
        string[] kept = [Text(await PublishKeptSiteAsync(), "collectionId"), Text(await PublishKeptSiteAsync(), "collectionId")];
        using WalrusAccount account = WalrusAccount.FromFile(_wallet!);
        HttpClient gateway = (await _live.GetAsync()).Gateway;

        JsonElement first = JsonElement.Parse(await gateway.GetStringAsync(Page("")));
        JsonElement last = JsonElement.Parse(await gateway.GetStringAsync(Page($"&after={Text(first, "after")}")));
        string[] listed = [Text(first.GetProperty("objects")[0], "blobId"), Text(last.GetProperty("objects")[0], "blobId")];
        Assert.Equal(kept.Order(), listed.Order());
        Assert.Equal(JsonValueKind.Null, last.GetProperty("after").ValueKind);
        using HttpResponseMessage both = await gateway.GetAsync(Page($"&owner={account.Address}"));
        Assert.Equal(HttpStatusCode.BadRequest, both.StatusCode);

        Uri Page(string query) => new($"/v1/collections?keptBy={account.Address}&limit=1{query}", UriKind.Relative);
    }

    [Fact]
    public async Task A_site_whose_version_is_unreadable_is_listed_and_updated_by_the_date_of_its_root()
    {
        string root = $"/v1/blobs/{Text(await PublishKeptSiteAsync(), "collectionId")}";
        string missing = $"/v1/blobs/{default(BlobId)}";
        CliRun list = await RunRewrittenAsync(root, missing, ["site", "list"]);
        Assert.Contains("covers only its root", list.Error, StringComparison.Ordinal);
        Assert.Contains("(at most)", list.Out, StringComparison.Ordinal);

        Edit();
        (await RunRewrittenAsync(root, missing, Update)).AssertFails(1, "Site demo is kept until");
        Assert.Equal(0, (await RunRewrittenAsync(root, missing, [.. Update, "--keep", "same"])).ExitCode);
    }

    [Fact]
    public async Task The_library_shortens_a_kept_site_only_on_request_and_the_date_can_be_restored()
    {
        JsonElement first = await PublishKeptSiteAsync();
        using WalrusAccount account = WalrusAccount.FromFile(_wallet!);
        using WalrusClient walrus = (await _live.GetAsync()).CreateClient(new() { Account = account });
        Edit();
        PublishedCollection next = await walrus.Collections.PublishAsync(_folder.Of("site"), new() { Epochs = 2 });
        await walrus.StoreAsync(await walrus.ReadAllBytesAsync(next.Id), new() { Epochs = 40, Permanent = true });

        var site = ObjectId.Parse(Text(first, "siteId"));
        WalrusException refusal = await Assert.ThrowsAsync<WalrusException>(() => walrus.Sites.MoveAsync(site, next.Id));
        Assert.Equal(Text(first, "collectionId"), $"{(await walrus.Sites.GetAsync(site)).CollectionId}");

        WalrusSite moved = await walrus.Sites.MoveAsync(site, next.Id, allowShorter: true);
        SiteShortening change = moved.Shortened!;
        Assert.Equal((KeptEnd(first), next.Status.EndEpoch), ((long)change.PreviousEndEpoch.Value, change.EndEpoch));
        Assert.Matches($"{change.PreviousEnd:u}.*{change.End:u}.*KeepUntilAsync.*allowShorter", refusal.Message);
        Assert.Equal(await walrus.Sites.GetAsync(moved.Id), moved);

        await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.KeepUntilAsync(next.Id, new Epoch(1)));
        await walrus.Collections.KeepUntilAsync(next.Id, change.PreviousEndEpoch);
        Assert.Null((await walrus.Sites.RollBackAsync(moved.Id)).Shortened);
        Assert.Null((await walrus.Sites.RollBackAsync(moved.Id)).Shortened);
    }

    private static string Text(JsonElement json, string name) => json.GetProperty(name).ToString();

    private static string Date(JsonElement json, string name) => HumanText.Time(json.GetProperty(name).GetDateTimeOffset());

    private static long KeptEnd(JsonElement json) => json.GetProperty("keptUntilEpoch").GetInt64();

    /// <summary>Writes a version that no other test publishes.</summary>
    private void Edit()
    {
        string site = Directory.CreateDirectory(_folder.Of("site")).FullName;
        File.WriteAllText(Path.Join(site, "index.html"), $"{TestContext.Current.Test!.TestDisplayName} {++_version}");
    }

    private Task<JsonElement> PublishKeptSiteAsync()
    {
        Edit();
        return JsonAsync([.. Update, "--keep", "30d"]);
    }

    private async Task SetPriceAsync(string option, string price)
    {
        (await _live.RunAsync("node", "set-votes", "node-0", option, price, "--keys", _live.WriteKeys())).AssertDone();
        await (await _live.GetAsync()).Clock.AdvanceEpochsAsync(2);
    }

    private async Task<JsonElement> GetSiteAsync() => Assert.Single((await JsonAsync(["site", "list"])).EnumerateArray());

    private async Task<CliRun> RunAsync(string[] arguments, string? answer = null) =>
        await _live.RunAsync(answer, [.. arguments, "--wallet", _wallet ??= await _live.CreateWalletAsync()]);

    private async Task<JsonElement> JsonAsync(string[] arguments)
    {
        CliRun run = await RunAsync([.. arguments, "--json"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonElement.Parse(run.Out);
    }

    private async Task<CliRun> RunRewrittenAsync(string text, string replacement, string[] arguments)
    {
        using UrlRewriter gateway = new(await _live.CreateHandlerAsync(), text, replacement);
        return await Task.Run(() => CliRun.Of(gateway, [.. arguments, "--wallet", _wallet!]));
    }

    private sealed class UrlRewriter(HttpMessageHandler gateway, string text, string replacement) : DelegatingHandler(gateway)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.RequestUri = new Uri(request.RequestUri!.AbsoluteUri.Replace(text, replacement, StringComparison.Ordinal));
            return base.SendAsync(request, cancellationToken);
        }
    }
}
