using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Records the archives with S3 buckets: in SQLite, in PostgreSQL, and in a backup.</summary>
internal sealed class BucketRecorder(ReleasedPrograms release, string output)
{
    public async Task RunAsync()
    {
        await RecordInSqliteAsync();
        await RecordInPostgresAsync();
        await RecordBackupAsync();
    }

    private async Task RecordInSqliteAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Buckets);
        await using (ServerProcessHandle process = await release.StartAsync(network, Options()))
        {
            await OldBuckets.FillAsync(network, process.Gateway);
            byte[] genesis = await process.Gateway.GetByteArrayAsync(new Uri("/v1/ledger/genesis", UriKind.Relative));
            await File.WriteAllBytesAsync(Path.Combine(network.Root, "genesis.json"), genesis);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await network.PackAsync(output);
    }

    private async Task RecordInPostgresAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.BucketsInPostgres);
        await using PostgresServer postgres = new();
        Dictionary<string, string> environment = new() { ["ConnectionStrings__walrusdb"] = await postgres.GetConnectionStringAsync() };
        await using (ServerProcessHandle process = await release.StartAsync(network, [.. Options(), "--journal", "postgres"], environment))
        {
            await OldBuckets.FillAsync(network, process.Gateway);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await File.WriteAllTextAsync(network.Dump, await postgres.DumpAsync("walrus_ledger") + await postgres.DumpAsync("walrus_s3"));
        await network.PackAsync(output);
    }

    /// <summary>
    /// Takes the backup while the server runs, so that it includes the packed files. Then deletes everything except the slivers.
    /// </summary>
    private async Task RecordBackupAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.BackedUp);
        await using (ServerProcessHandle process = await release.StartAsync(network, Options()))
        {
            await OldBlobs.FillAsync(network, process.Gateway);
            await OldBuckets.FillAsync(network, process.Gateway);
            await release.BackUpAsync(network);
            Assert.Equal(0, await process.TerminateAsync());
        }

        DirectoryInfo data = new(network.Data);
        foreach (FileInfo file in data.GetFiles())
            file.Delete();
        foreach (DirectoryInfo folder in data.GetDirectories().Where(static folder => folder.Name != "slivers"))
            folder.Delete(recursive: true);
        await network.PackAsync(output);
    }

    private static string[] Options() => [.. OldNetwork.Founding, .. OldBuckets.ServerOptions()];
}
