namespace Walrus.Server.Tests;

/// <summary>The first screen is the product's own.</summary>
public sealed class FirstScreenTests
{
    private static readonly string[] Noise = ["warn:", "fail:", "crit:", "Orleans", "Microsoft"];

    [Fact]
    public async Task Libraries_say_nothing_before_the_server_is_ready()
    {
        using DataFolder data = new();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{ServerPorts.FindRow(1)}");
        Assert.DoesNotContain(
            server.Output.Concat(server.Errors), static line => Noise.Any(word => line.Contains(word, StringComparison.Ordinal)));
    }

    /// <summary>A browser sends such a cookie when the server was started again while a page was open.</summary>
    [Fact]
    public async Task A_browser_that_knows_the_previous_process_leaves_no_trace_in_the_log()
    {
        using DataFolder data = new();
        int port = ServerPorts.FindRow(1);
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{port}");
        using HttpClient browser = new(new HttpClientHandler { UseCookies = false }) { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        using HttpResponseMessage first = await browser.GetAsync(new Uri("/", UriKind.Relative));
        string cookie = Assert.Single(first.Headers.GetValues("Set-Cookie")).Split(';')[0];
        browser.DefaultRequestHeaders.Add("Cookie", $"{cookie[..^8]}AAAAAAAA");
        await browser.GetStringAsync(new Uri("/", UriKind.Relative));
        Assert.Equal(0, await server.TerminateAsync());
        Assert.DoesNotContain(server.Output, static line => Noise.Any(word => line.Contains(word, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_store_to_paste_has_a_token_where_stores_need_one()
    {
        using DataFolder data = new();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--jwt-verify-upload", "true");
        Assert.Contains(server.Output, static line =>
            line.Contains("curl -T hello.txt -H \"Authorization: Bearer $TOKEN\" 'http://", StringComparison.Ordinal));
    }
}
