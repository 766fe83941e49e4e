using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Walrus.Scenario.Tests.Cli.Development;

/// <summary>Tests <c>walrus up</c> as a real process that starts the server as a child process.</summary>
public sealed class UpCommandTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [LinuxOnly]
    public async Task Up_starts_a_working_network_and_stops_it_on_termination()
    {
        int port = FreePorts.Take(), s3 = FreePorts.Take();
        using Process up = Start(
            "up", "--json", "--", "--data", _folder.Of("data"), "--nodes", "1", "--shards", "4", "--gateway-port", Text(port),
            "--node-base-port", Text(FreePorts.Take()), "--s3-port", Text(s3), "--dashboard-port", Text(FreePorts.Take()));
        using CancellationTokenSource limit = new(Patience);
        JsonElement ready = await ReadObjectAsync(up.StandardOutput, limit.Token);
        string url = ready.GetProperty("url").GetString()!;
        Assert.Equal($"http://127.0.0.1:{port}", url);
        Assert.Equal($"http://127.0.0.1:{s3}", ready.GetProperty("s3").GetString());
        using Process store = Start(
            "store", _folder.Write("file", [1, 2, 3]), "--url", url, "--wallet",
            ready.GetProperty("wallet").GetString()!, "--trace-cli", $"file={_folder.Of("trace")}");
        Assert.Contains("blob id", await store.StandardOutput.ReadToEndAsync(limit.Token), StringComparison.Ordinal);
        await store.WaitForExitAsync(limit.Token);
        Assert.Equal(0, store.ExitCode);
        JsonElement upload = JsonElement.Parse(File.ReadLines(_folder.Of("trace")).Last());
        Assert.Equal(
            ("PUT", "200"),
            (upload.GetProperty("http.request.method").GetString(), upload.GetProperty("http.response.status_code").GetString()));

        up.Signal(PosixSignal.SIGTERM);
        await up.WaitForExitAsync(limit.Token);
        Assert.Equal(0, up.ExitCode);
        using TcpClient gone = new();
        await Assert.ThrowsAsync<SocketException>(() => gone.ConnectAsync(IPAddress.Loopback, port));
    }

    private Process Start(params string[] arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. arguments])
        {
            RedirectStandardOutput = true,
            WorkingDirectory = _folder.Path,
        })!;

    /// <summary>Reads the indented JSON object that a command prints while it keeps running.</summary>
    private static async Task<JsonElement> ReadObjectAsync(StreamReader output, CancellationToken cancellation)
    {
        List<string> lines = [];
        while (lines.LastOrDefault() != "}")
            lines.Add(await output.ReadLineAsync(cancellation)
                ?? throw new InvalidOperationException($"The command ended early: {string.Join('\n', lines)}"));
        return JsonElement.Parse(string.Join('\n', lines));
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
