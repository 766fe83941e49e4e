using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Network;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Publishing;

public sealed partial class PublishTests
{
    [Fact]
    public async Task A_private_collection_is_read_only_with_its_key()
    {
        Write("index.html", Bytes(100));
        JsonElement published = await PublishAsync(KeyOption());
        string id = Text(published, "collectionId");
        Assert.False(published.TryGetProperty("url", out _));

        (await live.RunAsync("download", id, Copy)).AssertFails(1, "is private", "--encryption-key-file");
        (await live.RunAsync(["download", id, Copy, .. KeyOption(2)])).AssertFails(1, "was encrypted with another key");
        (await live.RunAsync(["collection", "status", id, .. KeyOption(2)])).AssertFails(1, "was encrypted with another key");
        using HttpResponseMessage served =
            await (await live.GetAsync()).Gateway.GetAsync(new Uri($"/v1/collections/{id}/index.html", UriKind.Relative));
        Assert.Equal(HttpStatusCode.Forbidden, served.StatusCode);
        Assert.Contains("PRIVATE_COLLECTION", await served.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.False(Directory.Exists(Copy));

        (await live.RunAsync(["download", id, Copy, .. KeyOption()])).AssertDone();
        AssertCopyHasTheSite();
        JsonElement status = (await live.RunAsync(["collection", "status", id, "--json", .. KeyOption()])).Json();
        Assert.Equal(Text(published, "contentDigest"), Text(status, "contentDigest"));
    }

    [Fact]
    public async Task A_public_collection_is_refused_if_a_key_is_given()
    {
        Write("a", Bytes(100));
        string id = Text(await PublishAsync(), "collectionId");

        string[][] commands =
            [["download", id, Copy], ["collection", "verify", id, Site], ["collection", "status", id], ["collection", "files", id]];
        foreach (string[] command in commands)
            (await live.RunAsync([.. command, .. KeyOption()])).AssertFails(1, "is public", "leave out --encryption-key-file");
        Assert.False(Directory.Exists(Copy));
    }

    [Fact]
    public async Task A_private_collection_is_listed_extended_kept_and_deleted_without_its_key()
    {
        Write("a", Bytes(100));
        string first = Text(await PublishAsync(["--site", "builds", .. KeyOption()]), "collectionId");
        File.Move(Path.Join(Site, "a"), Path.Join(Site, "b"));
        string second = Text(await PublishAsync(["--site", "builds", "--name", "second", .. KeyOption()]), "collectionId");

        JsonElement[] listed = [.. (await RunAsync("collection", "list", "--json")).Json().EnumerateArray()];
        Assert.Equal(["second"], listed.Where(static one => one.TryGetProperty("name", out _)).Select(static one => Text(one, "name")));
        Assert.False((await live.RunAsync("collection", "status", first, "--json")).Json().TryGetProperty("contentDigest", out _));
        Assert.Equal(2, (await live.RunAsync("collection", "blobs", first, "--json")).Json().GetArrayLength());
        (await RunAsync("site", "rollback", "builds")).AssertDone();
        (await RunAsync("site", "move", "builds", second)).AssertDone();
        (await RunAsync("collection", "extend", second, "--epochs", "9")).AssertDone();
        Assert.Equal([second], Texts((await RunAsync("collection", "delete", first, "--yes", "--json")).Json(), "sharedWith"));
        Assert.Equal(0, (await RunAsync("keep", second, "--for", "1w")).ExitCode);
        (await live.RunAsync(["download", second, Copy, .. KeyOption()])).AssertDone();
    }

    [Fact]
    public async Task Publishing_without_the_key_is_refused_if_the_state_the_site_or_the_previous_version_is_private()
    {
        Write("a", Bytes(100));
        string open = Text(await PublishAsync(), "collectionId");
        string id = Text(await PublishAsync(["--site", "data", .. KeyOption()]), "collectionId");
        Write("a", Bytes(101));
        string[] fresh = ["--state", _folder.Of("fresh")];

        (await RunPublishAsync()).AssertFails(1, "last published as a private collection", "Nothing was stored", "--public");
        foreach (string[] way in (string[][])[["--previous", id], ["--site", "data"], ["--site", "data", "--previous", open]])
            (await RunPublishAsync([.. way, .. fresh])).AssertFails(1, $"version {id} is private", "Nothing was stored", "--public");
        (await RunPublishAsync(["--public", .. KeyOption()])).AssertFails(2, "Use either");
        Assert.Equal(2, (await RunAsync("collection", "list", "--json")).Json().GetArrayLength());

        Assert.False((await PublishAsync("--public")).GetProperty("private").GetBoolean());
        Assert.Equal(0, Number(await PublishAsync(), "uploadedBytes"));
    }

    [Fact]
    public async Task A_folder_that_was_published_or_downloaded_with_a_key_is_private_for_every_account_and_state_file()
    {
        Write("a", Bytes(100));
        string id = Text(await PublishAsync(KeyOption()), "collectionId");
        (await live.RunAsync(["download", id, Copy, .. KeyOption()])).AssertDone();

        foreach (string folder in (string[])[Site, Copy])
        {
            string[] publish = ["publish", folder, "--state", $"{folder}.state"];
            (await live.RunAsync(publish)).AssertFails(1, "published or downloaded as a private collection", "--public");
            Assert.Equal(0, (await live.RunAsync([.. publish, "--public"])).ExitCode);
            Assert.Equal(0, (await live.RunAsync(publish)).ExitCode);
        }
    }

    [Fact]
    public async Task Publishing_without_a_key_is_refused_if_the_gateway_finds_the_private_version_only_later()
    {
        WalrusNetwork network = await live.GetAsync();
        using WalrusClient owner = network.CreateClient(new() { Encryption = EncryptionKey.Generate() });
        BlobId id = (await owner.Collections.PublishAsync([CollectionFile.FromBytes("a", Bytes(100))])).Id;
        Write("a", Bytes(100));
        using Laggard behind = new(await live.CreateHandlerAsync(), id);

        CliRun run = await Task.Run(() => CliRun.Of(behind, "publish", Site, "--previous", $"{id}", "--state", _folder.Of("state")));

        run.AssertFails(1, $"version {id} is private");
    }

    [Fact]
    public async Task Publishing_without_a_key_is_refused_if_the_previous_version_cannot_be_read()
    {
        Write("a", Bytes(100));
        string id = Text(await PublishAsync(KeyOption()), "collectionId");
        using Meddler broken = new(await live.CreateHandlerAsync(), (request, body) =>
            request.RequestUri!.AbsolutePath == $"/v1/blobs/{id}" ? new byte[body.Length] : body);

        CliRun run = await Task.Run(() => CliRun.Of(broken, "publish", Site, "--previous", id, "--state", _folder.Of("fresh")));

        run.AssertFails(1, "may be private", "--public");
    }

    [Fact]
    public async Task An_interrupted_private_run_already_marks_the_folder_as_private()
    {
        Write("a", Bytes(100));
        using Meddler lossy = new(await live.CreateHandlerAsync(), static (request, body) =>
            request.Method == HttpMethod.Put ? throw new OperationCanceledException() : body);
        using HttpClient http = new(lossy) { BaseAddress = new Uri("http://localhost") };
        using WalrusClient walrus = new(http, new() { Encryption = EncryptionKey.Generate(), MaxAttempts = 1 });
        await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.PublishAsync(Site, new() { StateFile = _folder.Of("state") }));

        (await RunPublishAsync()).AssertFails(1, "last published as a private collection");
    }

    [Fact]
    public async Task Only_versions_with_the_same_key_share_packs_and_all_have_one_content_digest()
    {
        Write("a", Bytes(5000));
        JsonElement[] versions =
            [await PublishAsync(), await PublishAsync(KeyOption()), await PublishAsync(KeyOption()), await PublishAsync(KeyOption(2))];

        List<string> packs = [];
        foreach (JsonElement version in versions)
            packs.Add((await live.RunAsync("collection", "blobs", Text(version, "collectionId"), "--json")).Json()[0].GetString()!);
        Assert.Equal((3, packs[1], 0), (packs.Distinct().Count(), packs[2], Number(versions[2], "uploadedBytes")));
        string offline = CliRun.Of("collection", "digest", Site).Out.Trim();
        Assert.All(versions, version => Assert.Equal(offline, Text(version, "contentDigest")));
    }

    [Fact]
    public async Task A_client_with_a_key_publishes_without_a_name_and_seeks_in_private_files()
    {
        byte[] content = Bytes(2_000_000);
        Write("a", content);
        WalrusNetwork network = await live.GetAsync();
        using WalrusAccount account = WalrusAccount.FromFile(await live.CreateWalletAsync());
        using WalrusClient walrus = network.CreateClient(new() { Account = account, Encryption = EncryptionKey.Generate() });

        BlobId id = (await walrus.Collections.PublishAsync(Site)).Id;

        Assert.All(await walrus.Account.ListBlobsAsync().ToListAsync(), static blob => Assert.Null(blob.Name));
        WalrusCollection collection = await walrus.Collections.OpenAsync(id);
        Assert.Equal((true, content.Length), (collection.IsPrivate, collection.Size));
        Assert.Equal(content, await collection.ReadAllBytesAsync("a"));
        await using Stream stream = await collection.OpenReadAsync("a");
        byte[] rest = new byte[900_000];
        stream.Position = 1_100_000;
        await stream.ReadExactlyAsync(rest);
        Assert.Equal(content[1_100_000..], rest);
        WalrusException locked = await Assert.ThrowsAsync<WalrusException>(() => network.Walrus.Collections.OpenAsync(id));
        Assert.Equal(WalrusError.DecryptionFailed, locked.Error);
    }

    private string[] KeyOption(int number = 1) =>
        ["--encryption-key-file", _folder.Write($"{number}.key", Encoding.ASCII.GetBytes($"{number:x64}"))];

    /// <summary>A gateway that does not know a blob at the first request for it.</summary>
    private sealed class Laggard(HttpMessageHandler gateway, BlobId late) : DelegatingHandler(gateway)
    {
        private int _requests;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath == $"/v1/blobs/{late}" && Interlocked.Increment(ref _requests) == 1)
                request.RequestUri = new Uri(request.RequestUri, $"/v1/blobs/{new BlobId(default(Bytes32))}");
            return base.SendAsync(request, cancellationToken);
        }
    }
}
