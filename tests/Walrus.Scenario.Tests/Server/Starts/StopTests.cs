using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Walrus.Client.S3;
using Walrus.Hosting.Gateway;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests that a server that is asked to stop exits with code 0 and prints nothing.</summary>
[LinuxOnly]
public sealed class StopTests
{
    private ServerPorts Ports { get; } = ServerPorts.Find();

    [Theory]
    [InlineData("keys")]
    [InlineData("slivers")]
    [InlineData("grains.db")]
    public async Task A_server_stops_cleanly_during_startup(string reached)
    {
        using TemporaryFolder data = new();
        using FileSystemWatcher watcher = new(data.Path);
        TaskCompletionSource seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Created += (_, entry) => _ = entry.Name == reached && seen.TrySetResult();
        watcher.EnableRaisingEvents = true;
        await using ServerProcessHandle server = ServerProcessHandle.Begin(ServerProcessHandle.Arguments(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{FreePorts.Take()}"));
        await seen.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await AssertStopsAsync(server);
        Assert.DoesNotContain("ready", server.Output);
    }

    [Fact]
    public async Task A_server_stops_cleanly_during_an_upload()
    {
        using TemporaryFolder data = new();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{FreePorts.Take()}");
        int said = server.Output.Count;
        using HalfContent half = new();
        Task<HttpResponseMessage> upload = server.Gateway.PutAsync("/v1/blobs", half);
        await half.IsHalfSent.WaitAsync(TimeSpan.FromMinutes(1));
        await AssertStopsAsync(server);
        Assert.Equal(said, server.Output.Count);
        half.End();
        await Record.ExceptionAsync(() => upload);
    }

    [Fact]
    public async Task Uploads_finish_during_the_drain_and_streams_do_not_wait_for_it()
    {
        using TemporaryFolder data = new();
        await using ServerProcessHandle server = await StartWithBucketAsync(data, drain: "1h");
        using HttpClient http = new();
        using HttpRequestMessage follow = new(HttpMethod.Get, "/v1/ledger/events") { Headers = { { "Accept", "text/event-stream" } } };
        using HttpResponseMessage events = await server.Gateway.SendAsync(follow, HttpCompletionOption.ResponseHeadersRead);
        using HttpRequestMessage listen = Sign(data).CreateRequest(
            HttpMethod.Get, "/photos", new Dictionary<string, string> { ["events"] = "s3:ObjectRemoved:*" }, null, null);
        using HttpResponseMessage notices = await http.SendAsync(listen, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (events.StatusCode, notices.StatusCode));
        using HalfContent blob = new(), file = new();
        Task<HttpResponseMessage>[] uploads =
            [BeginUploadAsync(new Uri(server.Gateway.BaseAddress!, "/v1/blobs"), blob), BeginUploadAsync(Presign(data), file)];
        await Task.WhenAll(blob.IsHalfSent, file.IsHalfSent).WaitAsync(TimeSpan.FromMinutes(1));

        Task<int> exit = server.TerminateAsync();
        await Task.WhenAll(events.Content.ReadAsStringAsync(), notices.Content.ReadAsStringAsync()).WaitAsync(TimeSpan.FromMinutes(1));
        await Until("both ports are closed", () => IsClosed(server.Gateway.BaseAddress!) && IsClosed(Presign(data)));
        blob.End();
        file.End();

        Assert.All(await Task.WhenAll(uploads), static response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Assert.Equal(0, await exit);
        Assert.Empty(server.Errors);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("0s")]
    public async Task The_last_snapshot_is_taken_although_an_upload_uses_up_the_drain(string? drain)
    {
        using TemporaryFolder data = new();
        await using (ServerProcessHandle server = await StartWithBucketAsync(data, drain))
        {
            using HalfContent half = new();
            Task<HttpResponseMessage> upload = BeginUploadAsync(Presign(data), half);
            await half.IsHalfSent.WaitAsync(TimeSpan.FromMinutes(1));
            await new S3Probe(data.Path).SendAsync(HttpMethod.Put, "/photos/last", "kept"u8.ToArray());
            await AssertStopsAsync(server);
            half.End();
            await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        }

        Directory.Delete(data.Of("s3"), recursive: true);
        await using HostedServer again = await HostedServer.StartAsync(Ports, data.Path, "--s3-port", $"{FreePorts.Take()}");
        S3Probe s3 = new(data.Path);
        await s3.SendAsync(HttpMethod.Post, "/_walrus/restore");
        Assert.Equal("kept", await s3.SendAsync(HttpMethod.Get, "/photos/last"));
    }

    [Fact]
    public async Task The_process_keeps_running_while_a_listener_drains_without_a_limit_of_its_own()
    {
        using TemporaryFolder data = new();
        await using HostedServer server =
            await HostedServer.StartAsync(Ports, data.Path, "--nodes", "4", "--shards", "10", "--drain", "1h");
        IServiceProvider listener = server.Services.GetRequiredService<GatewayHost>().Application.Services;
        Assert.Equal(Timeout.InfiniteTimeSpan, listener.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout);
        CancellationToken stopping = server.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        Uri url = new(server.Gateway.BaseAddress!, "/v1/blobs");
        using HalfContent half = new();
        Task<HttpResponseMessage> upload = BeginUploadAsync(url, half);
        await half.IsHalfSent.WaitAsync(TimeSpan.FromMinutes(1));

        Task stop = server.StopAsync();
        await Until("the port is closed", () => IsClosed(url));
        bool hasStoppedEarly = stopping.IsCancellationRequested;
        half.End();

        Assert.Equal(HttpStatusCode.OK, (await upload).StatusCode);
        await stop;
        Assert.False(hasStoppedEarly);
    }

    private static S3Signer Sign(TemporaryFolder data)
    {
        Dictionary<string, string> s3 = new S3Probe(data.Path).Variables;
        return new S3Signer(new Uri(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    private static Uri Presign(TemporaryFolder data) => Sign(data).Presign(HttpMethod.Put, "/photos/slow", TimeSpan.FromHours(1));

    /// <summary>Sends the body only when the server asks for it, so the request is in progress once half of it is sent.</summary>
    private static async Task<HttpResponseMessage> BeginUploadAsync(Uri url, HalfContent content)
    {
        using SocketsHttpHandler sockets = new() { Expect100ContinueTimeout = Timeout.InfiniteTimeSpan };
        using HttpClient http = new(sockets);
        using HttpRequestMessage request = new(HttpMethod.Put, url) { Content = content, Headers = { ExpectContinue = true } };
        return await http.SendAsync(request);
    }

    private static bool IsClosed(Uri url)
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        return Record.Exception(() => socket.Connect(IPAddress.Loopback, url.Port)) is SocketException;
    }

    private async Task<ServerProcessHandle> StartWithBucketAsync(TemporaryFolder data, string? drain)
    {
        string[] options = ["--nodes", "4", "--shards", "10", "--s3-port", $"{FreePorts.Take()}", "--s3-inline", "0"];
        ServerProcessHandle server =
            await ServerProcessHandle.StartAsync(Ports, data.Path, drain is null ? options : [.. options, "--drain", drain]);
        await new S3Probe(data.Path).SendAsync(HttpMethod.Put, "/photos");
        return server;
    }

    private static async Task AssertStopsAsync(ServerProcessHandle server)
    {
        Assert.Equal(0, await server.TerminateAsync());
        Assert.Empty(server.Errors);
    }

    /// <summary>A request body whose second half is sent only on demand.</summary>
    private sealed class HalfContent : HttpContent
    {
        private readonly TaskCompletionSource _half = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task IsHalfSent => _half.Task;

        public void End() => _end.TrySetResult();

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(new byte[1000]);
            await stream.FlushAsync();
            _half.SetResult();
            await _end.Task;
            await stream.WriteAsync(new byte[1000]);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 2000;
            return true;
        }
    }
}
