using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Expiry;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Contracts;
using Walrus.Scenario.Tests.Node.Support;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Log;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

/// <summary>Tests that a node trusts its saved cursors only with the store that they were saved for.</summary>
public sealed class SavedCursorTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("a wiped disk")]
    [InlineData("an old copy")]
    [InlineData("a lost segment")]
    [InlineData("damage that was dropped before a crash")]
    public async Task Data_lost_from_an_already_checked_range_is_healed_after_a_restart(string loss)
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(new() { Nodes = 4 }, new() { SegmentBytes = 16 << 10 });
        MemoryDevice old = resting.Disk.Copy();
        if (loss == "an old copy")
            await resting.RestartAsync(() => Task.Run(() => resting.CopyIndex("old")));
        BlobId blob = (await resting.Network.Client.StoreAsync(Content.Of(1, 20_000), epochs: 5)).BlobId;
        await resting.Network.Client.StoreAsync(Content.Of(2, 20_000), epochs: 5);
        await resting.SettleAsync();

        await resting.RestartAsync(async () =>
        {
            if (loss == "a wiped disk")
                resting.Disk = new MemoryDevice();
            else if (loss == "an old copy")
                (resting.Disk, resting.Index) = (old, "old");
            else if (loss == "a lost segment")
                resting.Disk.Delete(LogFormat.SegmentName(1));
            await resting.OpenStoreAsync();
            await using ISliverStore store = resting.Store;
            if (loss.StartsWith("damage", StringComparison.Ordinal))
                await store.DeleteSliverAsync(store.ListSlivers(blob)[0], Test);
        });

        await NodeMonitor.EventuallyHoldsAsync(resting.Network, 0, blob);
        await Until("the metadata is back", () => resting.Store.ContainsMetadata(blob));
    }

    [Fact]
    public async Task Data_lost_during_a_save_is_detected_at_the_next_start()
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(new MemoryDevice(), null, cancellationToken: Test);
        KnownStores known = new(store);
        known.Accept();
        await store.PutSliverAsync(default, new byte[1], Test);
        StoreMark[] before = known.TakeMarks();
        await store.DeleteSliverAsync(default, Test);
        await store.FlushAsync(Test);

        // Simulate a mark that an earlier process saved.
        known.Resume([known.Advance(before)[0] with { Opening = Guid.Empty, Durable = 0 }]);
        Assert.Equal(StoreContinuity.Doubtful, known.Accept());
    }

    [Fact]
    public async Task No_confirmation_is_signed_if_the_disk_is_lost_during_the_flush()
    {
        WatchedStore store = new(new MemorySliverStore());
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 4, CreateStore = () => store });
        StoredBlob blob = await network.Client.StoreAsync(Content.Of(1, 500));
        store.BeforeFlush = () => store.ContainsMetadata(blob.BlobId) ? store.DropAllAsync().AsTask() : Task.CompletedTask;

        INodeGrain node = network.Cluster.Client.GetGrain<INodeGrain>(network.Nodes[0].Name);
        Assert.Equal(ConfirmationRefusal.MissingSlivers, (await node.ConfirmAsync(blob.BlobId, blob.Object)).Refusal);
    }

    [Fact]
    public async Task An_audit_resumes_after_a_restart()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(new() { Nodes = 1, Shards = 4 });
        for (int seed = 0; seed < 5000; seed++)
            await resting.Store.PutMetadataAsync(new BlobId(Content.Of(seed, 32)), new byte[1], Test);
        BlobId first = resting.Store.ListBlobs(after: null, limit: 1)[0];
        await resting.Maintenance.RecheckAsync();
        await Until("the audit has begun", () => resting.Maintenance.Cursor!.Held.After is not null);
        // A node saves its cursors when it enters an epoch.
        await resting.Network.Clock.AdvanceEpochsAsync(1, Test);
        await resting.Store.SetEndAsync(first, new Epoch(99), Test);

        await resting.RestartAsync();
        await resting.SettleAsync();

        Assert.Equal(new Epoch(99), resting.Store.FindEnd(first));
        Assert.All(resting.Store.ListBlobs(after: null, int.MaxValue), blob => Assert.NotNull(resting.Store.FindEnd(blob)));
    }

    [Fact]
    public async Task The_audit_heals_a_blob_that_was_silently_lost()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(new() { Nodes = 4 });
        BlobId blob = (await resting.Network.Client.StoreAsync(Content.Of(1, 500), epochs: 5)).BlobId;
        await resting.SettleAsync();
        await resting.Store.DeleteBlobAsync(blob, Test);

        await resting.Maintenance.ResumeAsync(
            resting.Maintenance.Cursor! with { Owed = new AuditCursor(Due: new Epoch(1)) }, restored: default);

        await NodeMonitor.EventuallyHoldsAsync(resting.Network, 0, blob);
    }
}
