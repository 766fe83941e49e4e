using System.Net;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Storing;

/// <summary>Tests storing through an upload relay, where the account registers, pays and certifies.</summary>
public sealed class RelayStoreTests(LiveNetwork network) : IDisposable
{
    private const string Relay = "http://relay.test";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_account_pays_for_an_upload_through_a_relay()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("file", "through a relay"u8.ToArray());
        long before = await BalanceAsync(wallet);
        JsonElement created = CreatedOf((await network.RunAsync(
            "store", file, "--upload-relay", Relay, "--skip-tip-confirmation", "--epochs", "3", "--wallet", wallet, "--json")).Json());
        Assert.Equal(before - created.GetProperty("cost").GetInt64(), await BalanceAsync(wallet));
        Assert.Equal(3, created.GetProperty("resourceOperation").GetProperty("registerFromScratch").GetProperty("epochsAhead").GetInt32());
        JsonElement owned = Assert.Single((await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json().EnumerateArray());
        Assert.True(JsonElement.DeepEquals(owned, created.GetProperty("blobObject")));
        Assert.Equal("through a relay"u8.ToArray(), (await network.RunAsync("read", owned.GetProperty("blobId").GetString()!)).Bytes);
        CliRun text = await network.RunAsync("store", file, "--upload-relay", Relay, "--child-process-uploads=false", "--wallet", wallet);
        text.AssertDone();
        Assert.Contains("paid by the account", text.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_account_is_listed_once_for_all_files()
    {
        string wallet = await network.CreateWalletAsync();
        string[] files = [_folder.Write("a", "the first of two"u8.ToArray()), _folder.Write("b", "the second of two"u8.ToArray())];
        using ListingCounter listings = new(await network.CreateHandlerAsync());

        (await Task.Run(() => CliRun.Of(listings, ["store", .. files, "--upload-relay", Relay, "--wallet", wallet]))).AssertDone();

        Assert.Equal(1, listings.Count);
    }

    [Fact]
    public async Task An_existing_permanent_copy_is_reused_unless_forced()
    {
        string wallet = await network.CreateWalletAsync();
        string[] store =
        [
            "store", _folder.Write("file", "a permanent relay"u8.ToArray()), "--permanent",
            "--upload-relay", Relay, "--wallet", wallet, "--json",
        ];
        JsonElement first = CreatedOf((await network.RunAsync([.. store, "--epochs", "2"])).Json());
        JsonElement copy =
            (await network.RunAsync([.. store, "--epochs", "1"])).Json()[0].GetProperty("blobStoreResult").GetProperty("alreadyCertified");
        Assert.Equal(
            first.GetProperty("blobObject").GetProperty("storage").GetProperty("endEpoch").GetInt32(),
            copy.GetProperty("endEpoch").GetInt32());
        Assert.False(CreatedOf((await network.RunAsync([.. store, "--force"])).Json())
            .GetProperty("blobObject").GetProperty("deletable").GetBoolean());
    }

    [Fact]
    public async Task Retrying_a_failed_upload_reuses_the_paid_registration()
    {
        string wallet = await network.CreateWalletAsync();
        string[] store = ["store", _folder.Write("file", "twice"u8.ToArray()), "--upload-relay", Relay, "--wallet", wallet, "--json"];
        using (HttpMessageHandler broken = new ChangedRelay(
            await network.CreateHandlerAsync(), "/v1/blob-upload-relay", HttpStatusCode.InternalServerError,
            "internal client error: no node answers"))
        {
            CliRun failed = await Task.Run(() => CliRun.Of(broken, store));
            failed.AssertFails(
                1, "The blob is registered, but not stored: internal client error: no node answers",
                "were spent", "Run the same command again within this epoch");
        }

        long before = await BalanceAsync(wallet);
        JsonElement created = CreatedOf((await network.RunAsync(store)).Json());
        Assert.True(created.GetProperty("resourceOperation").TryGetProperty("reuseRegistration", out _));
        Assert.Equal((0, before), (created.GetProperty("cost").GetInt64(), await BalanceAsync(wallet)));
    }

    [Fact]
    public async Task An_unusable_relay_is_detected_before_anything_is_spent()
    {
        string wallet = await network.CreateWalletAsync();
        string[] store = ["store", _folder.Write("file", "early"u8.ToArray()), "--upload-relay", Relay, "--wallet", wallet];
        long before = await BalanceAsync(wallet);
        using HttpMessageHandler greedy = new ChangedRelay(
            await network.CreateHandlerAsync(), "/v1/tip-config", HttpStatusCode.OK,
            """{"send_tip":{"address":"0x1","kind":{"const":105}}}""");
        (await Task.Run(() => CliRun.Of(greedy, store))).AssertFails(1, "asks for a tip", "Nothing was spent");
        using HttpMessageHandler other =
            new ChangedRelay(await network.CreateHandlerAsync(), "/v1/tip-config", HttpStatusCode.NotFound, "");
        (await Task.Run(() => CliRun.Of(other, store))).AssertFails(1, $"There is no upload relay at {Relay}", "Nothing was spent");
        Assert.Equal(before, await BalanceAsync(wallet));
        CliRun.Of("store", "file", "--skip-tip-confirmation").AssertFails(2, "Use --skip-tip-confirmation together with --upload-relay.");
    }

    [Fact]
    public async Task An_account_without_WAL_gets_a_helpful_error()
    {
        string wallet = await network.CreateWalletAsync(wal: 0);
        (await network.RunAsync("store", _folder.Write("file", "poor"u8.ToArray()), "--upload-relay", Relay, "--wallet", wallet))
            .AssertFails(1, "the account has never received WAL", "Nothing was spent");
    }

    [Fact]
    public async Task A_quilt_can_be_stored_through_a_relay()
    {
        string wallet = await network.CreateWalletAsync();
        string[] store =
        [
            "store-quilt", "--paths", _folder.Write("a.txt", "a"u8.ToArray()), _folder.Write("b.txt", "b"u8.ToArray()),
            "--upload-relay", Relay, "--wallet", wallet, "--json",
        ];
        string quilt = CreatedOf((await network.RunAsync(store)).Json()).GetProperty("blobObject").GetProperty("blobId").GetString()!;
        Assert.Equal("b"u8.ToArray(), (await network.RunAsync("read-quilt", "--quilt-id", quilt, "--identifiers", "b.txt")).Bytes);
        Assert.StartsWith(
            "0x", CreatedOf((await network.RunAsync([.. store, "--share"])).Json()).GetProperty("sharedBlobObject").GetString(),
            StringComparison.Ordinal);
    }

    private async Task<long> BalanceAsync(string wallet) =>
        (await network.RunAsync("balance", "--wallet", wallet, "--json")).Json().GetProperty("balance").GetInt64();

    private static JsonElement CreatedOf(JsonElement result) =>
        (result.ValueKind == JsonValueKind.Array ? result[0] : result).GetProperty("blobStoreResult").GetProperty("newlyCreated");

    /// <summary>A relay that returns a fixed response for one path.</summary>
    private sealed class ChangedRelay(HttpMessageHandler inner, string path, HttpStatusCode code, string answer) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == path
                ? Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(answer) })
                : base.SendAsync(request, cancellationToken);
    }
}
