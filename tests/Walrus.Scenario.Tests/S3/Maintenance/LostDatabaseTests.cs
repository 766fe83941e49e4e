using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests that S3 keeps its blobs alive without its database, and reports when it cannot.</summary>
public sealed class LostDatabaseTests
{
    private static readonly byte[] Content = TestBucket.Bytes(70_000);

    [Fact]
    public async Task Objects_can_be_restored_after_the_database_was_lost_for_the_maximum_blob_lifetime()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("plain", Content);
        await bucket.PutAsync("locked", Content, Locks.Header(days: 2));
        await bucket.WaitAsync(minutes: 20);
        Assert.Contains("at epoch 29, on 2026-01-29", (await ReadOutlookAsync(bucket)).State, StringComparison.Ordinal);

        await SnapshotTests.LoseDatabaseAsync(bucket);
        await network.Clock.AdvanceEpochsAsync(55);

        OutlookEntry entry = await ReadOutlookAsync(bucket);
        Epoch deadline = bucket.OwnedBlobs().Concat(bucket.OwnedBlobs(snapshots: true)).Min(static blob => blob.End);
        Assert.Contains($"at epoch {deadline},", entry.State, StringComparison.Ordinal);
        Assert.False(entry.IsAtRisk);
        Assert.Equal(["s3_database_outdated"], bucket.Problems());
        (await bucket.SendAsync("POST /_walrus/discard-snapshot")).Is("409 SnapshotIsUsable");
        Assert.Null((await bucket.SendAsync("POST /_walrus/restore")).Is("200").Json(S3Json.Default.S3SnapshotBody).LostBlobs);
        await bucket.AssertHoldsAsync("plain", Content);
        await bucket.AssertHoldsAsync("locked", Content);
    }

    [Fact]
    public async Task Rescue_renewals_do_not_run_while_another_process_has_a_working_database()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", Content);
        BlobExpiryOutlook outlook = new(network.Ledger, bucket.Service<HealthRegistry>());
        RescueRenewals other = ActivatorUtilities.CreateInstance<RescueRenewals>(network.Services(0), outlook);

        // Each blob from another account is overdue until the server with the working database deletes it.
        for (int step = 0; step < 6; step++)
        {
            await network.Client.StoreAsync(new[] { (byte)step }, epochs: 2, owner: bucket.Service<BlobAccount>().Address);
            await other.StepAsync(CancellationToken.None);
            Assert.False(Assert.Single(await outlook.ReadOutlookAsync(CancellationToken.None)).IsAtRisk);
            Assert.All(bucket.OwnedBlobs().Where(static blob => blob.Size == 1), static gift => Assert.Equal(3u, gift.End.Value));
            await bucket.WaitAsync(minutes: 25);
        }
    }

    [Fact]
    public async Task Short_lived_foreign_blob_gets_a_minimal_renewal_while_the_database_is_lost()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", Content);
        await bucket.WaitAsync(minutes: 20);
        await network.Client.StoreAsync(new byte[1], epochs: 2, owner: bucket.Service<BlobAccount>().Address);
        await SnapshotTests.LoseDatabaseAsync(bucket);

        await bucket.WaitAsync(minutes: 80);

        Assert.False((await ReadOutlookAsync(bucket)).IsAtRisk);
        Assert.Equal(4u, Assert.Single(bucket.OwnedBlobs(), static blob => blob.Size == 1).End.Value);
    }

    [Fact]
    public async Task Lost_database_alert_persists_until_the_operator_discards_the_expired_snapshot()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", Content);
        await bucket.WaitAsync(minutes: 20);
        await SnapshotTests.LoseDatabaseAsync(bucket);
        BlobAccount account = bucket.Service<BlobAccount>();
        await network.Holder.SubmitAsync(new BurnWal(network.Holder.Balance));
        await account.SubmitAsync([new BurnWal(account.Balance - 1)], CancellationToken.None);

        await network.Clock.AdvanceEpochsAsync(45);
        Assert.True((await ReadOutlookAsync(bucket)).IsAtRisk);
        await network.Clock.AdvanceEpochsAsync(10);

        Assert.True((await ReadOutlookAsync(bucket)).IsAtRisk);
        Assert.Contains("s3_database_outdated", bucket.Problems());
        Reply refusal = (await bucket.SendAsync("GET /")).Is("503 ServiceUnavailable");
        Assert.Matches("--locked.*--discard-snapshot", refusal.Text);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("404 NoSuchSnapshot");

        (await bucket.SendAsync("POST /_walrus/discard-snapshot")).Is("200");
        (await bucket.SendAsync("GET /")).Is("200");
        Assert.DoesNotContain("s3_database_outdated", bucket.Problems());
    }

    private static Task<WalrusNetwork> StartAsync() => WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(1) });

    private static async Task<OutlookEntry> ReadOutlookAsync(TestBucket bucket)
    {
        await bucket.Service<JobRegistry>().RunnerOf<RenewalDriver>().SettleAsync(CancellationToken.None);
        return Assert.Single(await bucket.Service<BlobExpiryOutlook>().ReadOutlookAsync(CancellationToken.None));
    }
}
