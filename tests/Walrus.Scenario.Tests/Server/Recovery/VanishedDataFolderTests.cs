using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a server whose files disappear while it runs. It can still write to those that it has open.</summary>
[LinuxOnly]
public sealed class VanishedDataFolderTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private bool IsStopping => _site.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("ledger", false)]
    [InlineData("s3", false)]
    public async Task The_server_stops_and_copies_what_it_has_acknowledged(string folder, bool needsNewLog)
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await _site.Services.Job("recovery_copies").StopAsync(CancellationToken.None);
        await _site.Users.PutBothSizesAsync("uncopied");
        if (needsNewLog)
            await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        await _site.Users.DeleteAsync("first-small");

        // A rename is atomic, so the server cannot add a file meanwhile.
        Directory.Move(Path.Combine(_site.Data, folder), _site.PathOf("gone"));
        await Until("the server stops by itself", () => IsStopping);
        await _site.StopAsync();

        Assert.Contains(_site.Log, static line => line.Contains("was deleted or moved", StringComparison.Ordinal));
        Assert.Equal(folder != "", Directory.Exists(_site.Data));
        Assert.False(File.Exists(Path.Combine(_site.Data, "s3", "names.db")) && folder != "ledger");
        await _site.RecoverAsync("--replace");
    }

    [Theory, InlineData("ledger"), InlineData("s3/names.db"), InlineData("s3/names.db-wal")]
    public async Task A_copy_in_place_of_an_open_file_stops_the_server(string part)
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        string path = Path.Combine(_site.Data, part), copy = _site.PathOf("copy");

        // Each file is replaced in one step, so its path never leads nowhere.
        foreach (string file in File.Exists(path) ? [path] : Directory.GetFiles(path, "*.journal", SearchOption.AllDirectories))
        {
            await using (FileStream open = new(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), target = File.Create(copy))
                await open.CopyToAsync(target);
            File.Move(copy, file, overwrite: true);
        }

        await Until("the server stops by itself", () => IsStopping);
        await _site.StopAsync();
        await _site.RecoverAsync("--replace");
    }

    [Fact]
    public async Task A_process_without_copies_exits_with_the_cause_and_founds_no_new_network()
    {
        await using ServerProcessHandle server =
            await ServerProcessHandle.StartAsync(ServerPorts.Find(), _site.Data, "--nodes", "4", "--shards", "10");

        Directory.Move(_site.Data, _site.PathOf("gone"));

        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("was deleted or moved", server.Errors.Last(), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_site.Data));
    }
}
