using System.Globalization;
using System.Net;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>Converts a bucket that release 1.6 has filled with full blobs.</summary>
[Suite(Suite.Compact)]
[Collection(nameof(BusyClusterCollection))]
public sealed class ConversionCampaign : IAsyncDisposable
{
    private readonly SingleServer _server = new();
    private readonly TrackedBucket _bucket;
    private readonly ITestOutputHelper _output;

    public ConversionCampaign(ITestOutputHelper output) => (_output, _bucket) = (output, new("photos", _server.S3, output));

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_nearly_full_server_converts_a_busy_bucket_despite_crashes()
    {
        _server.Options.AddRange("--capacity", "150MiB");
        await StartOldBucketAsync();
        while (await MeasureFullnessAsync() < 0.9)
            await _bucket.PutAsync(4 << 20);
        HashSet<string> listing = await _bucket.ListAsync();
        S3SpaceBody before = await UpgradeAsync();
        Assert.InRange(await MeasureFullnessAsync(), 0.9, 1);

        await _bucket.ConvertAsync();
        await CrashAtAsync(fullBytes: before.FullBytes * 9 / 10);
        await CrashAtAsync(fullBytes: before.FullBytes * 6 / 10);
        await _bucket.UseDuringAsync("the rest of the conversion", _bucket.UntilCompactAsync);

        await PassGracePeriodAsync();
        S3SpaceBody after = await _bucket.UntilAsync("the old blobs are deleted", static space => space.FreeingBytes == 0);
        Assert.InRange(after.ChargedBytes, 1, before.ChargedBytes / 2);
        Assert.Superset(listing, await _bucket.ListAsync());
        await _bucket.AssertIntactAsync();
    }

    [Fact]
    public async Task A_backup_from_the_middle_of_a_conversion_restores_after_the_old_blobs_are_gone()
    {
        string[] replaced = await BackUpDuringConversionAsync();
        await AssertBlobsAsync(replaced, HttpStatusCode.NotFound);

        // Nodes may keep the slivers of deleted blobs for a while.
        await _server.ControlAsync("clock/advance", new { epochs = 3 });
        await RestoreAsync();
    }

    [Fact]
    public async Task A_held_backup_from_the_middle_of_a_conversion_keeps_the_old_blobs_until_its_hold_ends()
    {
        string[] replaced = await BackUpDuringConversionAsync("--hold", "2d");
        await _server.AdvanceAsync(TimeSpan.FromDays(1));
        await AssertBlobsAsync(replaced, HttpStatusCode.OK);

        await RestoreAsync();
        Assert.True(Assert.Single((await _bucket.GetStatusAsync()).Holds!).RetainedBytes > 0);
        await AssertBlobsAsync(replaced, HttpStatusCode.OK);

        await _server.AdvanceAsync(TimeSpan.FromDays(2));
        await PassGracePeriodAsync();
        await AssertBlobsAsync(replaced, HttpStatusCode.NotFound);
        await _bucket.AssertIntactAsync();
    }

    /// <summary>Stores packed files, small blobs, an object of several blobs, a multipart object and a delete marker.</summary>
    private async Task StartOldBucketAsync()
    {
        await _server.StartAsync(await ReleasedServer.BuildAsync(ReleasedServer.Release16));
        await _bucket.CreateAsync("full");
        foreach (int length in (int[])[0, .. Enumerable.Repeat(4000, 20), 100_000, 1_000_000, 30 << 20])
            await _bucket.PutAsync(length);
        await _bucket.PutInPartsAsync("parts", 11 << 20);
        await _server.S3.DeleteObjectAsync("photos", "parts", CancellationToken.None);
        await _server.AdvanceAsync(TimeSpan.FromMinutes(10));
    }

    private async Task<S3SpaceBody> UpgradeAsync()
    {
        await _server.StopAsync();
        await _server.StartAsync();
        return await _bucket.UntilAsync("this release serves the bucket", static space => space.FullBytes > 0);
    }

    private async Task CrashAtAsync(long fullBytes)
    {
        await _bucket.UseDuringAsync("the conversion", async () =>
        {
            S3SpaceBody seen = await _bucket.UntilAsync("it is time to crash", space => space.FullBytes < fullBytes);
            _bucket.ExpectsCrash = true;
            await _server.KillAsync();
            Assert.True(seen.ConvertingBytes > 0, "The conversion ended before the crash.");
        });
        await _server.StartAsync();
    }

    /// <summary>Returns the blobs that the backup refers to and that the rest of the conversion has replaced.</summary>
    private async Task<string[]> BackUpDuringConversionAsync(params string[] options)
    {
        await StartOldBucketAsync();
        for (int count = 0; count < 20; count++)
            await _bucket.PutAsync(8 << 20);
        await UpgradeAsync();
        await _bucket.ConvertAsync();
        await _bucket.UntilAsync("the conversion has begun", static space => space.CompactBytes > 0);

        // A stopped node pauses the conversion, which could otherwise end before the backup begins.
        await _server.ControlAsync("nodes/0/stop");
        _output.WriteLine(await _server.RunAsync("backup", options));
        List<string> backedUp = await ListBlobsAsync();
        await _server.ControlAsync("nodes/0/start");

        await FinishConversionAsync();
        string[] replaced = [.. backedUp.Except(await ListBlobsAsync())];
        Assert.NotEmpty(replaced);
        return replaced;
    }

    private async Task RestoreAsync()
    {
        HashSet<string> listing = await _bucket.ListAsync();
        await _server.StopAsync();
        _output.WriteLine(await _server.RunAsync("restore", "--replace"));
        await _server.StartAsync();
        Assert.Equal(listing, await _bucket.ListAsync());
        await _bucket.AssertIntactAsync();

        await FinishConversionAsync();
        await _bucket.AssertIntactAsync();
    }

    private async Task FinishConversionAsync()
    {
        await _server.AdvanceAsync(TimeSpan.FromMinutes(10));
        await _bucket.UntilCompactAsync();
        await PassGracePeriodAsync();
    }

    private async Task PassGracePeriodAsync()
    {
        for (int hour = 0; hour < 3; hour++)
            await _server.AdvanceAsync(TimeSpan.FromHours(1));
    }

    private async Task<List<string>> ListBlobsAsync()
    {
        List<string> blobs = [];
        foreach (StoredVersion version in _bucket.Versions)
            blobs.AddRange(await _bucket.ListBlobsAsync(version));
        return blobs;
    }

    private async Task AssertBlobsAsync(string[] blobs, HttpStatusCode expected)
    {
        foreach (string blob in blobs)
        {
            using HttpResponseMessage response = await _server.Gateway.GetAsync($"/v1/blobs/{blob}");
            Assert.Equal(expected, response.StatusCode);
        }
    }

    private async Task<double> MeasureFullnessAsync()
    {
        JsonElement info = JsonElement.Parse(await _server.Gateway.GetStringAsync("/v1/ledger/info"));
        return Read("usedBytes") / Read("totalBytes");

        double Read(string name) => double.Parse($"{info.GetProperty("capacity").GetProperty(name)}", CultureInfo.InvariantCulture);
    }
}
