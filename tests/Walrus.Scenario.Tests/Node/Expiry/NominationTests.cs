using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Expiry;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Node.Support;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Expiry;

/// <summary>
/// Tests that the index only suggests blobs for deletion, and that each deletion is confirmed against an up-to-date ledger. Most of these
/// networks have one node, so that healing cannot hide an incorrect deletion.
/// </summary>
public sealed class NominationTests
{
    private static readonly WalrusNetworkOptions OneNode = new() { Nodes = 1, Shards = 4 };
    private static readonly BlobId Unknown = new(Content.Of(1, 32));
    private static readonly byte[] Bytes = Content.Of(2, 500);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_renewed_blob_is_kept_when_a_rebuilt_index_has_its_old_end_epoch()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        (BlobId renewed, BlobId expiring) = await StoreAndRenewOneAsync(resting.Network);

        resting.Index = "another";
        await resting.RestartAsync();
        Assert.Equal(new Epoch(2), resting.Store.FindEnd(renewed));
        await resting.Network.Clock.AdvanceEpochsAsync(1, Test);

        await AssertOnlyExpiringIsGoneAsync(resting, renewed, expiring);
    }

    [Fact]
    public async Task A_renewed_blob_is_kept_when_a_returning_disk_has_its_old_end_epoch()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        (BlobId renewed, BlobId expiring) = await StoreAndRenewOneAsync(resting.Network);
        await using EmbeddedSliverStore other = await EmbeddedSliverStore.OpenAsync(new MemoryDevice(), null, cancellationToken: Test);
        await resting.RestartAsync(wrap: _ => Join(other));
        await resting.Network.Clock.AdvanceAsync(OneNode.Epoch / 2, Test);

        await resting.RestartAsync(wrap: returned => Join(other, returned));
        await resting.Network.Clock.AdvanceEpochsAsync(1, Test);

        await AssertOnlyExpiringIsGoneAsync(resting, renewed, expiring);

        static MultiDiskStore Join(params ISliverStore[] parts) =>
            new([.. parts.Select(static part => new DiskStore($"{part.StoreId}", part, TimeProvider.System) { Room = 1 << 30 })]);
    }

    [Fact]
    public async Task A_blob_deleted_while_the_node_is_down_is_removed_after_a_restart()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        (BlobId blob, ObjectId id) = (await resting.FillAsync(1, epochs: 9))[0];
        await resting.SettleAsync();
        resting.Node.Stopped = true;
        await resting.Network.Holder.SubmitAsync(new DeleteBlob(id));
        Assert.True(resting.Store.ContainsMetadata(blob));

        await resting.RestartAsync();

        await Until("it is deleted", () => !resting.Store.ContainsMetadata(blob));
    }

    [Fact]
    public async Task A_blob_that_is_registered_again_during_its_deletion_is_not_confirmed()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        (BlobId blob, ObjectId id) = (await resting.FillAsync(1, epochs: 9))[0];
        using ManualResetEventSlim isWriting = new(), mayWrite = new();
        resting.OnCall = call =>
        {
            if (call.Kind != DeviceOperationKind.Write)
                return;
            isWriting.Set();
            mayWrite.Wait(TimeSpan.FromMinutes(1), Test);
        };
        await resting.Network.Holder.SubmitAsync(new DeleteBlob(id));
        await Until("the deletion is under way", () => isWriting.IsSet);

        ObjectId again = (await resting.RegisterAsync([resting.BlobOf(seed: 0)], epochs: 9))[0];
        ConfirmationReply reply = await resting.Grain.ConfirmAsync(blob, again);
        resting.OnCall = null;
        mayWrite.Set();

        Assert.Equal(ConfirmationRefusal.MissingSlivers, reply.Refusal);
        await Until("it is deleted", () => !resting.Store.ContainsMetadata(blob));
    }

    [Fact]
    public async Task Unknown_blobs_are_kept_for_two_epochs_after_a_ledger_restore()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        await resting.SettleAsync();
        await resting.Store.PutMetadataAsync(Unknown, Bytes, Test);
        await resting.Store.SetEndAsync(Unknown, new Epoch(2), Test);
        await resting.Maintenance.ResumeAsync(resting.Maintenance.Cursor, restored: new Epoch(1));

        await resting.Network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("it has a later end", () => resting.Store.FindEnd(Unknown) == new Epoch(3));
        await resting.Network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("it is deleted", () => !resting.Store.ContainsMetadata(Unknown));
    }

    [Fact]
    public async Task A_node_that_cannot_catch_up_deletes_nothing()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Operators = 2, StartsWithOneOrderer = true });
        LocalNode node = network.Services(1).GetRequiredService<LocalNodes>().All[0];
        NodeMaintenance maintenance = network.Services(1).GetRequiredService<NodeMaintenanceRegistry>().For(node);
        await Until("the node follows the ledger", () => maintenance.Cursor is not null);
        network.Operators[1].IsCutOff = true;
        await node.Store.PutMetadataAsync(Unknown, Bytes, Test);
        node.Ended[Unknown] = (Height: 0, Epoch: default);

        await maintenance.ExpireAsync(Test);
        Assert.True(node.Store.ContainsMetadata(Unknown));

        network.Operators[1].IsCutOff = false;
        await Until("it is deleted", () => !node.Store.ContainsMetadata(Unknown));
    }

    private static async Task<(BlobId Renewed, BlobId Expiring)> StoreAndRenewOneAsync(WalrusNetwork network)
    {
        StoredBlob renewed = await network.Client.StoreAsync(Bytes, epochs: 1, owner: network.Holder.Address);
        StoredBlob expiring = await network.Client.StoreAsync(Content.Of(3, 500), epochs: 1);
        await network.Holder.SubmitAsync(new ExtendBlob(renewed.Object!.Value, Epochs: 5));
        return (renewed.BlobId, expiring.BlobId);
    }

    private static async Task AssertOnlyExpiringIsGoneAsync(RestingNetwork resting, BlobId renewed, BlobId expiring)
    {
        await Until("both are reviewed", () => !resting.Store.ContainsMetadata(expiring) && resting.Store.FindEnd(renewed) == new Epoch(7));
        Assert.Equal(Bytes, await resting.Network.Client.ReadAsync(renewed));
    }
}
