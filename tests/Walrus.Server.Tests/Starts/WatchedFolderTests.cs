namespace Walrus.Server.Tests;

public sealed class WatchedFolderTests
{
    [Fact]
    public async Task A_server_watches_no_folder_of_the_place_where_it_is_started()
    {
        using DataFolder data = new();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10", "--dashboard-port", $"{ServerPorts.FindRow(1)}");
        Assert.Equal(0, CountWatches(server.Id));
        Assert.Equal(0, await server.TerminateAsync());
    }

    /// <summary>Linux lists the folders that a process watches, one a line.</summary>
    private static int CountWatches(int process) => Directory.EnumerateFiles($"/proc/{process}/fdinfo").Sum(static file =>
    {
        try
        {
            return File.ReadLines(file).Count(static line => line.StartsWith("inotify wd", StringComparison.Ordinal));
        }
        catch (IOException)
        {
            // Closed meanwhile.
            return 0;
        }
    });
}
