using System.Net;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests the admin API of a server that is not in development mode.</summary>
public sealed class AdminTests : IDisposable
{
    private const string Token = "0123456789-a-secret";

    private static readonly string[] Network = ["--nodes", "4", "--shards", "10", "--dev", "false"];

    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();

    public void Dispose() => _data.Dispose();

    [Fact]
    [LinuxOnly]
    public async Task The_admin_API_requires_the_token_and_never_logs_it()
    {
        string file = Path.Combine(_data.Path, "token");
        await File.WriteAllTextAsync(file, $"{Token}\n");
        Dictionary<string, string> talkative = new() { ["Logging__LogLevel__Default"] = "Debug" };
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(_ports, Path.Combine(_data.Path, "data"), [.. Network, "--admin-token-file", file]),
            talkative, _ports.Gateway);
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(server.Gateway, "/admin/v1/nodes"));
        server.Gateway.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        Assert.Equal(HttpStatusCode.OK, await GetAsync(server.Gateway, "/admin/v1/nodes"));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(server.Gateway, "/dev/v1/nodes"));
        Assert.Equal(0, await server.TerminateAsync());
        Assert.NotEmpty(server.Output);
        Assert.DoesNotContain(server.Output, static line => line.Contains(Token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_admin_API_is_disabled_without_a_token_file()
    {
        await using HostedServer server = await HostedServer.StartAsync(_ports, _data.Path, Network);
        server.Gateway.DefaultRequestHeaders.Authorization = new("Bearer", "");
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(server.Gateway, "/admin/v1/nodes"));
    }

    [Fact]
    public async Task A_missing_or_invalid_token_file_is_rejected_without_printing_its_content()
    {
        string file = Path.Combine(_data.Path, "token");
        string[] arguments =
            [.. ServerProcessHandle.Arguments(_ports, Path.Combine(_data.Path, "data"), [.. Network, "--admin-token-file", file])];
        foreach (string? text in new[] { null, "", "short", "two-words-are no-token" })
        {
            if (text is not null)
                await File.WriteAllTextAsync(file, text);
            string output = await HostedServer.RefusalAsync(arguments);
            string start = File.Exists(file) ? $"--admin-token-file {file}: " : "--admin-token-file: there is no file";
            Assert.StartsWith(start, output, StringComparison.Ordinal);
            Assert.DoesNotContain("no-token", output, StringComparison.Ordinal);
            Assert.DoesNotContain("short", output, StringComparison.Ordinal);
        }
    }

    private static async Task<HttpStatusCode> GetAsync(HttpClient gateway, string path)
    {
        using HttpResponseMessage answer = await gateway.GetAsync(new Uri(path, UriKind.Relative));
        return answer.StatusCode;
    }
}
