using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.S3.Content;

namespace Walrus.Scenario.Tests.Server.Backups;

public sealed class ReplacedDatabaseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_blobs_of_a_replaced_database_stay_for_a_day_unless_they_are_released(bool releases)
    {
        await using BackupNetwork network = new();
        network.Options.AddRange("--epoch", "30d");
        await network.StartAsync();
        await network.CreateBucketsAsync();
        await network.PutAsync("/private/older", TestBucket.Bytes(100_000));
        await network.RunAsync("backup", "one");
        await network.PutAsync("/private/newer", TestBucket.Bytes(100_001));
        await network.PutAsync("/public/newer", TestBucket.Bytes(100_002));
        BlobId[] newer = [await LocateAsync("private"), await LocateAsync("public")];
        await network.StopAsync();

        // The second restore must not forget what the first has moved aside.
        await network.RunAsync("restore", "one", "--replace", "--only", "names");
        await network.RunAsync("restore", "one", "--replace", "--only", "names");
        await network.StartAsync();
        await WaitAsync(TimeSpan.FromHours(22));
        Assert.All(newer, blob => Assert.True(IsOnLedger(blob)));
        Assert.NotNull((await network.Management.GetStatusAsync(default)).ReplacedUntil);

        if (releases)
            await network.Management.ReleaseReplacedAsync(default);
        await WaitAsync(TimeSpan.FromHours(releases ? 1.5 : 8));

        Assert.DoesNotContain(newer, IsOnLedger);
        Assert.Null((await network.Management.GetStatusAsync(default)).ReplacedUntil);
        await network.AssertReadsAsync([new("/private/older", TestBucket.Bytes(100_000))]);

        async Task<BlobId> LocateAsync(string bucket) =>
            BlobId.Parse((await network.Management.GetPlacementAsync(bucket, "newer", default)).BlobIds[0]);

        bool IsOnLedger(BlobId blob) => network.Services.GetRequiredService<BlobAccount>().IsCertified(blob);

        async Task WaitAsync(TimeSpan time)
        {
            for (int step = 0; step < 6; step++)
                await network.AdvanceAsync(time / 6);
        }
    }
}
