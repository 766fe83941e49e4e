using System.Net;
using Walrus.Hosting.Options;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>
/// Tests that objects that were stored before a backup and never deleted stay readable after every kind of restore, into any store.
/// </summary>
public sealed class RestoreTests(PostgresServer postgres) : IAsyncDisposable
{
    private const string Later = "/private/later";

    private readonly BackupNetwork _network = new();
    private readonly Random _random = new(1);
    private readonly Dictionary<string, byte[]> _kept = [];

    [Fact]
    public async Task Files_survive_the_compaction_of_their_quilts_in_every_kind_of_restore()
    {
        await FillAsync();
        Assert.Contains("packed files: 9", (await _network.RunAsync("backup", "one")).Out, StringComparison.Ordinal);
        await CompactAsync();
        await _network.PutAsync(Later, Bytes(200_000));

        await RestoreAsync("--only", "ledger", "--replace");
        Assert.Equal([Later], (await _network.VerifyAsync()).Keys);

        await RestoreAsync("--only", "names", "--replace");
        Assert.Equal(HttpStatusCode.NotFound, (await _network.SendAsync(HttpMethod.Get, Later)).Status);
        await _network.AdvanceAsync(TimeSpan.FromHours(1));

        // Delete everything except the slivers.
        await _network.StopAsync();
        foreach (string lost in new[] { "ledger", "s3", "keys" })
            Directory.Delete(Path.Combine(_network.Data, lost), recursive: true);
        await _network.RunAsync("restore", "one");
        await _network.StartAsync();
        await DevelopmentControls.AdvanceAsync(_network.Gateway, epochs: 3);
        await _network.AssertReadsAsync(_kept);
        Assert.Empty(await _network.VerifyAsync());
    }

    [Fact]
    public async Task Files_of_a_bucket_that_was_made_private_survive_every_kind_of_restore()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        await KeepAsync("/public/several blobs", 4_000_000);
        await KeepAsync("/public/pending", 500);
        await _network.RunAsync("backup", "one");
        string plain = (await _network.Management.GetPlacementAsync("public", "several blobs", CancellationToken.None)).BlobIds[0];

        foreach (string[] only in (string[][])[["--only", "ledger"], ["--only", "names"], []])
        {
            await _network.DeleteAsync("/public?policy");
            for (int hour = 0; hour < 3; hour++)
                await _network.AdvanceAsync(TimeSpan.FromHours(1));
            using HttpResponseMessage gone = await _network.Gateway.GetAsync(new Uri($"/v1/blobs/{plain}", UriKind.Relative));
            Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);

            await RestoreAsync([.. only, "--replace"]);
            await _network.AdvanceAsync(TimeSpan.FromMinutes(10));
            await _network.AssertReadsAsync(_kept);
            Assert.Empty(await _network.VerifyAsync());
        }
    }

    [Fact]
    [Suite(Suite.Backups)]
    [Needs(Tool.Postgres, Tool.Azurite)]
    public async Task A_network_can_be_migrated_from_local_files_to_PostgreSQL_and_Azure()
    {
        await using AzuriteServer azure = new();
        Task<string> account = azure.GetConnectionStringAsync();
        await FillAsync();
        await _network.RunAsync("backup", "one");
        await _network.StopAsync();

        string database = await postgres.CreateDatabaseAsync($"restored_{Guid.NewGuid():N}");
        _network.Environment["ConnectionStrings__walrusdb"] = database;
        _network.Options.AddRange("--journal", "postgres");
        await UseNewStoreAsync("one", "two");

        // Both the server and the backup command reject the leftover local journal.
        _network.Options.RemoveRange(_network.Options.Count - 2, 2);
        await Assert.ThrowsAsync<OptionException>(_network.StartAsync);
        Assert.Equal(1, (await _network.TryAsync("backup", "stale")).ExitCode);

        _network.Environment["ConnectionStrings__blobs"] = await account;
        _network.Environment["ConnectionStrings__s3db"] = await postgres.CreateDatabaseAsync($"names_{Guid.NewGuid():N}");
        _network.Options.AddRange("--journal", "azure");
        await UseNewStoreAsync("two", "three");
        await _network.StartAsync();
        await _network.AssertReadsAsync(_kept);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    /// <summary>Restores into an empty store, backs that up, and restores the new backup over it.</summary>
    private async Task UseNewStoreAsync(string archive, string next)
    {
        await _network.RunAsync("restore", archive);
        await _network.StartAsync();
        await _network.AssertReadsAsync(_kept);
        await KeepAsync($"/private/{next}", 100_000);
        await _network.AdvanceAsync(TimeSpan.FromMinutes(10));
        await _network.RunAsync("backup", next);
        await _network.PutAsync(Later, Bytes(100_000));
        Assert.Contains("the ledger in", (await _network.TryAsync("restore", next, "--replace")).Error, StringComparison.Ordinal);

        await _network.StopAsync();
        Assert.Contains("--replace", (await _network.TryAsync("restore", next)).Error, StringComparison.Ordinal);
        Assert.Contains("moved aside", (await _network.RunAsync("restore", next, "--replace")).Out, StringComparison.Ordinal);
    }

    /// <summary>Stores files in quilts, in blobs of their own, and in the database.</summary>
    private async Task FillAsync()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        foreach (string bucket in new[] { "private", "public" })
        {
            await KeepAsync($"/{bucket}/large", 200_000);
            await KeepAsync($"/{bucket}/packed", 500);
            for (int neighbor = 0; neighbor < 3; neighbor++)
                await _network.PutAsync($"/{bucket}/neighbor-{neighbor}", Bytes(500));
        }

        await _network.AdvanceAsync(TimeSpan.FromMinutes(10));
        await KeepAsync("/private/pending", 500);
    }

    /// <summary>Causes the remaining files to move out of both quilts, and the nodes to delete those quilts.</summary>
    private async Task CompactAsync()
    {
        string quilt = (await _network.Management.GetPlacementAsync("public", "packed", CancellationToken.None)).BlobIds[0].ToString();
        foreach (string bucket in new[] { "private", "public" })
        {
            for (int neighbor = 0; neighbor < 3; neighbor++)
                await _network.DeleteAsync($"/{bucket}/neighbor-{neighbor}");
        }

        for (int hour = 0; hour < 3; hour++)
            await _network.AdvanceAsync(TimeSpan.FromHours(1));
        using HttpResponseMessage gone = await _network.Gateway.GetAsync(new Uri($"/v1/blobs/{quilt}", UriKind.Relative));
        Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
    }

    private async Task RestoreAsync(params string[] options)
    {
        await _network.StopAsync();
        await _network.RunAsync("restore", "one", options);
        await _network.StartAsync();
        await _network.AssertReadsAsync(_kept);
    }

    private Task KeepAsync(string path, int length) => _network.PutAsync(path, _kept[path] = Bytes(length));

    private byte[] Bytes(int length)
    {
        byte[] bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }
}
