using System.Globalization;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Storing;

public sealed class StoreCommandTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_stored_file_has_the_expected_blob_id_and_is_owned_by_the_account()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("hello.txt", "hello, walrus"u8.ToArray());
        string id = (await network.RunAsync("blob-id", file, "--url", "http://gateway.test")).Out.Trim();
        CliRun stored = await network.RunAsync("store", file, "--epochs", "3", "--wallet", wallet);
        stored.AssertDone();
        Assert.Contains($"blob id       {id}", stored.Out, StringComparison.Ordinal);
        Assert.Contains("paid by the gateway", stored.Out, StringComparison.Ordinal);
        JsonElement owned = (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json();
        Assert.Equal(id, Assert.Single(owned.EnumerateArray()).GetProperty("blobId").GetString());
        Assert.Equal("hello, walrus"u8.ToArray(), (await network.RunAsync("read", id)).Bytes);
        Assert.Equal("hello, walrus"u8.ToArray(), (await network.RunAsync("read", id, "--out", "-")).Bytes);
    }

    [Fact, Scenario]
    public async Task A_compact_blob_is_found_and_deleted_by_its_file()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("both.txt", "in both encodings"u8.ToArray());
        (await network.RunAsync("store", file, "--encoding", "compact", "--wallet", wallet)).AssertDone();
        JsonElement owned = (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json()[0];

        JsonElement status = (await network.RunAsync("blob-status", "--file", file, "--json")).Json();
        Assert.Equal(owned.GetProperty("blobId").GetString(), status.GetProperty("blobId").GetString());

        (await network.RunAsync("store", file, "--wallet", wallet)).AssertDone();
        JsonElement deletion = (await network.RunAsync("delete", "--files", file, "--yes", "--json", "--wallet", wallet)).Json()[0];
        Assert.Equal(2, deletion.GetProperty("deletedBlobs").GetArrayLength());
    }

    [Fact]
    public async Task A_compact_file_has_the_id_and_the_size_that_were_computed()
    {
        string wallet = await network.CreateWalletAsync();
        string[] file = [_folder.Write("compact.txt", "compact"u8.ToArray()), "--encoding", "compact", "--url", "http://gateway.test"];
        string id = (await network.RunAsync(["blob-id", .. file])).Out.Trim();
        JsonElement estimate = (await network.RunAsync(["store", .. file, "--dry-run", "--json"])).Json()[0];

        (await network.RunAsync(["store", .. file, "--wallet", wallet])).AssertDone();

        JsonElement owned = (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Json()[0];
        Assert.Equal((id, "Compact"), (owned.GetProperty("blobId").GetString(), owned.GetProperty("encodingType").GetString()));
        Assert.Equal(estimate.GetProperty("encodedSize").GetInt64(), owned.GetProperty("storage").GetProperty("storageSize").GetInt64());
        (await network.RunAsync(["store", .. file, "--upload-relay", "http://relay.test"])).AssertFails(2, "cannot store a compact blob");
        (await network.RunAsync(["store-quilt", "--paths", .. file])).AssertFails(2, "A quilt cannot use the compact encoding.");
    }

    [Theory]
    [InlineData("", "größe.png", "image/png")]
    [InlineData("--upload-relay http://relay.test", "größe.png", "image/png")]
    [InlineData("--name a.pdf", "a.pdf", "application/pdf")]
    [InlineData("--no-name --content-type text/csv", null, "text/csv")]
    [InlineData("--no-name", null, "application/octet-stream")]
    public async Task A_file_keeps_its_name_and_type(string options, string? name, string type)
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("größe.png", System.Text.Encoding.UTF8.GetBytes($"named {options}"));
        string[] more = options.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        CliRun stored = await network.RunAsync(["store", file, "--json", "--wallet", wallet, .. more]);

        string id = BlobOf(stored.Json()[0]).GetProperty("id").GetString()!;
        using HttpResponseMessage read = await (await network.GetAsync()).Gateway.GetAsync($"/v1/blobs/by-object-id/{id}");
        Assert.Equal(type, $"{read.Content.Headers.ContentType}");
        Assert.EndsWith($"{id}  {name}".TrimEnd(), (await network.RunAsync("list-blobs", "--wallet", wallet)).Out.TrimEnd());
    }

    [Fact]
    public void Invalid_names_and_content_types_are_rejected()
    {
        CliRun.Of("store", "a", "b", "--name", "c").AssertFails(2, "Use --name with one file only.");
        CliRun.Of("store", "a", "--name", "c", "--no-name").AssertFails(2, "Use only one of --name and --no-name.");
        CliRun.Of("store", "a", "--name", new string('c', 256)).AssertFails(2, "1 to 255 characters");
        CliRun.Of("store", "a", "--content-type", "png").AssertFails(2, "a media type such as image/png");
    }

    [Fact]
    public async Task Json_output_has_the_official_fields_for_files_of_any_name_and_size()
    {
        string wallet = await network.CreateWalletAsync();
        string[] files = [_folder.Write("Größe – 大 '1'.txt", new byte[100_000]), _folder.Write("empty", [])];
        JsonElement[] results = [.. (await network.RunAsync(["write", .. files, "--json", "--wallet", wallet])).Json().EnumerateArray()];
        Assert.Equal(files, results.Select(result => result.GetProperty("path").GetString()));
        Assert.Equal([100_000, 0], results.Select(result => BlobOf(result).GetProperty("size").GetInt32()));
    }

    [Fact]
    public async Task Nothing_is_stored_if_one_of_several_files_is_invalid()
    {
        string wallet = await network.CreateWalletAsync();
        string good = _folder.Write("good", [1]);
        (await network.RunAsync("store", good, _folder.Of("missing"), "--wallet", wallet))
            .AssertFails(1, "There is no file", "missing", "Nothing was stored");
        (await network.RunAsync("store", good, _folder.Path, "--wallet", wallet)).AssertFails(1, "is a folder", "Nothing was stored");
        string large = _folder.Of("large");
        using (FileStream file = File.Create(large))
            file.SetLength(2_000_000);
        (await network.RunAsync("store", good, large, "--wallet", wallet))
            .AssertFails(1, "'" + large, "2000000 bytes", "7 shards", "Nothing was stored");
        Assert.Equal(0, (await network.RunAsync("list-blobs", "--wallet", wallet, "--json")).Out.Count(letter => letter == '{'));
    }

    [Fact]
    public async Task A_rejected_file_does_not_prevent_the_other_files_from_being_stored()
    {
        string wallet = await network.CreateWalletAsync();
        using HttpMessageHandler gateway = new PickyGateway(await network.CreateHandlerAsync(), refusedLength: 5);
        string[] files = [_folder.Write("refused", new byte[5]), _folder.Write("taken", [9, 9])];
        CliRun run = await Task.Run(() => CliRun.Of(gateway, ["store", .. files, "--json", "--wallet", wallet]));
        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"Error: '{files[0]}': The blob was not stored: too much at once", run.Error, StringComparison.Ordinal);
        Assert.Contains("1 of 2 files were not stored.", run.Error, StringComparison.Ordinal);
        JsonElement[] results = [.. JsonElement.Parse(run.Out).EnumerateArray()];
        Assert.StartsWith(
            "The blob was not stored", results[0].GetProperty("blobStoreResult").GetProperty("error").GetProperty("errorMsg").GetString(),
            StringComparison.Ordinal);
        Assert.Equal(2, BlobOf(results[1]).GetProperty("size").GetInt32());
    }

    [Fact]
    public async Task Progress_shows_the_stored_bytes_and_the_wait_for_confirmations()
    {
        string wallet = await network.CreateWalletAsync();
        using HttpMessageHandler way = await network.CreateHandlerAsync();
        string[] files = [_folder.Write("one", new byte[2048]), _folder.Write("two", new byte[1024])];
        CliRun run = await Task.Run(() => CliRun.OfWatched(way, ["store", .. files, "--wallet", wallet]));
        Assert.Equal(0, run.ExitCode);
        Assert.Contains($": 2 KiB sent, waiting for confirmations", run.Error, StringComparison.Ordinal);
        Assert.Contains("\r2 KiB of 3 KiB stored. Storing ", run.Error, StringComparison.Ordinal);
        Assert.EndsWith(" \r", run.Error, StringComparison.Ordinal);
        string id = run.Out.Split('\n')[1].Split(' ')[^1];
        CliRun read = await Task.Run(() => CliRun.OfWatched(way, "read", id));
        Assert.Equal(new byte[2048], read.Bytes);
    }

    [Fact]
    public async Task The_lifetime_can_be_given_as_an_epoch_count_an_end_epoch_or_a_time()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("file", [4, 2]);
        WalrusNetwork live = await network.GetAsync();
        uint now = live.Ledger.Read(static machine => machine.Epoch.Value);
        DateTimeOffset start =
            DateTimeOffset.FromUnixTimeMilliseconds((long)live.Ledger.Read(static machine => machine.EpochStatus.StartMs!.Value));
        string time = start.AddMinutes(100).ToString("O", CultureInfo.InvariantCulture);
        Assert.Equal(now + 53, await EndAsync("--epochs", "max"));
        // The default of seven days exceeds this network's maximum of 53 one-hour epochs.
        Assert.Equal(now + 53, await EndAsync());
        Assert.Equal(now + 4, await EndAsync("--end-epoch", $"{now + 4}"));
        Assert.Equal(now + 2, await EndAsync("--earliest-expiry-time", time));

        (await network.RunAsync("store", file, "--epochs", "99", "--wallet", wallet))
            .AssertFails(1, "Invalid value '99' for --epochs: the network stores blobs for 1 to 53 epochs.", "Nothing was spent");
        (await network.RunAsync("store", file, "--earliest-expiry-time", "2001-01-01", "--wallet", wallet))
            .AssertFails(1, "Invalid value '2001-01-01' for --earliest-expiry-time");
        CliRun.Of("store", file, "--earliest-expiry-time", "01.12.2099").AssertFails(2, "a time such as 2027-01-31T12:00:00Z");
        (await network.RunAsync("store", file, "--end-epoch", $"{now}", "--wallet", wallet)).AssertFails(1, "for --end-epoch");
        CliRun.Of("store", file, "--epochs", "1", "--end-epoch", "5")
            .AssertFails(2, "Use only one of --epochs, --earliest-expiry-time and --end-epoch.");

        async Task<uint> EndAsync(params string[] lifetime) =>
            BlobOf((await network.RunAsync(["store", file, "--json", "--wallet", wallet, .. lifetime])).Json()[0])
                .GetProperty("storage").GetProperty("endEpoch").GetUInt32();
    }

    [Fact]
    public async Task A_dry_run_reports_the_same_cost_as_a_real_upload()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("file", new byte[1_000]);
        JsonElement dry = (await network.RunAsync("store", file, "--dry-run", "--epochs", "5", "--json")).Json()[0];
        Assert.Contains("FROST", (await network.RunAsync("store", file, "--dry-run")).Out, StringComparison.Ordinal);
        JsonElement created = (await network.RunAsync("store", file, "--epochs", "5", "--json", "--wallet", wallet))
            .Json()[0].GetProperty("blobStoreResult").GetProperty("newlyCreated");
        Assert.Equal(created.GetProperty("cost").GetUInt64(), dry.GetProperty("storageCost").GetUInt64());
        Assert.Equal(
            created.GetProperty("resourceOperation").GetProperty("registerFromScratch").GetProperty("encodedLength").GetUInt64(),
            dry.GetProperty("encodedSize").GetUInt64());
        Assert.Equal(
            ["path", "blobId", "unencodedSize", "encodedSize", "storageCost", "encodingType"],
            dry.EnumerateObject().Select(field => field.Name));
    }

    [Fact]
    public async Task An_existing_permanent_copy_is_reused_unless_forced()
    {
        string wallet = await network.CreateWalletAsync();
        string file = _folder.Write("file", "permanent"u8.ToArray());
        (await network.RunAsync("store", file, "--permanent", "--wallet", wallet)).AssertDone();
        Assert.Contains(
            "nothing: another permanent copy lasts as long",
            (await network.RunAsync("store", file, "--permanent", "--wallet", wallet)).Out, StringComparison.Ordinal);
        Assert.False(BlobOf((await network.RunAsync("store", file, "--permanent", "--force", "--json", "--wallet", wallet)).Json()[0])
            .GetProperty("deletable").GetBoolean());
        CliRun.Of("store", file, "--permanent", "--deletable").AssertFails(2, "Use only one of --permanent and --deletable.");
    }

    [Fact]
    public async Task Storing_with_share_creates_a_shared_blob_object()
    {
        string file = _folder.Write("file", "shared"u8.ToArray());
        JsonElement created = (await network.RunAsync("store", file, "--share", "--json"))
            .Json()[0].GetProperty("blobStoreResult").GetProperty("newlyCreated");
        Assert.StartsWith("0x", created.GetProperty("sharedBlobObject").GetString(), StringComparison.Ordinal);
        Assert.Contains(
            "shared object id", (await network.RunAsync("store", file, "--share", "--epochs", "2")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_gateway_owns_the_blob_if_there_is_no_key_file()
    {
        string file = _folder.Write("file", "from any folder"u8.ToArray());
        CliRun stored = await network.RunAsync("store", file);
        stored.AssertDone();
        Assert.Contains("paid by the gateway, which owns the blob", stored.Out, StringComparison.Ordinal);
        JsonElement quilt = (await network.RunAsync("store-quilt", "--paths", file, "--json")).Json();
        Assert.Equal("file", quilt.GetProperty("storedQuiltBlobs")[0].GetProperty("identifier").GetString());
        (await network.RunAsync("store", file, "--wallet", _folder.Of("none"))).AssertFails(1, "There is no key file");
        (await network.RunAsync("store", file, "--upload-relay", "http://relay.test")).AssertFails(1, "There is no key file", "--wallet");
    }

    [Fact]
    public void Store_fails_without_a_gateway_or_without_files()
    {
        CliRun.Of("store", _folder.Write("file", [1])).AssertFails(1, "cannot be reached", "Is the network running?");
        CliRun.Of("store").AssertFails(2, "FILES");
    }

    private static JsonElement BlobOf(JsonElement result) =>
        result.GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject");

    /// <summary>Rejects blobs of one length, and forwards all other requests.</summary>
    private sealed class PickyGateway(HttpMessageHandler inner, long refusedLength) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.Content?.Headers.ContentLength == refusedLength
                ? Task.FromResult(
                    new HttpResponseMessage(System.Net.HttpStatusCode.TooManyRequests) { Content = new StringContent("too much at once") })
                : base.SendAsync(request, cancellationToken);
    }
}
