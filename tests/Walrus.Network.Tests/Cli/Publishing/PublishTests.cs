using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Network;
using Walrus.Sdk;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Publishing;

/// <summary>Tests publishing on a network whose maximum blob size is about 1 MB, so that a few megabytes produce several packs.</summary>
public sealed partial class PublishTests(LiveNetwork live) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private string? _wallet;

    private string Site => _folder.Of("site");

    private string Copy => _folder.Of("copy");

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    public async Task A_published_folder_downloads_unchanged_except_for_ignored_files()
    {
        string[] kept = ["a b/100%#+.txt", "日本語/ファイル", ".well-known/x", "keep.log", "empty"];
        string[] left = [".git/HEAD", ".env.local", "debug.log", "cache/x", "a b/x.tmp"];
        foreach (string path in (string[])[.. kept, .. left])
            Write(path, path == "empty" ? [] : Encoding.UTF8.GetBytes(path));
        Write("large.bin", Bytes(2_500_000));
        Write(".walrusignore", "*.log\r\n!keep.log\r\n/cache/\r\n"u8.ToArray());

        CliRun run = await RunPublishAsync("--ignore", "*.tmp");
        Assert.StartsWith("Left out: .env.local, .git/, .walrusignore, a b/x.tmp, cache/ and 1 more", run.Error, StringComparison.Ordinal);
        JsonElement published = JsonElement.Parse(run.Out);
        Assert.Matches(@"^http://[0-9a-z]{50}\.localhost:31415/$", Text(published, "url"));

        await live.RunAsync("download", Text(published, "collectionId"), Copy);
        Assert.Equal(kept.Append("large.bin").Order(), FilesIn(Copy));
        Assert.All(FilesIn(Copy), path => Assert.Equal(File.ReadAllBytes(Path.Join(Site, path)), File.ReadAllBytes(Path.Join(Copy, path))));
    }

    [Theory]
    [InlineData("*.log", "a/b.log", true)]
    [InlineData("/b.log", "a/b.log", false)]
    [InlineData("a/*.log", "x/a/b.log", false)]
    [InlineData("a/**/b.log", "a/b.log", true)]
    [InlineData("a/**", "a/x/y", true)]
    [InlineData("a/**", "a", false)]
    [InlineData("build/", "build", false)]
    [InlineData("*.py[cod]  ", "m.pyc", true)]
    [InlineData("[!a-c]?", "bx", false)]
    [InlineData("\\#1", "#1", true)]
    [InlineData("#1", "#1", false)]
    public void Ignore_patterns_follow_gitignore_rules(string pattern, string file, bool isIgnored) =>
        Assert.Equal(isIgnored, new IgnoreRules([pattern]).Ignores(file, isFolder: false));

    [Fact]
    public async Task A_second_version_uploads_only_changes_and_survives_deletion_of_the_first()
    {
        Write("a.bin", Bytes(2_000_000));
        Write("z.txt", [1]);
        JsonElement first = await PublishAsync("--epochs", "2");
        Assert.Equal(Number(first, "cost"), Number(await PublishAsync("--epochs", "2", "--dry-run", "--state", _folder.Of("new")), "cost"));
        JsonElement same = await PublishAsync("--epochs", "2");
        Assert.Equal(Text(first, "collectionId"), Text(same, "collectionId"));
        Assert.Equal((0, 0), (Number(same, "cost"), Number(same, "uploadedBytes")));

        // Blobs under 1 MiB are always sent again, which applies to all of these blobs. The ledger still charges for them only once.
        Write("z.txt", [2]);
        JsonElement second = await PublishAsync("--epochs", "9");
        Assert.Equal(Number(first, "endEpoch") + 7, Number(second, "endEpoch"));

        (await RunAsync("collection", "delete", Text(first, "collectionId"), "--yes")).AssertDone();
        (await live.RunAsync("collection", "status", Text(first, "collectionId"))).AssertFails(1, "unknown, expired");
        (await live.RunAsync("download", Text(second, "collectionId"), Copy)).AssertDone();
        JsonElement extended = (await RunAsync("collection", "extend", Text(second, "collectionId"), "--epochs", "12", "--json")).Json();
        Assert.Equal(Number(second, "endEpoch") + 3, Number(extended, "endEpoch"));
        Assert.Equal("site", Text((await RunAsync("collection", "list", "--json")).Json().EnumerateArray().Single(), "name"));
    }

    [Theory, Scenario, InlineData(false), InlineData(true)]
    public async Task Deleting_an_old_version_erases_its_removed_files_unless_leftovers_were_allowed(bool allowsLeftovers)
    {
        byte[] customers = "name,phone"u8.ToArray();
        Write("customers.csv", customers);
        Write("photo.jpg", Bytes(500_000));
        string first = Text(await PublishAsync(), "collectionId");
        WalrusClient stranger = (await live.GetAsync()).Walrus;
        BlobId pack = (await stranger.Collections.OpenAsync(BlobId.Parse(first))).Blobs.First();
        File.Delete(Path.Join(Site, "customers.csv"));
        string second = Text(await PublishAsync(allowsLeftovers ? ["--allow-leftovers"] : []), "collectionId");

        CliRun deletion = await RunAsync("collection", "delete", first, "--yes");
        string survivors = $"customers.csv, photo.jpg. Packs are shared with {second}.";
        Assert.Equal(allowsLeftovers, deletion.Out.Contains(survivors, StringComparison.Ordinal));
        Assert.Equal(allowsLeftovers, deletion.Error.Contains("changed files: customers.csv.", StringComparison.Ordinal));
        CliRun keeping = await RunAsync("keep", second, "--for", "1w");
        Assert.Equal((0, allowsLeftovers), (keeping.ExitCode, keeping.Error.Contains("also keeps 10 bytes", StringComparison.Ordinal)));
        using HttpResponseMessage read = await (await live.GetAsync()).Gateway.GetAsync(new Uri($"/v1/blobs/{pack}", UriKind.Relative));
        Assert.Equal(allowsLeftovers, (await read.Content.ReadAsByteArrayAsync()).AsSpan().StartsWith(customers));
    }

    [Fact]
    public async Task Delete_lists_the_files_that_remain_in_a_kept_copy()
    {
        Write("kept.bin", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId");
        await RunAsync("keep", id, "--for", "1w");
        JsonElement deleted = (await RunAsync("collection", "delete", id, "--yes", "--json")).Json();
        Assert.Equal("kept.bin", deleted.GetProperty("survivingFiles").EnumerateArray().Single().GetString());
        Assert.Equal(2, deleted.GetProperty("survivingBlobs").GetArrayLength());
    }

    [Fact]
    public async Task A_blocked_collection_must_be_deleted_before_other_collections()
    {
        Write("a", Bytes(10));
        BlobId blocked = BlobId.Parse(Text(await PublishAsync(), "collectionId"));
        File.Move(Path.Join(Site, "a"), Path.Join(Site, "b"));
        BlobId other = BlobId.Parse(Text(await PublishAsync(), "collectionId"));
        using Blocker blocker = new(await live.CreateHandlerAsync(), blocked);
        (await DeleteAsync(other)).AssertFails(1, "Nothing was deleted", "Delete it first");
        Assert.Contains("They stay until they expire", (await DeleteAsync(blocked)).Error, StringComparison.Ordinal);
        (await DeleteAsync(other)).AssertDone();

        Task<CliRun> DeleteAsync(BlobId id) =>
            Task.Run(() => CliRun.Of(blocker, "collection", "delete", $"{id}", "--yes", "--wallet", _wallet!));
    }

    [Fact, Scenario]
    public async Task A_dry_run_warns_if_reads_have_a_price()
    {
        await using LiveNetwork own = new(new WalrusNetworkOptions { Nodes = 1, Shards = LiveNetwork.Shards });
        (await own.RunAsync("node", "set-votes", "node-0", "--read-price", "1000", "--keys", own.WriteKeys())).AssertDone();
        await (await own.GetAsync()).Clock.AdvanceEpochsAsync(2);
        Write("index.html", [1]);
        CliRun run = await own.RunAsync("publish", Site, "--dry-run", "--state", _folder.Of("state"));
        Assert.StartsWith("Warning: Reads have a price", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_localhost_URL_from_a_remote_gateway_is_ignored()
    {
        const string Local = """{"url":"http://label.localhost:31415/"}""";
        using Meddler proxy = new(await live.CreateHandlerAsync(), (_, body) => Encoding.UTF8.GetBytes(Local.PadRight(body.Length)));
        using HttpClient http = new(proxy) { BaseAddress = new Uri("https://gateway.invalid") };
        using WalrusClient walrus = new(http);
        Assert.Equal($"https://gateway.invalid/v1/collections/{default(BlobId)}/", $"{await walrus.Collections.GetUrlAsync(default)}");
    }

    [Fact]
    public async Task An_interrupted_publish_resumes_and_pays_for_each_blob_once()
    {
        WriteFivePacks();
        int stores = 0;
        using Meddler lossy = new(await live.CreateHandlerAsync(), (request, body) =>
            request.Method == HttpMethod.Put && Interlocked.Increment(ref stores) > 2 ? throw new OperationCanceledException() : body);
        using WalrusAccount account = WalrusAccount.FromFile(_wallet = await live.CreateWalletAsync());
        using HttpClient http = new(lossy) { BaseAddress = new Uri("http://localhost") };
        using WalrusClient walrus = new(http, new() { Account = account, MaxAttempts = 1 });
        await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.PublishAsync(Site, new() { StateFile = _folder.Of("state") }));

        JsonElement published = await PublishAsync();
        Assert.InRange(Number(published, "uploadedBytes"), 1, 4_000_000);
        List<WalrusBlob> owned = await walrus.Account.ListBlobsAsync().ToListAsync();
        Assert.Equal((6, 6, 6), (Number(published, "blobs"), owned.Count, owned.DistinctBy(static blob => blob.BlobId).Count()));
    }

    [Fact, Scenario]
    public async Task A_publish_without_an_account_can_resume_in_a_later_epoch()
    {
        WriteFivePacks();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        PublishOptions options = new() { Epochs = 5, StateFile = _folder.Of("state") };
        int stores = 0;
        using Meddler lossy = new(network.CreateGatewayHandler(), (request, body) =>
            request.Method == HttpMethod.Put && Interlocked.Increment(ref stores) > 4 ? throw new OperationCanceledException() : body);
        using HttpClient http = new(lossy) { BaseAddress = new Uri("http://localhost") };
        using WalrusClient interrupted = new(http, new() { MaxAttempts = 1 });
        await Assert.ThrowsAsync<WalrusException>(() => interrupted.Collections.PublishAsync(Site, options));

        await network.Clock.AdvanceEpochsAsync(1);
        PublishedCollection published = await network.Walrus.Collections.PublishAsync(Site, options);
        Assert.InRange(published.UploadedBytes, 1, 5000);
        Assert.Equal(6u, published.Status.EndEpoch.Value);
    }

    [Fact]
    public async Task Publish_fails_if_the_gateway_returns_a_different_blob_id()
    {
        Write("a", Bytes(10));
        BlobId other = (await (await live.GetAsync()).Walrus.StoreAsync(Bytes(11))).BlobId;
        using Meddler liar = new(await live.CreateHandlerAsync(), (request, body) => request.Method == HttpMethod.Put
            ? Encoding.UTF8.GetBytes(BlobIdField().Replace(Encoding.UTF8.GetString(body), $"{other}"))
            : body);
        CliRun run = await Task.Run(() => CliRun.Of(liar, "publish", Site, "--state", _folder.Of("state")));
        run.AssertFails(1, $"stored blob {other} instead of");
    }

    [Fact]
    public async Task A_previous_version_with_false_chunk_hashes_is_not_reused()
    {
        byte[] wanted = Bytes(Cut.MinBytes), planted = [.. wanted.Reverse()];
        Write("app.js", wanted);
        WalrusClient stranger = (await live.GetAsync()).Walrus;
        BlobId blob = (await stranger.StoreAsync(planted, new() { Epochs = 20, Permanent = true })).BlobId;
        Chunk lie = new(blob, 0, wanted.Length, Chunk.HashOf(wanted));
        byte[] page = ManifestPage.ToBytes([new ManifestFile("app.js", "text/javascript", lie.Length, lie.Hash, [lie])]);
        ManifestRoot root = new(1, lie.Length, [new(blob, (uint)lie.Length)], [new("app.js", null, page)]);

        CliRun run = await RunPublishAsync("--epochs", "2", "--previous", $"{(await stranger.StoreAsync(root.ToBytes())).BlobId}");
        Assert.Contains("the previous version is not used", run.Error, StringComparison.Ordinal);
        (await live.RunAsync("download", Text(JsonElement.Parse(run.Out), "collectionId"), Copy)).AssertDone();
        Assert.Equal(wanted, File.ReadAllBytes(Path.Join(Copy, "app.js")));
    }

    [Fact]
    public async Task Publish_fails_with_the_file_name_if_a_file_changes_during_the_upload()
    {
        int opened = 0;
        CollectionFile restless = new("log.txt", () => new MemoryStream([(byte)++opened]));
        WalrusClient walrus = (await live.GetAsync()).Walrus;
        IOException changed = await Assert.ThrowsAnyAsync<IOException>(() => walrus.Collections.PublishAsync([restless]));
        Assert.Equal("'log.txt' changed while it was being published.", changed.Message);
        CollectionFile below = restless with { Path = "log.txt/b" };
        await Assert.ThrowsAsync<ArgumentException>(() => walrus.Collections.PublishAsync([restless, below]));
    }

    [Fact, LinuxOnly]
    public async Task Links_are_followed_inside_the_folder_and_refused_outside_it()
    {
        Write("real/a", [1]);
        File.CreateSymbolicLink(Path.Join(Site, "alias"), "real");
        Assert.Equal(2, Number(await PublishAsync(), "files"));

        string outside = _folder.Write("outside", [2]);
        (string Target, string Error)[] refused =
            [("../outside", "outside the folder"), ("missing", "points to nothing"), (".", "above it"), ("link", "forms a loop")];
        foreach ((string target, string error) in refused)
        {
            FileSystemInfo link = File.CreateSymbolicLink(Path.Join(Site, "link"), target);
            (await RunPublishAsync()).AssertFails(1, "link", error);
            link.Delete();
        }

        File.CreateSymbolicLink(Path.Join(Site, "link"), outside);
        Assert.Equal(3, Number(await PublishAsync("--follow-links"), "files"));
        Write("line\nbreak", []);
        (await RunPublishAsync("--follow-links")).AssertFails(1, @"line\nbreak", "control character");
    }

    [Theory]
    [InlineData("AAcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcH")]
    [InlineData("suiprivkey1qqrswpc8qurswpc8qurswpc8qurswpc8qurswpc8qurswpc8qurswxzszc4")]
    public async Task A_key_file_is_rejected_by_publish_and_accepted_as_a_wallet(string key)
    {
        Write("notes.txt", Encoding.ASCII.GetBytes($"{key}\n"));
        (await RunPublishAsync()).AssertFails(1, "secret keys in 'notes.txt'", "--allow-secrets");
        Assert.Equal(1, Number(await PublishAsync("--allow-secrets"), "files"));
        WalrusCollectionClient collections = (await live.GetAsync()).Walrus.Collections;
        IOException refused = await Assert.ThrowsAnyAsync<IOException>(() => collections.PublishAsync(Site));
        Assert.Contains("'notes.txt' holds a secret key", refused.Message, StringComparison.Ordinal);

        using WalrusAccount read = WalrusAccount.FromFile(Path.Join(Site, "notes.txt"));
        using WalrusAccount expected = WalrusAccount.FromSeed([.. Enumerable.Repeat<byte>(7, 32)]);
        Assert.Equal(expected.Address, read.Address);
        string typo = _folder.Write("typo", Encoding.ASCII.GetBytes(key.Replace('q', 'p').Replace('A', 'B')));
        Assert.Throws<InvalidDataException>(() => WalrusAccount.FromFile(typo));
        string seed = new('a', 64);
        Assert.DoesNotContain(seed, Assert.Throws<FileNotFoundException>(() => WalrusAccount.FromFile(seed)).ToString());
    }

    [Fact]
    public async Task A_site_keeps_its_address_and_rolls_back_with_one_command()
    {
        Write("index.html", [1]);
        JsonElement first = await PublishAsync("--site", "blog");
        Write("index.html", [2]);
        JsonElement second = await PublishAsync("--site", Text(first, "siteId"));
        Assert.Equal(Text(first, "url"), Text(second, "url"));
        Assert.NotEqual(Text(first, "collectionId"), Text(second, "collectionId"));

        Assert.Equal(Text(first, "collectionId"), Text((await RunAsync("site", "rollback", "blog", "--json")).Json(), "collectionId"));
        (await RunAsync("site", "rollback", "other")).AssertFails(1, "has no site 'other'");
        (await RunAsync("site", "move", "blog", new string('A', 43))).AssertFails(1, "unknown");
        (await RunAsync("burn-blobs", "--all", "--yes")).AssertDone();
        (await RunAsync("site", "delete", "blog", "--yes")).AssertDone();
        Assert.Empty((await RunAsync("site", "list", "--json")).Json().EnumerateArray());
    }

    [Fact]
    public async Task Keep_shows_the_price_first_and_status_warns_of_low_funds()
    {
        Write("kept", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId");
        (await live.RunAsync(answer: "n", ["keep", id, "--for", "5y", "--wallet", _wallet!]))
        .AssertFails(1, "costs", "cannot be taken back", "Cancelled");
        (await RunAsync("keep", id, "--for", "5 years")).AssertFails(2, "Invalid value '5 years' for --for");

        Assert.Equal(0, (await RunAsync("keep", id, "--for", "1d")).ExitCode);
        CliRun status = await live.RunAsync("collection", "status", id);
        Assert.StartsWith("Warning: the funds run out on ", status.Error, StringComparison.Ordinal);
        long price = Number((await RunAsync("keep", id, "--for", "1w", "--dry-run", "--json")).Json(), "cost");
        long before = Number((await RunAsync("balance", "--json")).Json(), "balance");
        await RunAsync("keep", id, "--for", "1w");
        Assert.Equal(price, before - Number((await RunAsync("balance", "--json")).Json(), "balance"));
        (await live.RunAsync("collection", "status", id)).AssertDone();
    }

    [Fact, Scenario]
    public async Task Download_fails_if_the_gateway_changes_any_byte()
    {
        // The long names force the manifest pages out of the root blob, so there are three kinds of blobs.
        WalrusClient honest = (await live.GetAsync()).Walrus;
        byte[] content = Bytes(100);
        string folder = string.Join('/', Enumerable.Repeat(new string('n', 200), 4));
        BlobId id = (await honest.Collections.PublishAsync(
            Enumerable.Range(0, 400).Select(i => CollectionFile.FromBytes($"{folder}/{i}", content)))).Id;
        BlobId[] blobs = [.. (await honest.Collections.OpenAsync(id)).Blobs];
        Assert.Equal(3, blobs.Length);

        Random random = new(TestSeed.Value);
        foreach (BlobId blob in blobs.SelectMany(static blob => Enumerable.Repeat(blob, 4)))
        {
            using Meddler liar = new(await live.CreateHandlerAsync(), (request, body) =>
            {
                if (request.RequestUri!.AbsolutePath == $"/v1/blobs/{blob}")
                    body[random.Next(body.Length)] ^= 1;
                return body;
            });
            CliRun run = await Task.Run(() => CliRun.Of(liar, "download", $"{id}", Copy));
            run.AssertFails(1, blob == id ? "do not match blob" : "do not have the listed SHA-256");
            Assert.True(!Directory.Exists(Copy) || FilesIn(Copy) is []);
        }
    }

    [Fact]
    public async Task A_download_resumes_and_does_not_overwrite_existing_files()
    {
        Write("a", [1]);
        Write("large.bin", Bytes(3_000_000));
        string id = Text(await PublishAsync(), "collectionId");
        Directory.CreateDirectory(Copy);
        File.WriteAllBytes(Path.Join(Copy, "a"), [9]);
        (await live.RunAsync("download", id, Copy)).AssertFails(1, "exists with other content");

        File.WriteAllBytes(Path.Join(Copy, "a"), [1]);
        byte[] large = File.ReadAllBytes(Path.Join(Site, "large.bin"));
        File.WriteAllBytes(Path.Join(Copy, $".walrus-part-{Chunk.HashOf("large.bin"u8)}"), [.. large[..2_000_000], .. new byte[900_000]]);
        Assert.InRange(Number((await live.RunAsync("download", id, Copy, "--json")).Json(), "downloadedBytes"), 1_000_000, 2_000_000);
        Assert.Equal(["a", "large.bin"], FilesIn(Copy));
        Assert.Equal(large, File.ReadAllBytes(Path.Join(Copy, "large.bin")));
    }

    [Fact, LinuxOnly]
    public async Task A_hostile_manifest_writes_nothing_outside_the_folder_and_cannot_fill_the_disk()
    {
        WalrusNetwork network = await live.GetAsync();
        byte[] bytes = Bytes(900_000);
        BlobId blob = (await network.Walrus.StoreAsync(bytes)).BlobId;
        Chunk chunk = new(blob, 0, bytes.Length, Chunk.HashOf(bytes));
        ManifestFile file = new("a", "text/plain", bytes.Length, chunk.Hash, [chunk]);
        Directory.CreateDirectory(Copy);
        Directory.CreateSymbolicLink(Path.Join(Copy, "link"), _folder.Path);

        await AssertRefusedAsync(file with { Path = "../escaped" }, file.Size, "must be relative");
        await AssertRefusedAsync(file with { Path = _folder.Of("escaped") }, file.Size, "must be relative");
        await AssertRefusedAsync(file with { Path = "link/escaped" }, file.Size, "is a link");
        await AssertRefusedAsync(file, size: 1, "exceed the totals");
        await AssertRefusedAsync(file, size: 1L << 52, "are free");
        ManifestFile twice = file with { Size = 2 * file.Size, Chunks = [chunk, chunk] };
        await AssertRefusedAsync(twice, twice.Size, "does not have its listed SHA-256");
        Assert.Equal([Copy], Directory.GetFileSystemEntries(_folder.Path));
        Assert.Equal([Path.Join(Copy, "link")], Directory.GetFileSystemEntries(Copy));

        async Task AssertRefusedAsync(ManifestFile hostile, long size, string error)
        {
            ManifestRoot root = new(1, size, [new(blob, (uint)bytes.Length)], [new(hostile.Path, null, ManifestPage.ToBytes([hostile]))]);
            (await live.RunAsync("download", $"{(await network.Walrus.StoreAsync(root.ToBytes())).BlobId}", Copy)).AssertFails(1, error);
        }
    }

    [GeneratedRegex("(?<=\"blobId\":\")[^\"]+")]
    private static partial Regex BlobIdField();

    private static string Text(JsonElement json, string name) => json.GetProperty(name).GetString()!;

    private static long Number(JsonElement json, string name) => long.Parse($"{json.GetProperty(name)}", provider: null);

    private static string[] FilesIn(string folder) =>
        [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(folder, path).Replace('\\', '/')).Order()];

    /// <summary>Returns random bytes that are unique to the current test.</summary>
    private static byte[] Bytes(int length)
    {
        byte[] bytes = new byte[length];
        Bytes32 seed = Chunk.HashOf(Encoding.UTF8.GetBytes(TestContext.Current.Test!.TestDisplayName));
        new Random(BitConverter.ToInt32(seed.ToArray())).NextBytes(bytes);
        return bytes;
    }

    private void Write(string path, byte[] bytes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Join(Site, path))!);
        File.WriteAllBytes(Path.Join(Site, path), bytes);
    }

    /// <summary>Writes files of one chunk each, so that the number of packs does not depend on where content is cut.</summary>
    private void WriteFivePacks()
    {
        foreach ((int index, byte[] bytes) in Bytes(4_500_000).Chunk(240_000).Index())
            Write($"{index:00}.bin", bytes);
    }

    private async Task<CliRun> RunAsync(params string[] arguments) =>
        await live.RunAsync([.. arguments, "--wallet", _wallet ??= await live.CreateWalletAsync()]);

    private Task<CliRun> RunPublishAsync(params string[] options) =>
        RunAsync(["publish", Site, "--json", .. options, .. options.Contains("--state") ? [] : (string[])["--state", _folder.Of("state")]]);

    private async Task<JsonElement> PublishAsync(params string[] options)
    {
        CliRun run = await RunPublishAsync(options);
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonElement.Parse(run.Out);
    }

    private sealed class Blocker(HttpMessageHandler gateway, BlobId blocked) : DelegatingHandler(gateway)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == $"/v1/blobs/{blocked}"
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.UnavailableForLegalReasons))
                : base.SendAsync(request, cancellationToken);
    }
}
