using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Objects;

/// <summary>Tests the commands with which an owner manages stored blobs.</summary>
public sealed class OwnedBlobTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Blobs_can_be_deleted_by_blob_id_object_id_or_file()
    {
        string wallet = await network.CreateWalletAsync();
        string[] files =
        [
            _folder.Write("a", "delete a"u8.ToArray()), _folder.Write("b", "delete b"u8.ToArray()),
            _folder.Write("c", "delete c"u8.ToArray()),
        ];
        JsonElement[] blobs = [.. (await network.RunAsync(["store", .. files, "--wallet", wallet, "--json"])).Json().EnumerateArray()
            .Select(result => result.GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject"))];
        string id = blobs[0].GetProperty("blobId").GetString()!;
        JsonElement deleted = (await network.RunAsync(
            "delete", "--blob-ids", id, "--object-ids", blobs[1].GetProperty("id").GetString()!, "--yes", "--json", "--wallet", wallet))
            .Json();
        Assert.All(deleted.EnumerateArray(), item => Assert.Single(item.GetProperty("deletedBlobs").EnumerateArray()));
        Assert.All(deleted.EnumerateArray(), item => Assert.Equal("nonexistent", item.GetProperty("postDeletionStatus").GetString()));
        CliRun last = await network.RunAsync("delete", "--files", files[2], "--yes", "--wallet", wallet);
        last.AssertDone();
        Assert.Equal($"deleted  {files[2]}", last.Out.Trim());
        Assert.Contains("owns no blobs", (await network.RunAsync("list-blobs", "--wallet", wallet)).Error, StringComparison.Ordinal);
        (await network.RunAsync("delete", "--blob-ids", id, "--yes", "--wallet", wallet))
            .AssertFails(1, $"'{id}' was not deleted: The account owns no blob object with this blob id.");
    }

    [Theory, Scenario]
    [InlineData("blobId")]
    [InlineData("id")]
    public async Task Read_status_and_delete_accept_a_blob_id_or_an_object_id(string field)
    {
        string wallet = await network.CreateWalletAsync();
        string id = (await StoreAsync($"named by {field}", wallet)).GetProperty(field).GetString()!;

        Assert.Equal($"named by {field}", System.Text.Encoding.UTF8.GetString((await network.RunAsync("read", id)).Bytes));
        Assert.Matches("status +stored", (await network.RunAsync("blob-status", id)).Out);
        Assert.Equal($"deleted  {id}", (await network.RunAsync("delete", id, "--yes", "--wallet", wallet)).Out.Trim());
        Assert.Equal(1, (await network.RunAsync("read", id)).ExitCode);
    }

    [Fact]
    public void A_verified_read_rejects_an_object_id() =>
        CliRun.Of("read", "0x1", "--genesis", "genesis.json").AssertFails(2, "Use --genesis with a blob id");

    [Fact]
    public async Task Delete_keeps_another_owners_copy()
    {
        string mine = await network.CreateWalletAsync(), other = await network.CreateWalletAsync();
        await StoreAsync("of two", other);
        string id = (await StoreAsync("of two", mine)).GetProperty("blobId").GetString()!;
        CliRun deleted = await network.RunAsync("delete", "--blob-id", id, "--yes", "--wallet", mine);
        Assert.Equal(
            [$"deleted  {id}", "         The network still stores the blob, because other blob objects have the same content."],
            deleted.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        JsonElement unasked =
            (await network.RunAsync("delete", "--blob-id", id, "--yes", "--no-status-check", "--json", "--wallet", other)).Json()[0];
        Assert.False(unasked.TryGetProperty("postDeletionStatus", out _));
    }

    [Fact]
    public async Task Delete_prompts_on_a_terminal_and_fails_without_one()
    {
        string wallet = await network.CreateWalletAsync();
        string blob = (await StoreAsync("ask first", wallet)).GetProperty("id").GetString()!;
        string[] delete = ["delete", "--object-ids", blob, "--wallet", wallet];
        (await network.RunAsync(delete)).AssertFails(1, "not running in a terminal", "Nothing was done. Use --yes");
        CliRun no = await network.RunAsync(answer: "n", delete);
        Assert.Equal((0, $"kept     {blob}"), (no.ExitCode, no.Out.Trim()));
        Assert.Contains("Delete this blob object? [y/N]", no.Error, StringComparison.Ordinal);
        Assert.Equal($"deleted  {blob}", (await network.RunAsync(answer: "y", delete)).Out.Trim());
    }

    [Fact]
    public async Task Delete_explains_why_a_blob_cannot_be_deleted()
    {
        string wallet = await network.CreateWalletAsync();
        string blob = (await StoreAsync("stays", wallet, "--permanent")).GetProperty("id").GetString()!;
        (await network.RunAsync("delete", "--object-ids", blob, "--yes", "--wallet", wallet)).AssertFails(1, "was stored as permanent");
        (await network.RunAsync("delete", "--object-ids", "0x77", "--yes", "--wallet", wallet))
            .AssertFails(1, "There is no such blob object");
        string other = (await StoreAsync("of another", await network.CreateWalletAsync())).GetProperty("id").GetString()!;
        (await network.RunAsync("delete", "--object-ids", other, "--yes", "--wallet", wallet))
            .AssertFails(1, "belongs to another account (ENotOwner)");
        CliRun.Of("delete", "--yes").AssertFails(2, "Specify what to delete");
    }

    [Fact]
    public async Task Extend_adds_epochs_up_to_the_networks_maximum()
    {
        string wallet = await network.CreateWalletAsync();
        JsonElement blob = await StoreAsync("longer", wallet);
        string id = blob.GetProperty("id").GetString()!;
        Assert.Equal(
            4,
            (await network.RunAsync("extend", "--blob-obj-id", id, "--epochs-extended", "4", "--wallet", wallet, "--json"))
                .Json().GetProperty("epochsExtended").GetInt32());
        JsonElement extended = (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json()[0];
        Assert.Equal(
            blob.GetProperty("storage").GetProperty("endEpoch").GetInt32() + 4,
            extended.GetProperty("storage").GetProperty("endEpoch").GetInt32());
        Assert.Contains(
            "stored until", (await network.RunAsync("extend", "--blob-obj-id", id, "--epochs-extended", "1", "--wallet", wallet)).Out,
            StringComparison.Ordinal);
        (await network.RunAsync("extend", "--blob-obj-id", id, "--epochs-extended", "99", "--wallet", wallet))
            .AssertFails(1, "the network does not store blobs for that long (EInvalidEpochsAhead)", "Nothing was spent");
    }

    [Fact]
    public async Task A_shared_blob_is_extended_from_its_own_funds()
    {
        string wallet = await network.CreateWalletAsync();
        string blob = (await StoreAsync("everybody's", wallet)).GetProperty("id").GetString()!;
        string shared = (await network.RunAsync("share", "--blob-obj-id", blob, "--wallet", wallet, "--json"))
            .Json().GetProperty("sharedBlobObjectId").GetString()!;
        string anybody = await network.CreateWalletAsync();
        string[] extend = ["extend", "--shared", "--blob-obj-id", shared, "--epochs-extended", "2", "--wallet", anybody];
        (await network.RunAsync(extend))
            .AssertFails(1, "does not have enough funds", $"walrus fund-shared-blob --shared-blob-obj-id {shared}");
        Assert.Equal(
            2_500_000_000,
            (await network.RunAsync("fund-shared-blob", "--shared-blob-obj-id", shared, "--amount", "2.5", "--wallet", anybody, "--json"))
                .Json().GetProperty("amount").GetInt64());
        (await network.RunAsync(extend)).AssertDone();
        (await network.RunAsync("extend", "--blob-obj-id", shared, "--epochs-extended", "2", "--wallet", wallet))
            .AssertFails(1, "To extend a shared blob, use --shared.");
    }

    [Fact]
    public async Task Attributes_are_set_shown_and_removed()
    {
        string wallet = await network.CreateWalletAsync();
        string blob = (await StoreAsync("described", wallet, "--no-name")).GetProperty("id").GetString()!;
        (await network.RunAsync(
            "set-blob-attribute", blob, "--attr", "content-type", "text/plain", "--attr", "title", "Tab\there", "--wallet", wallet))
            .AssertDone();
        CliRun shown = await network.RunAsync("get-blob-attribute", blob);
        Assert.Equal(
            ["content-type  text/plain", @"title         Tab\there"], shown.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        JsonElement entries = (await network.RunAsync("get-blob-attribute", blob, "--json")).Json()
            .GetProperty("attribute").GetProperty("metadata").GetProperty("contents");
        Assert.Equal("Tab\there", entries[1].GetProperty("value").GetString());
        (await network.RunAsync("remove-blob-attribute-fields", blob, "--keys", "nothing", "--wallet", wallet))
            .AssertFails(1, "the blob has no such attribute (EMissingMetadata)");
        (await network.RunAsync("remove-blob-attribute-fields", blob, "--keys", "title", "--wallet", wallet)).AssertDone();
        (await network.RunAsync("remove-blob-attribute", blob, "--wallet", wallet)).AssertDone();
        Assert.Equal("", (await network.RunAsync("get-blob-attribute", blob)).Out);
        CliRun.Of("set-blob-attribute", blob, "--attr", "alone").AssertFails(2, "--attr takes a name and a value");
    }

    [Fact]
    public async Task Burning_a_blob_object_leaves_the_blob_readable()
    {
        string wallet = await network.CreateWalletAsync();
        JsonElement[] blobs = [await StoreAsync("burn one", wallet, "--permanent"), await StoreAsync("burn two", wallet)];
        string first = blobs[0].GetProperty("id").GetString()!;
        Assert.Equal("Destroyed 0 blob objects.", (await network.RunAsync("burn-blobs", "--all-expired", "--wallet", wallet)).Out.Trim());
        (await network.RunAsync("burn-blobs", "--object-ids", first, "--wallet", wallet)).AssertFails(1, "not running in a terminal");
        (await network.RunAsync("burn-blobs", "--object-ids", "0x77", "--yes", "--wallet", wallet))
            .AssertFails(1, "There is no blob object 0x");
        Assert.Equal(
            "Destroyed 1 blob object.",
            (await network.RunAsync("burn-blobs", "--object-ids", first, "--yes", "--wallet", wallet)).Out.Trim());
        JsonElement rest = (await network.RunAsync("burn-blobs", "--all", "--yes", "--json", "--wallet", wallet)).Json();
        Assert.Equal(blobs[1].GetProperty("id").GetString(), Assert.Single(rest.EnumerateArray()).GetProperty("id").GetString());
        Assert.Contains("owns no blobs", (await network.RunAsync("list-blobs", "--wallet", wallet)).Error, StringComparison.Ordinal);
        Assert.Equal("burn one"u8.ToArray(), (await network.RunAsync("read", blobs[0].GetProperty("blobId").GetString()!)).Bytes);
        CliRun.Of("burn-blobs", "--all", "--all-expired").AssertFails(2, "Use one of --object-ids, --all and --all-expired.");
    }

    [Fact]
    public async Task An_account_without_WAL_can_list_its_blobs_but_not_delete_them()
    {
        string wallet = await network.CreateWalletAsync(wal: 0);
        string blob = (await StoreAsync("a gift", wallet)).GetProperty("id").GetString()!;
        Assert.Equal(blob, (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json()[0].GetProperty("id").GetString());
        (await network.RunAsync("delete", "--object-ids", blob, "--yes", "--wallet", wallet))
            .AssertFails(1, "the account does not have enough WAL", "Add WAL to the account with `walrus send-wal`");
    }

    private async Task<JsonElement> StoreAsync(string content, string wallet, params string[] more)
    {
        string file = _folder.Write("content", System.Text.Encoding.UTF8.GetBytes(content));
        return (await network.RunAsync(["store", file, "--epochs", "1", "--wallet", wallet, "--json", .. more])).Json()[0]
            .GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject");
    }
}
