namespace Walrus.Server.Tests;

/// <summary>Tests that a server that is asked to stop exits with code 0 and prints nothing.</summary>
[LinuxOnly]
public sealed class StopTests
{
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

        protected override async Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context)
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
