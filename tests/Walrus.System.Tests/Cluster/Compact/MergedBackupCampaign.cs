using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>Restores archives of release 1.6 and of this release after this release has merged small blobs for a month.</summary>
[Suite(Suite.Backups)]
[Collection(nameof(BusyClusterCollection))]
public sealed class MergedBackupCampaign : IAsyncDisposable
{
    private const int Days = 31, PackedSize = 4000, LoneSize = 100_000;

    private readonly SingleServer _server = new();
    private readonly TrackedBucket _bucket;
    private readonly ITestOutputHelper _output;

    public MergedBackupCampaign(ITestOutputHelper output) => (_output, _bucket) = (output, new("records", _server.S3, output));

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task An_archive_restores_every_undeleted_object_after_a_month_of_merging(bool isFromRelease16, bool holds)
    {
        string program = isFromRelease16 ? await ReleasedServer.BuildAsync(ReleasedServer.Release16) : ClusterPlan.PresentServer;
        _server.Options.AddRange("--nodes", "4", "--shards", "100", "--epoch", "1d");
        await _server.StartAsync(program);
        StoredVersion[] doomed = await FillAsync();
        _output.WriteLine(await _server.RunWithAsync(program, "backup", holds ? ["--hold", "60d"] : []));
        await _server.StopAsync();
        await _server.StartAsync();

        // The deletions leave the quilts mostly empty, so their other files are rewritten, and can then be merged.
        foreach (StoredVersion version in doomed)
            await _bucket.DeleteAsync(version);
        StoredVersion[] kept = [.. _bucket.Versions];
        await MergeForAMonthAsync(kept);

        _bucket.Versions.RemoveAll(version => !kept.Contains(version));
        await RestoreAsync("--only", "names");
        await RestoreAsync();
    }

    /// <summary>Stores files in quilts, in blobs of their own and in the database. Returns most of the files in the quilts.</summary>
    private async Task<StoredVersion[]> FillAsync()
    {
        await _bucket.CreateAsync();
        List<StoredVersion> doomed = [];
        for (int quilt = 0; quilt < 3; quilt++)
        {
            await _bucket.PutAsync(PackedSize);
            for (int file = 0; file < 3; file++)
                doomed.Add(await _bucket.PutAsync(PackedSize));
            await _bucket.PutAsync(LoneSize);
            await _server.AdvanceAsync(TimeSpan.FromMinutes(6));
        }

        await _bucket.PutAsync(3_000_000);
        await _bucket.PutAsync(PackedSize);
        return [.. doomed];
    }

    private async Task MergeForAMonthAsync(StoredVersion[] kept)
    {
        string[] before = await LocateAsync(kept);
        for (int day = 0; day < Days; day++)
        {
            await _bucket.PutAsync(PackedSize);
            await _bucket.PutAsync(LoneSize);
            foreach (int hours in (int[])[1, 2, 21])
                await _server.AdvanceAsync(TimeSpan.FromHours(hours));
        }

        // Only a merge can bring an archived object into the same blob as a later object.
        S3BucketBody bucket = Assert.Single((await _bucket.GetStatusAsync()).Buckets);
        string[] later = await LocateAsync([.. _bucket.Versions.Except(kept)]);
        string[] after = await LocateAsync(kept);
        int merged = after.Count(later.Contains);
        int moved = before.Zip(after).Count(static place => place.First != place.Second);
        _output.WriteLine($"Of {kept.Length} archived objects, {moved} have moved and {merged} were merged. {bucket.Blobs} blobs remain.");
        Assert.InRange(merged, 4, kept.Length);
        await _bucket.AssertIntactAsync();
    }

    private Task<string[]> LocateAsync(StoredVersion[] versions) =>
        Task.WhenAll(versions.Select(async version => string.Join(' ', await _bucket.ListBlobsAsync(version))));

    /// <summary>Restores the archive, and checks the objects both before and after maintenance has run.</summary>
    private async Task RestoreAsync(params string[] options)
    {
        await _server.StopAsync();
        _output.WriteLine(await _server.RunAsync("restore", [.. options, "--replace"]));
        await _server.StartAsync();
        await _bucket.AssertIntactAsync();

        for (int day = 0; day < 4; day++)
            await _server.AdvanceAsync(TimeSpan.FromDays(1));
        await _bucket.AssertIntactAsync();
    }
}
