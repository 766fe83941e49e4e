using System.Net;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Serving;

[LinuxOnly]
public sealed class ServedServerTests : IAsyncDisposable
{
    private const string Name = "s3.example.com", Plain = "http://127.0.0.1";

    private readonly ServedSite _site = new(disks: 1);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Both_styles_of_address_work_under_the_names_of_the_certificate_and_prefer_HTTP1()
    {
        await _site.RestartAsync(selfSigned: Name);
        await RequireAsync("PUT", $"https://{Name}/photos");
        await RequireAsync("PUT", $"https://photos.{Name}/2026/a", "picture");

        Assert.Equal("picture", await RequireAsync("GET", $"https://{Name}/photos/2026/a"));
        Assert.Contains("2026/a", await RequireAsync("GET", $"https://photos.{Name}/?list-type=2"), StringComparison.Ordinal);
        Assert.Equal(HttpVersion.Version11, await NegotiateAsync(HttpVersionPolicy.RequestVersionOrLower));
        Assert.Equal(HttpVersion.Version20, await NegotiateAsync(HttpVersionPolicy.RequestVersionExact));

        async Task<Version> NegotiateAsync(HttpVersionPolicy policy)
        {
            using HttpClient http = _site.CreateClient();
            (http.DefaultRequestVersion, http.DefaultVersionPolicy) = (HttpVersion.Version20, policy);
            using HttpResponseMessage response = await http.GetAsync(new Uri($"https://{Name}/_walrus/health"));
            return response.Version;
        }
    }

    [Theory]
    [InlineData(Name, null, false)]
    [InlineData(Name, Name, true)]
    [InlineData("s3.localhost", null, true)]
    [InlineData("files.example.com", "example.com", true)]
    [InlineData(Name, "other.example.com", false)]
    public async Task A_bucket_in_the_host_name_works_or_is_refused_with_the_option(string endpoint, string? domain, bool works)
    {
        _site.Options["s3-url"] = $"http://{endpoint}";
        if (domain is not null)
            _site.Options["s3-domain"] = domain;
        await _site.RestartAsync();
        await RequireAsync("PUT", $"http://{endpoint}/photos");
        await RequireAsync("PUT", $"http://{endpoint}/2026");

        (HttpStatusCode, string)[] answers =
        [
            await _site.SendAsync(_site.Sign("PUT", $"http://photos.{endpoint}/2026/a", "picture")),
            await _site.SendAsync(_site.Sign("GET", $"http://photos.{endpoint}/?list-type=2")),
        ];

        Assert.DoesNotContain("<Key>", await RequireAsync("GET", $"http://{endpoint}/2026"), StringComparison.Ordinal);
        if (works)
            Assert.Contains("<Key>2026/a</Key>", answers[1].Item2, StringComparison.Ordinal);
        else
            Assert.All(answers, answer => AssertRefused(answer, $"--s3-domain {endpoint}"));
        AssertRefused(await _site.SendAsync(_site.Sign("GET", "http://photos.unknown.test/?list-type=2")), "--s3-domain");

        static void AssertRefused((HttpStatusCode Status, string Text) answer, string option) =>
            Assert.True(answer.Status == HttpStatusCode.BadRequest && answer.Text.Contains(option, StringComparison.Ordinal), answer.Text);
    }

    [Theory, InlineData("*.example.com"), InlineData("example.com,*.example.com")]
    public async Task Under_a_wildcard_no_request_reaches_another_bucket(string names)
    {
        await _site.RestartAsync(selfSigned: names);
        await RequireAsync("PUT", "https://backups.example.com/backups");
        await RequireAsync("PUT", "https://backups.example.com/backups/dump", "rows");
        await RequireAsync("PUT", "https://files.example.com/photos");

        (_, string deletion) = await _site.SendAsync(_site.Sign("DELETE", "https://photos.example.com/backups/dump"));
        (_, string creation) = await _site.SendAsync(_site.Sign("PUT", "https://files.example.com/files"));

        Assert.Contains("--s3-domain example.com", deletion, StringComparison.Ordinal);
        Assert.Contains("--s3-url", creation, StringComparison.Ordinal);
        Assert.Equal("rows", await RequireAsync("GET", "https://files.example.com/backups/dump"));
    }

    [Fact]
    public async Task An_endpoint_that_is_taken_for_a_bucket_is_refused_with_the_option()
    {
        _site.Options["s3-domain"] = "example.com";
        await _site.RestartAsync();

        Assert.Contains("--s3-url", (await _site.SendAsync(_site.Sign("PUT", $"http://{Name}/photos"))).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, HttpStatusCode.Forbidden)]
    [InlineData("true", HttpStatusCode.OK)]
    public async Task The_gateway_pays_for_strangers_only_if_it_is_opened(string? isOpen, HttpStatusCode expected)
    {
        if (isOpen is not null)
            _site.Options["open-gateway"] = isOpen;
        await _site.RestartAsync();
        HttpClient gateway = _site.Server.Gateway;

        Assert.Equal(HttpStatusCode.OK, await StoreAsync());
        gateway.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.7");
        Assert.Equal(expected, await StoreAsync());

        async Task<HttpStatusCode> StoreAsync()
        {
            using StringContent content = new("blob");
            using HttpResponseMessage response = await gateway.PutAsync(new Uri("/v1/blobs", UriKind.Relative), content);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task An_option_takes_the_effect_from_public_ACLs_except_in_public_buckets()
    {
        Dictionary<string, string> isPublic = new() { ["x-amz-acl"] = "public-read" };
        await _site.RestartAsync();
        await RequireAsync("PUT", $"{Plain}/photos");
        await _site.SendAsync(_site.Sign("PUT", $"{Plain}/posters", headers: isPublic));
        foreach (string bucket in new[] { "photos", "posters" })
            await _site.SendAsync(_site.Sign("PUT", $"{Plain}/{bucket}/key", "picture", isPublic));
        Assert.Equal(HttpStatusCode.Forbidden, await ReadAnonymouslyAsync("photos"));

        _site.Options["s3-ignore-public-acls"] = "false";
        await _site.RestartAsync();
        Assert.Equal(HttpStatusCode.OK, await ReadAnonymouslyAsync("photos"));
        await _site.SendAsync(_site.Sign("DELETE", $"{Plain}/photos?publicAccessBlock"));

        _site.Options["s3-ignore-public-acls"] = "true";
        await _site.RestartAsync();

        Assert.Equal(HttpStatusCode.Forbidden, await ReadAnonymouslyAsync("photos"));
        Assert.Equal(HttpStatusCode.OK, await ReadAnonymouslyAsync("posters"));
        Assert.DoesNotMatch("(?s)hasPublicObjects.*posters", await RequireAsync("GET", $"{Plain}/_walrus/status"));

        async Task<HttpStatusCode> ReadAnonymouslyAsync(string bucket) =>
            (await _site.SendAsync(new HttpRequestMessage(HttpMethod.Get, $"{Plain}/{bucket}/key"))).Status;
    }

    [Fact]
    public async Task The_logs_tell_who_deleted_an_object_and_why_a_key_was_refused()
    {
        const string Awkward = "a\n\"b\u001b";
        string log = _site.Options["s3-request-log"] = _site.PathOf("requests.log");
        await _site.RestartAsync();
        await RequireAsync("PUT", $"{Plain}/photos");
        S3KeyBody reader = await CreateKeyAsync("""{"name": "reader", "readOnly": true}""");
        S3KeyBody cleaner = await CreateKeyAsync("""{"name": "cleaner"}""");

        for (int attempt = 0; attempt < 50; attempt++)
            await _site.SendAsync(_site.Sign("DELETE", $"{Plain}/photos/{Uri.EscapeDataString(Awkward)}", key: reader));
        await _site.SendAsync(_site.Sign("POST", $"{Plain}/photos?delete", "<Delete><Object><Key>a</Key></Object></Delete>", key: cleaner));
        await _site.SendAsync(_site.Sign("GET", $"{Plain}/photos", key: cleaner with { AccessKey = cleaner.SecretKey! }));
        IReadOnlyCollection<string> warnings = _site.Server.Log;
        await _site.StopAsync();

        JsonElement[] lines = [.. File.ReadLines(log).Select(static line => JsonElement.Parse(line))];
        JsonElement deletion = Assert.Single(lines, static line => line.TryGetProperty("deletions", out _));
        Assert.Equal("cleaner", deletion.GetProperty("keyName").GetString());
        Assert.Contains(lines, static line => line.TryGetProperty("action", out JsonElement action) && action.ValueEquals("CreateBucket"));
        Assert.Equal("a", deletion.GetProperty("deletions")[0].GetProperty("key").GetString());
        Assert.Equal(50, lines.Count(static line => line.TryGetProperty("key", out JsonElement key) && key.GetString() == Awkward));
        string[] refusals = [.. warnings.Where(line => line.Contains($"{reader.AccessKey} may only read", StringComparison.Ordinal))];
        Assert.InRange(refusals.Length, 1, 20);
        Assert.DoesNotContain('\u001b', refusals[0]);
        Assert.DoesNotContain(cleaner.SecretKey!, string.Concat([await File.ReadAllTextAsync(log), .. warnings]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_names_the_key_of_an_expired_link_but_no_secret_that_was_sent_as_a_key()
    {
        const string Secret = "correct-horse";
        string log = _site.Options["s3-request-log"] = _site.PathOf("requests.log");
        await _site.RestartAsync();
        S3KeyBody key = await CreateKeyAsync("{}");

        await _site.SendAsync(new HttpRequestMessage(HttpMethod.Get, $"{Plain}/a/b?AWSAccessKeyId={key.AccessKey}&Signature=c&Expires=1"));
        await _site.SendAsync(_site.Sign("GET", $"{Plain}/photos", key: key with { AccessKey = Secret }));
        IReadOnlyCollection<string> warnings = _site.Server.Log;
        await _site.StopAsync();

        Assert.Contains(warnings, line => line.Contains($"{key.AccessKey}. Request has expired", StringComparison.Ordinal));
        Assert.DoesNotContain(Secret, string.Concat([await File.ReadAllTextAsync(log), .. warnings]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_log_that_cannot_be_written_shows_in_the_health_and_stops_no_request()
    {
        _site.Options["s3-request-log"] = _site.PathOf("missing/requests.log");
        await _site.RestartAsync();

        await RequireAsync("PUT", $"{Plain}/photos");
        await Until("the health names the option", async () =>
            (await _site.Server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative))).Contains("--s3-request-log"));
    }

    [Fact]
    public async Task The_outlook_gives_notice_of_a_key_that_ends_soon()
    {
        await _site.RestartAsync();
        await CreateKeyAsync($$"""{"name": "nightly", "expires": "{{DateTimeOffset.UtcNow.AddHours(1):O}}"}""");

        await _site.Server.Services.Job("outlook").SettleAsync(CancellationToken.None);
        NetworkStatusBody status = await _site.Server.Gateway.WaitForAsync(
            "the outlook has the key", static status => status.Outlook!.Any(static entry => entry.Kind == "key"));
        OutlookBody entry = status.Outlook!.Single(static entry => entry.Kind == "key");
        Assert.Equal(OutlookBody.Notice, entry.Level);
        Assert.StartsWith("An S3 access key expires in", entry.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_signature_that_a_proxy_has_broken_is_not_blamed_on_the_secret()
    {
        await _site.RestartAsync();
        HttpRequestMessage request = _site.Sign("GET", $"{Plain}/", headers: new() { ["accept-encoding"] = "identity" });
        request.Headers.AcceptEncoding.Clear();
        request.Headers.AcceptEncoding.ParseAdd("br");

        Assert.Contains("changed the signed header Accept-Encoding", (await _site.SendAsync(request)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_began_on_one_disk_survives_the_loss_of_any_disk_after_it_got_three_more()
    {
        await _site.RestartAsync();
        await RequireAsync("PUT", $"{Plain}/photos");
        string[] contents = [.. Enumerable.Range(0, 6).Select(static number => new string((char)('a' + number), 300_000))];
        foreach ((int number, string content) in contents.Index())
            await RequireAsync("PUT", $"{Plain}/photos/{number}", content);
        Assert.Contains("\"encoding\":\"compact\"", await RequireAsync("GET", $"{Plain}/_walrus/status"), StringComparison.Ordinal);

        // These files are too large to wait in the database. They get full blobs while a node is slow, and maintenance converts those.
        await Until("there is a compact blob", async () =>
        {
            await _site.Server.Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
            NetworkStatusBody status = await _site.Server.Gateway.WaitForAsync("the status responds", static _ => true);
            return status.Encodings is { Compact.Blobs: > 0 };
        });

        _site.AddDisks(3);
        await _site.RestartAsync();
        await _site.Server.Gateway.WaitForAsync(
            "the status says that a disk may fail",
            static status => status.Outlook?.Any(static entry => entry is { Kind: OutlookBody.Redundancy, Margin: 1 }) == true);

        foreach (SimulatedDisk disk in _site.Disks.All)
        {
            await _site.StopAsync();
            disk.Unplug();
            await _site.RestartAsync();
            foreach ((int number, string content) in contents.Index())
                Assert.Equal(content, await RequireAsync("GET", $"{Plain}/photos/{number}"));
            await _site.StopAsync();
            disk.PlugIn();
        }
    }

    private async Task<S3KeyBody> CreateKeyAsync(string order) =>
        JsonSerializer.Deserialize(await RequireAsync("PUT", $"{Plain}/_walrus/keys", order), S3Json.Default.S3KeyBody)!;

    private async Task<string> RequireAsync(string method, string url, string? body = null)
    {
        (HttpStatusCode status, string text) = await _site.SendAsync(_site.Sign(method, url, body));
        Assert.True(status == HttpStatusCode.OK, $"{method} {url}: {status} {text}");
        return text;
    }
}
