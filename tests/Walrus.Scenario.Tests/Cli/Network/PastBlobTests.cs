using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Scenario.Tests.Cli.Network;

/// <summary>Tests blobs that the network no longer stores. These tests advance epochs, so they use their own network.</summary>
public sealed class PastBlobTests : IAsyncLifetime
{
    private readonly LiveNetwork _network = new();
    private readonly TemporaryFolder _folder = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _folder.Dispose();
        await _network.DisposeAsync();
    }

    [Fact]
    public async Task Read_and_status_report_when_a_blob_expired_or_was_deleted()
    {
        string wallet = await _network.CreateWalletAsync();
        string expiring = await StoreAsync("one epoch", "--wallet", wallet, "--epochs", "1"),
            deleted = await StoreAsync("deleted", "--wallet", wallet, "--epochs", "9");
        string lasting = await StoreAsync("lasting", "--wallet", wallet, "--epochs", "9");
        (await _network.RunAsync("delete", "--blob-ids", deleted, "--yes", "--no-status-check", "--wallet", wallet)).AssertDone();
        await (await _network.GetAsync()).Clock.AdvanceEpochsAsync(3);

        (await _network.RunAsync("read", expiring))
            .AssertFails(1, $"Error: Blob {expiring} expired at 20", " UTC, epoch 2.", "Store it again");
        (await _network.RunAsync("list-patches-in-quilt", expiring)).AssertFails(1, " expired at 20");
        (await _network.RunAsync("read", deleted)).AssertFails(1, $"Blob {deleted} was deleted at 20", " UTC, epoch 1.");
        (await _network.RunAsync("read", new string('A', 43))).AssertFails(1, "is unknown, expired, not certified or invalid");

        Assert.Contains(
            "status   expired at 20", (await _network.RunAsync("blob-status", "--blob-id", expiring)).Out, StringComparison.Ordinal);
        Assert.Contains(
            " UTC, epoch 10; its owners can delete it (1 blob object)",
            (await _network.RunAsync("blob-status", "--blob-id", lasting)).Out, StringComparison.Ordinal);
        JsonElement status = (await _network.RunAsync("blob-status", "--blob-id", expiring, "--json")).Json();
        Assert.Equal("nonexistent", status.GetProperty("status").GetString());
        Assert.Equal(2, status.GetProperty("ended").GetProperty("epoch").GetInt32());
    }

    private async Task<string> StoreAsync(string content, params string[] options)
    {
        string file = _folder.Write("file", System.Text.Encoding.UTF8.GetBytes(content));
        return (await _network.RunAsync(["store", file, "--json", .. options])).Json()[0]
            .GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
    }
}
