using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Publishing;

public sealed partial class PublishTests
{
    [Fact]
    public async Task Only_the_packs_are_compact_and_the_estimate_is_exact()
    {
        Write("a.bin", Bytes(600_000));
        JsonElement full = await PublishAsync("--dry-run");
        JsonElement estimate = await PublishAsync("--encoding", "compact", "--dry-run");

        JsonElement published = await PublishAsync("--encoding", "compact");

        Assert.Equal(("full", "compact"), (Text(full, "encoding"), Text(published, "encoding")));
        Assert.Equal(Number(estimate, "cost"), Number(published, "cost"));
        Assert.True(Number(published, "cost") < Number(full, "cost"));
        await AssertCompactAsync(published, true, false);
    }

    [Fact]
    public async Task An_update_keeps_the_encoding_unless_it_names_another()
    {
        Write("a.bin", Bytes(5000));
        JsonElement first = await PublishAsync("--encoding", "compact");
        JsonElement same = await PublishAsync("--previous", Text(first, "collectionId"), "--state", _folder.Of("other"));
        Assert.Equal((Text(first, "collectionId"), 0), (Text(same, "collectionId"), Number(same, "uploadedBytes")));

        JsonElement full = await PublishAsync("--encoding", "full");
        await AssertCompactAsync(full, false, false);
        JsonElement deleted = (await RunAsync("collection", "delete", Text(first, "collectionId"), "--yes", "--json")).Json();
        Assert.Equal((2, 0), (Number(deleted, "deletedBlobs"), deleted.GetProperty("survivingBlobs").GetArrayLength()));
    }

    [Fact]
    public async Task An_update_keeps_the_encoding_of_a_deleted_version()
    {
        Write("a.bin", Bytes(5000));
        JsonElement first = await PublishAsync("--encoding", "compact");
        (await RunAsync("collection", "delete", Text(first, "collectionId"), "--yes")).AssertDone();

        Assert.Equal(Text(first, "collectionId"), Text(await PublishAsync(), "collectionId"));
    }

    [Fact]
    public async Task Keeping_and_extending_a_compact_collection_cost_what_was_estimated()
    {
        Write("a.bin", Bytes(600_000));
        await PublishAsync("--encoding", "compact", "--epochs", "2");
        WalrusNetwork network = await live.GetAsync();
        using WalrusAccount account = WalrusAccount.FromFile(_wallet!);
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        ulong before = await walrus.Account.GetBalanceAsync();

        JsonElement estimate = await PublishAsync("--epochs", "9", "--dry-run"), extended = await PublishAsync("--epochs", "9");
        long spent = (long)(before - await walrus.Account.GetBalanceAsync());
        Assert.Equal((spent, spent), (Number(estimate, "cost"), Number(extended, "cost")));

        JsonElement quote = await PublishAsync("--keep", "30d", "--dry-run"), kept = await PublishAsync("--keep", "30d", "--yes");
        Assert.Equal(Number(quote, "cost"), Number(kept, "cost"));
    }

    // Deleting the slivers on two of the four nodes is enough to lose a compact blob.
    [Theory]
    [InlineData("full", 4)]
    [InlineData("compact", 2)]
    public async Task Publishing_again_restores_a_pack_that_the_nodes_have_lost_for_free(string encoding, int nodes)
    {
        Write("a.bin", Bytes(5000));
        JsonElement first = await PublishAsync("--encoding", encoding, "--epochs", "9");
        await LoseAsync((await ListBlobsAsync(first))[..1], nodes);

        // Change the number of epochs, or the gateway would treat this upload as a retry and answer from its cache. After a real restore,
        // that cache would be empty.
        JsonElement second = await PublishAsync("--epochs", "8");

        Assert.Equal((5000, 0), (Number(second, "uploadedBytes"), Number(second, "cost")));
        await AssertRestoredAsync(first, second);
    }

    [Fact, Scenario]
    public async Task Publishing_again_restores_a_collection_whose_root_is_lost_too()
    {
        Write("a.bin", Bytes(5000));
        JsonElement first = await PublishAsync("--encoding", "compact");
        await LoseAsync(await ListBlobsAsync(first), nodes: 4);

        await AssertRestoredAsync(first, await PublishAsync());
    }

    private async Task LoseAsync(BlobId[] blobs, int nodes)
    {
        WalrusNetwork network = await live.GetAsync();
        await Until("every node has the blobs", () => network.Nodes.All(node => blobs.All(blob => node.Store.ListSlivers(blob).Count > 0)));
        foreach (WalrusTestNode node in network.Nodes.Take(nodes))
        {
            foreach (BlobId blob in blobs)
                await node.Store.DeleteBlobAsync(blob, TestContext.Current.CancellationToken);
        }
    }

    private async Task AssertRestoredAsync(JsonElement first, JsonElement second)
    {
        Assert.Equal(Text(first, "collectionId"), Text(second, "collectionId"));
        await live.RunAsync("download", Text(second, "collectionId"), Copy);
        Assert.Equal(Bytes(5000), await File.ReadAllBytesAsync(Path.Join(Copy, "a.bin"), TestContext.Current.CancellationToken));
    }

    private async Task<BlobId[]> ListBlobsAsync(JsonElement published) =>
        [.. (await (await live.GetAsync()).Walrus.Collections.OpenAsync(BlobId.Parse(Text(published, "collectionId")))).Blobs];

    /// <summary>Asserts which of the collection's blobs are compact. The last expected value is for the root blob.</summary>
    private async Task AssertCompactAsync(JsonElement published, params bool[] expected)
    {
        BlobId[] blobs = await ListBlobsAsync(published);
        Assert.Equal(expected, (await live.GetAsync()).Ledger.Read(machine => Array.ConvertAll(blobs, machine.HasColumns)));
    }
}
