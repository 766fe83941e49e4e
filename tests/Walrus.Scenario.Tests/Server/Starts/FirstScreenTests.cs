using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests an ordinary run of the server, from its startup banner to its shutdown.</summary>
public sealed class FirstScreenTests
{
    private static readonly string[] Noise = ["warn:", "fail:", "crit:", "Orleans", "Microsoft"];

    [Fact]
    [LinuxOnly]
    public async Task A_default_server_runs_without_library_logs_or_folder_watchers()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        int dashboard = FreePorts.Take();
        byte[] bytes = [1, 2, 3];
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ports, data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{dashboard}");

        BlobId blob = (await new WalrusTestClient(server.Gateway).StoreAsync(bytes, epochs: 5)).BlobId;
        await BrowseWithStaleCookieAsync(dashboard);
        Assert.Equal(0, CountWatches(server.Id));
        Assert.Equal(0, await server.TerminateAsync());

        Assert.Contains(server.Output, static line => line.Contains("development account", StringComparison.Ordinal));
        Assert.DoesNotContain(server.Output, static line => Noise.Any(word => line.Contains(word, StringComparison.Ordinal)));
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        Assert.Equal(bytes, await new WalrusTestClient(again.Gateway).ReadAsync(blob));
    }

    [Fact]
    public async Task The_sample_upload_command_includes_a_token_if_one_is_required()
    {
        using TemporaryFolder data = new();
        await using HostedServer server = await HostedServer.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--jwt-verify-upload", "true");
        Assert.Contains("curl -T hello.txt -H \"Authorization: Bearer $TOKEN\" 'http://", server.PrintBanner(), StringComparison.Ordinal);
    }

    /// <summary>Requests a page with an invalid cookie, as a browser does if the server was restarted while the page was open.</summary>
    private static async Task BrowseWithStaleCookieAsync(int port)
    {
        using HttpClient browser = new(new HttpClientHandler { UseCookies = false }) { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        using HttpResponseMessage first = await browser.GetAsync(new Uri("/", UriKind.Relative));
        string cookie = Assert.Single(first.Headers.GetValues("Set-Cookie")).Split(';')[0];
        browser.DefaultRequestHeaders.Add("Cookie", $"{cookie[..^8]}AAAAAAAA");
        await browser.GetStringAsync(new Uri("/", UriKind.Relative));
    }

    /// <summary>Counts the folders that a process watches. Linux lists one per line.</summary>
    private static int CountWatches(int process) => Directory.EnumerateFiles($"/proc/{process}/fdinfo").Sum(static file =>
    {
        try
        {
            return File.ReadLines(file).Count(static line => line.StartsWith("inotify wd", StringComparison.Ordinal));
        }
        catch (IOException)
        {
            // The descriptor was closed in the meantime.
            return 0;
        }
    });
}
