using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Walrus.Client.Collections;
using Walrus.Client.Quilts;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Websites;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Collections;

/// <summary>Tests the web server behavior that browsers, frameworks and data tools rely on.</summary>
public sealed partial class CollectionRouteTests
{
    private const string Script = "Sec-Fetch-Dest: script";

    [Fact]
    public async Task Only_subresource_requests_fall_back_to_the_previous_site_version()
    {
        using WalrusAccount account = await fixture.Network.CreateAccountAsync();
        using WalrusClient walrus = fixture.Network.CreateClient(new() { Account = account });
        string[] removed = ["gone.html", "moved.html", "moved.js", "hidden.js", "app/a.js", "a.js", "a.wasm", "a.png", "a.csv", "c/1"];
        BlobId first = await PublishAsync([.. removed.Select(static path => (path, "old"))]);
        BlobId second = await PublishAsync(
            ("index.html", "new"), ("404.html", "lost"), ("_headers", "/*\n Cache-Control: max-age=9"),
            ("_redirects", "/moved* /there\n/hidden.js /404.html 404!\n/app/* /index.html 200"));
        ObjectId site = (await walrus.Sites.CreateAsync(first)).Id;
        await walrus.Sites.MoveAsync(site, second);

        const string Fetch = "Sec-Fetch-Dest: empty", Old = "200 old", Lost = "404 lost";
        (string Path, string Header, string Outcome)[] expected =
        [
            ("/a.js", Script, Old), ("/app/a.js", Script, Old), ("/a.wasm", Fetch, Old),
            ("/a.png", "Sec-Fetch-Dest: image", Old), ("/a.png", "Accept: image/webp,*/*", Old),
            ("/a.js", Html, Lost), ("/a.js", "Sec-Fetch-Mode: navigate", Lost), ("/a.js", "Sec-Fetch-Site: same-site", Lost),
            ("/gone.html", Html, Lost), ("/gone.html", Script, Lost), ("/hidden.js", Script, Lost),
            ("/c/1", Fetch, Lost), ("/a.csv", "Accept: */*", Lost),
            ("/moved.html", Html, "301 /there"), ("/moved.js", Script, "301 /there"),
        ];
        string host = HostOf(site.Bytes);
        foreach ((string path, string header, string outcome) in expected)
        {
            Assert.Equal((path, header, outcome), (path, header, (await GetAsync(path, host, header)).Outcome));
            Assert.Equal(404, (await GetAsync($"/v1/sites/{site}{path}", header)).Status);
        }

        Assert.Equal("no-store", (await GetAsync("/a.js", host, Script))["Cache-Control"]);
        Assert.Matches("max-age=0", (await GetAsync("/moved", host))["Cache-Control"]);
    }

    [Fact]
    public async Task A_site_never_sends_its_password_or_proxy_control_headers()
    {
        string[] names = ["Basic-Auth", "X-Accel-Redirect", "x-accel-expires", "X-Sendfile", "Surrogate-Control", "CDN-Cache-Control"];
        string headers = $"/*\n X-Fine: 1\n{string.Concat(names.Select(static name => $" {name}: guest:word\n"))}";
        string host = await StoreUncheckedAsync(Text("_headers", headers), Text("index.html", "open"));

        Answer page = await GetAsync("/", host);
        Assert.Equal("1", page["X-Fine"]);
        Assert.DoesNotContain("guest:word", page.Headers.Values);
        Assert.Equal(404, (await GetAsync("/_headers", host)).Status);
    }

    [Fact, Scenario]
    public async Task Rule_files_work_in_any_encoding_and_with_any_line_endings()
    {
        var files = Encodings("/a /b\r/é /new\r\n").Zip(Encodings("# é\r/*\r X-Fine: 1\r"));
        foreach ((byte[] redirects, byte[] headers) in files)
        {
            string host = await StoreUncheckedAsync(
                CollectionFile.FromBytes("_headers", headers), CollectionFile.FromBytes("_redirects", redirects), Text("f", "f"));
            Assert.Equal("301 /new", (await GetAsync("/%C3%A9", host)).Outcome);
            Assert.Equal("1", (await GetAsync("/f", host))["X-Fine"]);
        }

        static IEnumerable<byte[]> Encodings(string text) => SavedText.InEveryEncoding(text).Concat(SavedText.WithoutMark(text));
    }

    [Fact]
    public async Task The_first_matching_rule_applies_and_a_missing_target_returns_404()
    {
        BlobId id = await PublishAsync(
            ("open/a", "file"), ("@closed/a", "file"), ("other", "file"),
            ("_redirects", "/open/* /open/:splat 200\n/old /new\n/@closed/* /none 404!\n/* /away/:splat 302!"));
        string host = HostOf(id.Bytes);

        Assert.Equal("200 file", (await GetAsync("/open/a", host)).Outcome);
        Assert.Equal("301 /new", (await GetAsync("/old", host)).Outcome);
        Assert.Equal("302 /away/other", (await GetAsync("/other", host)).Outcome);
        Assert.Equal("302 /away/a=1%2F2", (await GetAsync("/a=1%2F2", host)).Outcome);
        foreach (string path in (string[])["/@closed/a", "/%40closed%2Fa"])
            Assert.Equal(404, (await GetAsync(path, host)).Status);
    }

    [Fact]
    public async Task Listing_links_escape_only_unsafe_characters()
    {
        BlobId id = await PublishAsync(("année=1,2+3/a", "1"), ("it's&a b", "2"), ("javascript:x", "3"), ("year=2024/a", "4"));

        string page = (await GetAsync($"/v1/collections/{id}/")).Text;
        IEnumerable<string> links = page.Split("href=\"").Skip(1).Select(static rest => rest.Split('"')[0]);
        Assert.Equal(["année=1,2+3/", "it%27s%26a%20b", "javascript%3Ax", "year=2024/"], links);
        Assert.Equal("302 ./year=2024/", (await GetAsync($"/v1/collections/{id}/year=2024")).Outcome);
    }

    [Fact]
    public async Task A_missing_file_falls_back_to_the_index_page_only_for_html_requests()
    {
        string host = HostOf((await PublishAsync(("index.html", "app"), ("c/0", "chunk"))).Bytes);
        Assert.Equal(404, (await GetAsync("/c/1", host, "Accept: */*")).Status);
        Assert.Equal("200 app", (await GetAsync("/c/1", host, Html)).Outcome);
    }

    [Fact]
    public async Task Extra_slashes_in_a_path_are_tolerated()
    {
        BlobId id = await PublishAsync(("index.html", "app"), ("blog.html", "blog"), ("blog/[id]/a.js", "code"));
        string host = HostOf(id.Bytes);

        Assert.Equal("200 code", (await GetAsync($"/v1/collections/{id}//blog//%5Bid%5D/a.js")).Outcome);
        Assert.Equal("200 code", (await GetAsync($"{fixture.Http.BaseAddress}/blog///[id]/a.js", host)).Outcome);
        Assert.Equal("302 /blog?p=2", (await GetAsync("/blog/?p=2", host, Html)).Outcome);
        Assert.Equal("200 blog", (await GetAsync("/blog", host)).Outcome);
    }

    [Fact]
    public async Task An_origin_uses_the_default_cors_headers_unless_it_sets_its_own()
    {
        const string Origin = "Access-Control-Allow-Origin", Exposed = "Access-Control-Expose-Headers";
        BlobId id = await PublishAsync(("d/a", "data"), ("own", "own"), ("_headers", $"/own\n {Origin}: https://a.example"));
        string host = HostOf(id.Bytes);
        string? exposed = (await GetAsync($"/v1/collections/{id}/d/a"))[Exposed];

        foreach (string path in (string[])["/d/a", "/d/", "/d", "/missing"])
        {
            Answer response = await GetAsync(path, host);
            Assert.Equal(("*", exposed), (response[Origin], response[Exposed]));
        }

        Answer preflight = await SendAsync(fixture.Http, HttpMethod.Options, "/d/a", host, "Access-Control-Request-Headers: authorization");
        Assert.Equal((204, "*", "authorization"), (preflight.Status, preflight[Origin], preflight["Access-Control-Allow-Headers"]));
        Assert.Equal("https://a.example", (await GetAsync("/own", host))[Origin]);
    }

    [Fact]
    public async Task A_compressed_file_is_sent_as_stored_if_the_uncompressed_file_also_exists()
    {
        BlobId id = await PublishAsync(("App.wasm", "plain"), ("App.wasm.gz", "packed"));
        Answer packed = await GetAsync("/App.wasm.gz", HostOf(id.Bytes), "Accept-Encoding: gzip");
        Assert.Equal(("packed", null, "application/gzip"), (packed.Text, packed["Content-Encoding"], packed["Content-Type"]));
    }

    [Fact]
    public async Task Content_types_and_character_sets_are_corrected_when_serving()
    {
        const string Unknown = "application/octet-stream", Utf8Page = "text/html; charset=utf-8";
        (CollectionFile File, string Type)[] expected =
        [
            (Text("a.m3u8", "1"), "application/vnd.apple.mpegurl"), (Text("a.ts", "1"), "video/mp2t"),
            (Text("a.mpd", "1"), "application/dash+xml"), (Text("a.xsl", "1"), "text/xml"), (Text("a.ics", "1"), "text/calendar"),
            (Text("a.cjs", "1"), "text/javascript; charset=utf-8"), (Text("a.TIF", "1"), "image/tiff"),
            (Text("8", "\ufeff{}"), Unknown), (Text("9", ""), Unknown),
            (Text("own.ts", "1") with { ContentType = "text/plain" }, "text/plain"),
            (Text("own.html", "1") with { ContentType = Unknown }, Unknown),
            (Text("sjis.html", "<META http-equiv=content-type content=\"text/html; charset=Shift_JIS\">"), "text/html"),
            (Text("latin.css", "@charset \"iso-8859-1\";"), "text/css"),
            (CollectionFile.FromBytes("latin.csv", Encoding.Latin1.GetBytes("café,1")), "text/csv"),
            (CollectionFile.FromBytes("chunks.csv", [0xff, .. GatewayFixture.Bytes(5, 1_000_000)]), "text/csv"),
            (Text("utf.html", "<meta charSet=\"UTF-8\"/>"), Utf8Page), (Text("cut.html", $"a{new string('é', 600)}"), Utf8Page),
        ];
        BlobId id = (await fixture.Network.Walrus.Collections.PublishAsync(expected.Select(static entry => entry.File))).Id;

        foreach ((CollectionFile file, string type) in expected)
        {
            Answer head = await SendAsync(fixture.Http, HttpMethod.Head, $"/{file.Path}", HostOf(id.Bytes));
            Answer whole = await GetAsync($"/v1/collections/{id}/{file.Path}");
            Assert.Equal((file.Path, type, type), (file.Path, head["Content-Type"], whole["Content-Type"]));
        }
    }

    [Fact]
    public async Task A_revalidation_does_not_read_the_file()
    {
        string root = $"{await PublishAsync(("a.css", "revalidated"))}", path = $"/v1/collections/{root}/a.css";
        int requests = 0;
        await using SocketGateway gateway = await SocketGateway.StartAsync(fixture.Network, look: request =>
        {
            Interlocked.Add(ref requests, request.RequestUri!.AbsolutePath.Contains(root, StringComparison.Ordinal) ? 0 : 1);
            return null;
        });

        Answer unchanged = await SendAsync(gateway.Http, HttpMethod.Get, path, "If-None-Match: *");
        Assert.Equal((304, null, 0), (unchanged.Status, unchanged["Content-Type"], requests));
        await SendAsync(gateway.Http, HttpMethod.Get, path);
        Assert.NotEqual(0, requests);
    }

    [Fact]
    public async Task The_holdings_response_reports_the_size_limits()
    {
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, static options => options with { MaxBodySize = 5000, Reading = options.Reading with { MaxBlobSize = 4000 } });
        string path = $"/v1/holdings?blobs={default(BlobId)}";

        var limited = JsonElement.Parse(await gateway.Http.GetStringAsync(new Uri(path, UriKind.Relative)));
        Assert.Equal("5000 4000", $"{limited.GetProperty("maxBodySize")} {limited.GetProperty("maxBlobSize")}");
        Assert.DoesNotMatch("maxB", (await GetAsync(path)).Text);
    }

    [Fact]
    [LinuxOnly]
    public async Task The_holdings_response_says_if_the_probe_was_skipped()
    {
        await using SocketGateway gateway = await SocketGateway.StartAsync(fixture.Network);
        Uri url = new(gateway.Http.BaseAddress!, $"/v1/holdings?probe=true&blobs={string.Join(',', new BlobId[100])}");
        Assert.DoesNotContain("probed", await gateway.Http.GetStringAsync(url), StringComparison.Ordinal);

        // Each client stays within its own budget, but together they exceed the shared one five times.
        Assert.Contains(true, await Task.WhenAll(Enumerable.Range(2, 16).Select(IsSkippedAsync)));

        async Task<bool> IsSkippedAsync(int client)
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse($"127.0.0.{client}"), 0));
            await socket.ConnectAsync(IPAddress.Loopback, url.Port);
            using SocketsHttpHandler handler = new() { ConnectCallback = (_, _) => new(new NetworkStream(socket)) };
            using HttpClient http = new(handler);
            bool isSkipped = false;
            for (int i = 0; i < 20; i++)
                isSkipped |= (await http.GetStringAsync(url)).Contains("\"probed\":false", StringComparison.Ordinal);
            return isSkipped;
        }
    }

    [Fact]
    public async Task A_missing_or_deleted_site_returns_an_error_page_to_browsers()
    {
        using WalrusAccount account = await fixture.Network.CreateAccountAsync();
        using WalrusClient walrus = fixture.Network.CreateClient(new() { Account = account });
        BlobId id = (await walrus.Collections.PublishAsync([Text("index.html", "short-lived")])).Id;
        ObjectId site = (await walrus.Sites.CreateAsync(id)).Id;
        await walrus.Account.DeleteAsync(await walrus.Collections.ListAsync().SingleAsync());

        foreach (string host in (string[])[HostOf(site.Bytes), HostOf(id.Bytes), HostOf(default)])
        {
            Assert.Matches("(?s)^404 .*has expired or was removed", (await GetAsync("/", host, Html)).Outcome);
            Assert.Equal("application/json", (await GetAsync("/", host))["Content-Type"]);
        }
    }

    private static string HostOf(Bytes32 id) => $"Host: {SiteHosts.LabelOf(id)}.localhost";

    /// <summary>
    /// Stores sorted files without the client's checks, as an older release would. Returns the origin's <c>Host</c> header.
    /// </summary>
    private async Task<string> StoreUncheckedAsync(params CollectionFile[] files)
    {
        WalrusClient walrus = fixture.Network.Walrus;
        List<ManifestFile> stored = [];
        foreach (CollectionFile file in files)
        {
            await using Stream content = file.Open();
            byte[] bytes = new byte[content.Length];
            await content.ReadExactlyAsync(bytes);
            Chunk chunk = new((await walrus.StoreAsync(bytes)).BlobId, 0, bytes.Length, Chunk.HashOf(bytes));
            stored.Add(new ManifestFile(file.Path, FileTypes.Find(file.Path) ?? "text/plain", bytes.Length, chunk.Hash, [chunk]));
        }

        ListedBlob[] blobs = [.. stored.Select(static one => new ListedBlob(one.Chunks[0].Blob, (uint)one.Size)).Order(ListedBlob.Order)];
        PageRef page = new(files[0].Path, null, ManifestPage.ToBytes(stored));
        ManifestRoot root = new(files.Length, stored.Sum(static one => one.Size), blobs, [page]);
        return HostOf((await walrus.StoreAsync(root.ToBytes())).BlobId.Bytes);
    }
}
