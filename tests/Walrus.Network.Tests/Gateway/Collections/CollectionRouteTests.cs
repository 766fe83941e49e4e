using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Websites;
using Walrus.Network.Support.Gateway;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Collections;

[Collection(GatewayCollection.Name)]
public sealed partial class CollectionRouteTests(GatewayFixture fixture)
{
    private const string Html = "Accept: text/html";

    [Fact, Scenario]
    public async Task A_file_is_served_with_its_type_and_hash_and_supports_ranges_across_blobs()
    {
        byte[] large = GatewayFixture.Bytes(1, 4_000_000);
        BlobId id = (await fixture.Network.Walrus.Collections.PublishAsync([Text("7", "{}"), CollectionFile.FromBytes("v.mp4", large)])).Id;

        Answer whole = await GetAsync($"/v1/collections/{id}/v.mp4");
        Assert.Equal(large, whole.Body);
        Assert.Equal($"\"{Convert.ToHexStringLower(SHA256.HashData(large))}\"", whole["ETag"]);
        Assert.Equal(("video/mp4", "public, max-age=31536000, immutable"), (whole["Content-Type"], whole["Cache-Control"]));
        foreach ((int first, int last) in new[] { (0, 0), (1_834_000, 1_836_000), (100, 3_800_000), (3_999_990, 3_999_999) })
            Assert.Equal(large[first..(last + 1)], (await GetAsync($"/v1/collections/{id}/v.mp4", $"Range: bytes={first}-{last}")).Body);
        Assert.Equal(304, (await GetAsync($"/v1/collections/{id}/v.mp4", $"If-None-Match: {whole["ETag"]}")).Status);
        Assert.Equal("application/json", (await GetAsync($"/v1/collections/{id}/7"))["Content-Type"]);
    }

    // With ten shards, this file has four pieces.
    [Theory, Scenario]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_read_combines_cached_and_newly_loaded_pieces(int cached)
    {
        byte[] file = GatewayFixture.Bytes(100 + cached, 1_000_000);
        BlobId id = (await fixture.Network.Walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", file)])).Id;
        int middle = 125_000 + cached * 250_000;

        Assert.Equal([file[middle]], (await GetAsync($"/v1/collections/{id}/a", $"Range: bytes={middle}-{middle}")).Body);
        Assert.Equal(file[7..], (await GetAsync($"/v1/collections/{id}/a", "Range: bytes=7-")).Body);
        Assert.Equal(file, (await GetAsync($"/v1/collections/{id}/a")).Body);
    }

    [Fact]
    public async Task A_highly_fragmented_file_is_rejected_before_it_is_read()
    {
        WalrusClient walrus = fixture.Network.Walrus;
        BlobId blob = (await walrus.StoreAsync(new byte[1000])).BlobId;
        Chunk[] chunks = [.. Enumerable.Range(0, 100).Select(i => new Chunk(blob, 10 * i, 1, Chunk.HashOf([0])))];
        byte[] page = ManifestPage.ToBytes([new ManifestFile("a", "text/plain", chunks.Length, Chunk.HashOf(new byte[100]), chunks)]);
        BlobId id = (await walrus.StoreAsync(new ManifestRoot(1, 100, [new(blob, 1000)], [new("a", null, page)]).ToBytes())).BlobId;

        Answer refused = await GetAsync($"/v1/collections/{id}/a");
        Assert.Equal((400, true), (refused.Status, refused.Text.Contains("too many parts", StringComparison.Ordinal)));
        Assert.Equal(new byte[10], (await GetAsync($"/v1/collections/{id}/a", "Range: bytes=0-9")).Body);
    }

    [Fact]
    public async Task Names_with_special_characters_are_served_and_are_escaped_in_listings()
    {
        string[] names =
            ["a b", "100%", "%2F", "#?", "a+b", "<b>\"", "日本語", "caf\u00e9", "cafe\u0301", "back\\slash", "only-e\u0301"];
        BlobId id = await PublishAsync([.. names.Select(static name => ($"d/{name}", name))]);

        foreach (string name in names)
            Assert.Equal(name, (await GetAsync($"/v1/collections/{id}/d/{Uri.EscapeDataString(name)}")).Text);
        Assert.Equal("a+b", (await GetAsync($"/v1/collections/{id}/d/a+b")).Text);
        Assert.Equal("only-e\u0301", (await GetAsync($"/v1/collections/{id}/d/only-%C3%A9")).Text);
        string page = (await GetAsync($"/v1/collections/{id}/d/")).Text;
        Assert.Contains("<a href=\"%3Cb%3E%22\">&lt;b&gt;&quot;</a>", page, StringComparison.Ordinal);
        JsonElement listing = JsonElement.Parse((await GetAsync($"/v1/collections/{id}/d/", "Accept: application/json")).Text);
        IEnumerable<string> listed = listing.GetProperty("entries").EnumerateArray().Select(static entry => $"{entry.GetProperty("name")}");
        Assert.Equal(names.Order(StringComparer.Ordinal), listed);
        Assert.Equal("./d/?x=1", (await GetAsync($"/v1/collections/{id}/d?x=1"))["Location"]);
        Assert.Equal($"./{id}/", (await GetAsync($"/v1/collections/{id}"))["Location"]);
    }

    [Theory]
    [InlineData("Sec-Fetch-Mode: navigate")]
    [InlineData("Upgrade-Insecure-Requests: 1")]
    public async Task Only_a_browser_gets_error_pages_and_a_link_to_the_parent_folder(string browser)
    {
        string folder = $"/v1/collections/{await PublishAsync([("d/a", "a")])}/d/";

        Answer page = await GetAsync($"{folder}%3Cb%3E", Html, browser);
        Assert.Equal((404, "text/html; charset=utf-8"), (page.Status, page["Content-Type"]));
        Assert.Contains("d/&lt;b&gt;", page.Text, StringComparison.Ordinal);
        Assert.Contains("<h1>Bad Request</h1>", (await GetAsync("/v1/blobs/x", Html, browser)).Text, StringComparison.Ordinal);
        Assert.Equal(["../", "a"], LinksOf(await GetAsync(folder, Html, browser)));

        Assert.Equal("application/json", (await GetAsync($"{folder}b", Html))["Content-Type"]);
        Assert.Equal(["a"], LinksOf(await GetAsync(folder, Html)));

        static IEnumerable<string> LinksOf(Answer listing) =>
            listing.Text.Split("href=\"").Skip(1).Select(static rest => rest.Split('"')[0]);
    }

    [Fact]
    public async Task A_site_origin_applies_its_rules_in_order()
    {
        BlobId id = await PublishAsync(
            ("index.html", "app"), ("about.html", "about"), ("docs/index.html", "docs"),
            ("kept", "file"), ("forced", "file"), ("gone.html", "gone"),
            ("_redirects", "/kept /x\n/forced /y 307!\n/old/* /docs/:splat\n/beta/* /about.html 200\n/bye /gone.html 410"),
            ("_headers", "/*\n Cross-Origin-Opener-Policy: same-origin\n/docs/*\n Cache-Control: no-store"));
        string host = $"Host: {SiteHosts.LabelOf(id.Bytes)}.localhost";
        (string Path, string Outcome)[] expected =
        [
            ("/", "200 app"), ("/about", "200 about"), ("/docs", "302 ./docs/"), ("/docs/", "200 docs"), ("/kept", "200 file"),
            ("/forced?a=1", "307 /y?a=1"), ("/old/a", "301 /docs/a"), ("/beta/1.js", "200 about"),
            ("/bye", "410 gone"),
        ];
        foreach ((string path, string outcome) in expected)
            Assert.Equal(outcome, (await GetAsync(path, host)).Outcome);

        Assert.Equal(404, (await GetAsync("/assets/missing.js", host)).Status);
        Assert.Equal("200 app", (await GetAsync("/users/j.doe", host, Html)).Outcome);
        Assert.Equal("same-origin", (await GetAsync("/users/7", host, Html))["Cross-Origin-Opener-Policy"]);
        Assert.Equal("no-store", (await GetAsync("/docs/", host))["Cache-Control"]);
        Assert.Equal("200 file", (await GetAsync($"/v1/collections/{id}/forced")).Outcome);
        Assert.Equal(404, (await GetAsync($"/v1/collections/{id}/users/7", Html)).Status);
    }

    [Fact]
    public async Task Gateway_routes_are_not_reachable_at_an_origin()
    {
        BlobId id = await PublishAsync(("404.html", "lost"), ("index.html", "home"));
        string host = $"Host: {SiteHosts.LabelOf(id.Bytes)}.localhost";
        foreach (string path in (string[])["/v1/ledger/info", "/dev/v1/nodes", "/health", "/metrics", "/status", $"/v1/blobs/{id}"])
            Assert.Equal("404 lost", (await GetAsync(path, host, "Range: bytes=0-0")).Outcome);
        Assert.Equal(405, (await SendAsync(fixture.Http, HttpMethod.Put, "/v1/blobs", host)).Status);
        Assert.Equal(200, (await GetAsync("/v1/ledger/info", "Host: gateway.localhost")).Status);
    }

    [Fact]
    public async Task Compressed_builds_get_a_content_encoding_and_archives_are_sent_unchanged()
    {
        BlobId id = await PublishAsync(
            ("a.js", "plain"), ("a.js.br", "brotli"), ("a.js.gz", "gzip"), ("game.wasm.br", "wasm"), ("rows.csv.gz", "rows"));
        string host = $"Host: {SiteHosts.LabelOf(id.Bytes)}.localhost";

        Assert.Equal(("brotli", "br", "text/javascript; charset=utf-8"), await DescribeAsync("/a.js", host, "Accept-Encoding: gzip, br"));
        Assert.Equal(
            ("gzip", "gzip", "text/javascript; charset=utf-8"), await DescribeAsync("/a.js", host, "Accept-Encoding: gzip, br;q=0"));
        Assert.Equal(("plain", null, "text/javascript; charset=utf-8"), await DescribeAsync("/a.js", host));
        Assert.Equal(("wasm", "br", "application/wasm"), await DescribeAsync("/game.wasm.br", host));
        Assert.Equal(("rows", null, "application/gzip"), await DescribeAsync("/rows.csv.gz", host, "Accept-Encoding: gzip"));
        Assert.Null((await DescribeAsync($"/v1/collections/{id}/a.js", "Accept-Encoding: br")).Coding);

        async Task<(string, string? Coding, string?)> DescribeAsync(string path, params string[] headers) =>
            await GetAsync(path, headers) is var answer ? (answer.Text, answer["Content-Encoding"], answer["Content-Type"]) : default;
    }

    [Fact]
    public async Task Sites_are_served_under_the_configured_wildcard_domain_and_names()
    {
        BlobId id = await PublishAsync(("index.html", "named"));
        FrozenDictionary<string, Bytes32> names = SiteHosts.TryParseNames($"docs={id},www.example.org={id}")!;
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, options => options with { Sites = new SiteHosts(SiteDomain.TryParse("https://sites.example"), names) });

        Answer origin = await SendAsync(gateway.Http, HttpMethod.Get, $"/v1/origins/{id}");
        Uri url = new(JsonElement.Parse(origin.Text).GetProperty("url").GetString()!);
        Assert.Matches("^https://[0-9a-z]{50}\\.sites\\.example/$", url.AbsoluteUri);
        string[] hosts = [url.Host, url.Host.ToUpperInvariant(), "docs.sites.example", "docs.localhost:1", "www.example.org."];
        foreach (string host in hosts)
            Assert.Equal("200 named", (await SendAsync(gateway.Http, HttpMethod.Get, "/", $"Host: {host}")).Outcome);
        foreach (string host in hosts)
        {
            Answer page = await SendAsync(gateway.Http, HttpMethod.Get, "/", $"Host: {host}");
            Assert.Matches(host.Length == url.Host.Length ? "immutable" : "max-age=0", page["Cache-Control"]);
        }

        foreach (string host in (string[])["other.sites.example", "a.docs.sites.example", $"{new string('z', 50)}.sites.example"])
            Assert.Equal(404, (await SendAsync(gateway.Http, HttpMethod.Get, "/v1/ledger/info", $"Host: {host}")).Status);
        Answer remote = await GetAsync($"/v1/origins/{id}", "Host: far.example");
        Assert.Contains($"http://far.example/v1/collections/{id}/", remote.Text, StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public async Task A_site_update_causes_no_404s_and_the_old_files_expire_after_a_day()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 7, Epoch = TimeSpan.FromDays(2) });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        await using SocketGateway gateway = await SocketGateway.StartAsync(network);
        BlobId first = await PublishVersionAsync("1.js"), second = await PublishVersionAsync("2.js");
        WalrusSite site = await walrus.Sites.CreateAsync(first, "app");
        string host = $"Host: {(await walrus.Sites.GetUrlAsync(site.Id)).Host}";

        Task moving = walrus.Sites.MoveAsync(site.Id, second);
        for (string script = ""; script != "2.js";)
        {
            script = (await VisitAsync("/")).Text;
            Assert.Equal("200 code", (await VisitAsync($"/{script}")).Outcome);
        }

        await moving;
        Assert.Equal("200 code", (await VisitAsync("/1.js")).Outcome);
        Assert.Equal("public, max-age=0, must-revalidate", (await VisitAsync("/"))["Cache-Control"]);
        await network.Clock.AdvanceAsync(TimeSpan.FromHours(25));
        Assert.Equal(404, (await VisitAsync("/1.js")).Status);

        await walrus.Sites.RollBackAsync(site.Id);
        await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.DeleteAsync(first));
        await walrus.Collections.DeleteAsync(second);
        Assert.Equal(("200 1.js", 404), ((await VisitAsync("/")).Outcome, (await VisitAsync("/2.js")).Status));
        Assert.Equal(404, (await SendAsync(gateway.Http, HttpMethod.Get, $"/v1/collections/{second}/2.js")).Status);

        async Task<BlobId> PublishVersionAsync(string script) =>
            (await walrus.Collections.PublishAsync([Text("index.html", script), Text(script, "code")])).Id;

        Task<Answer> VisitAsync(string path) => SendAsync(gateway.Http, HttpMethod.Get, path, host);
    }

    private static CollectionFile Text(string path, string text) => CollectionFile.FromBytes(path, Encoding.UTF8.GetBytes(text));

    private static async Task<Answer> SendAsync(HttpClient gateway, HttpMethod method, string path, params string[] headers)
    {
        using HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = gateway.BaseAddress };
        using HttpRequestMessage request = new(method, path);
        foreach (string[] header in headers.Select(static header => header.Split(": ", 2)))
            request.Headers.Add(header[0], header[1]);
        using HttpResponseMessage answer = await http.SendAsync(request);
        Dictionary<string, string> all = answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated)
            .ToDictionary(static header => header.Key, static header => $"{header.Value}");
        return new Answer((int)answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(), all);
    }

    private Task<Answer> GetAsync(string path, params string[] headers) => SendAsync(fixture.Http, HttpMethod.Get, path, headers);

    private async Task<BlobId> PublishAsync(params (string Path, string Text)[] files) =>
        (await fixture.Network.Walrus.Collections.PublishAsync(files.Select(static file => Text(file.Path, file.Text)))).Id;

    private sealed record Answer(int Status, byte[] Body, Dictionary<string, string> Headers)
    {
        public string Text => Encoding.UTF8.GetString(Body);

        public string Outcome => $"{Status} {this["Location"] ?? Text}";

        public string? this[string header] => Headers.GetValueOrDefault(header);
    }
}
