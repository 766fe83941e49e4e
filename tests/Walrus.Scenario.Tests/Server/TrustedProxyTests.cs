using System.Net;
using System.Text;
using Walrus.Scenario.Tests.Server.Backups;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests forwarded headers. The test acts as the proxy by connecting from 127.0.0.1 and sending those headers.</summary>
public sealed class TrustedProxyTests : IAsyncDisposable
{
    private const string Https = "X-Forwarded-Proto: https";

    // Each key of the bucket has its own conditions.
    private static readonly (string Key, string Effect, string Condition)[] Rules =
    [
        ("local", "Allow", """{"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}}"""),
        ("office", "Allow", """{"IpAddress": {"aws:SourceIp": "192.0.2.0/24"}}"""),
        ("not-office", "Allow", "{}"),
        ("not-office", "Deny", """{"IpAddress": {"aws:SourceIp": "192.0.2.0/24"}}"""),
        ("secure", "Allow", """{"Bool": {"aws:SecureTransport": "true"}}"""),
    ];

    private readonly BackupNetwork _network = new();

    [Fact]
    public async Task Forwarded_headers_are_honored_only_from_trusted_proxies()
    {
        await _network.StartAsync();
        await CreateBucketAsync();
        Assert.Equal("local not-office", await FindReadableAsync());
        Assert.Equal("", await FindReadableAsync("X-Forwarded-For: 192.0.2.7"));
        Assert.Equal("secure", await FindReadableAsync(Https));

        await RestartAsync("10.0.0.0/8,127.0.0.1");
        Assert.Equal("local not-office", await FindReadableAsync());
        Assert.Equal("office secure", await FindReadableAsync("X-Forwarded-For: 192.0.2.7, 10.1.1.1", Https));
        Assert.Equal("not-office", await FindReadableAsync("X-Forwarded-For: 127.0.0.1, 198.51.100.1"));
        Assert.Equal("secure", await FindReadableAsync(Https));

        await RestartAsync("10.0.0.0/8");
        Assert.Equal("local not-office", await FindReadableAsync("X-Forwarded-For: 192.0.2.7", Https));
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private async Task CreateBucketAsync()
    {
        await _network.CreateBucketsAsync();
        foreach ((string key, _, _) in Rules)
            await _network.PutAsync($"/private/{key}", []);
        IEnumerable<string> statements = Rules.Select(static rule => $$"""
            {"Effect": "{{rule.Effect}}", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::private/{{rule.Key}}",
                "Condition": {{rule.Condition}}}
            """);
        await _network.PutAsync("/private?policy", Encoding.UTF8.GetBytes($$"""{"Statement": [{{string.Join(',', statements)}}]}"""));
    }

    private async Task RestartAsync(string proxies)
    {
        await _network.StopAsync();
        _network.Environment["Walrus__TrustedProxies"] = proxies;
        await _network.StartAsync();
    }

    private async Task<string> FindReadableAsync(params string[] headers)
    {
        using HttpClient http = new() { BaseAddress = _network.S3Url };
        foreach (string[] header in headers.Select(static line => line.Split(": ")))
            http.DefaultRequestHeaders.Add(header[0], header[1]);
        List<string> readable = [];
        foreach (string key in Rules.Select(static rule => rule.Key).Distinct())
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri($"/private/{key}", UriKind.Relative));
            if (answer.StatusCode == HttpStatusCode.OK)
                readable.Add(key);
        }

        return string.Join(' ', readable);
    }
}
