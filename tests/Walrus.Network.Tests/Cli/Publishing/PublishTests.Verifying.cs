using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Network;

namespace Walrus.Network.Tests.Cli.Publishing;

public sealed partial class PublishTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Verify_passes_for_the_right_folder_and_names_changed_missing_and_extra_files(bool isPrivate)
    {
        string[] key = isPrivate ? KeyOption() : [];
        byte[] content = Bytes(1_000_000);
        Write("a.bin", content);
        Write("b/c", [1]);
        Write(".env", [2]);
        JsonElement published = await PublishAsync(["--ignore", "!.env", .. key]);
        string[] verify = ["collection", "verify", Text(published, "collectionId"), Site, "--json", .. key];

        CliRun right = await live.RunAsync(verify);
        Assert.Equal((0, Text(published, "contentDigest")), (right.ExitCode, Text(JsonElement.Parse(right.Out), "contentDigest")));

        content[^1] ^= 1;
        Write("a.bin", content);
        File.Move(Path.Join(Site, "b/c"), Path.Join(Site, "b/d"));
        CliRun wrong = await live.RunAsync(verify);
        Assert.Equal(1, wrong.ExitCode);
        Assert.Contains("the folder differs (changed: a.bin; missing: b/c; extra: b/d)", wrong.Error, StringComparison.Ordinal);
        Assert.Equal(["b/d"], Texts(JsonElement.Parse(wrong.Out), "extra"));
    }

    [Fact]
    public async Task Verify_names_in_its_result_what_the_ignore_rules_of_the_folder_hide()
    {
        Write("a", Bytes(10));
        string[] verify = ["collection", "verify", Text(await PublishAsync(), "collectionId"), Site];
        Assert.Contains("exactly its files", (await live.RunAsync(verify)).Out, StringComparison.Ordinal);
        Write("hidden", [1]);
        Write(".walrusignore", "hidden"u8.ToArray());

        Assert.Matches(@"apart from what is left out\s+left out +\.walrusignore.*hidden", (await live.RunAsync(verify)).Out);
        Assert.Equal([".walrusignore", "hidden"], Texts((await live.RunAsync([.. verify, "--json"])).Json(), "leftOut"));
    }

    [Fact]
    public async Task Verify_needs_no_key_without_a_folder_and_fails_for_wrong_bytes_and_lost_slivers()
    {
        Write("a.bin", Bytes(5000));
        string id = Text(await PublishAsync(KeyOption()), "collectionId");
        BlobId pack = BlobId.Parse((await live.RunAsync("collection", "blobs", id, "--json")).Json()[0].GetString()!);
        (await live.RunAsync("collection", "verify", id)).AssertDone();
        (await live.RunAsync("collection", "verify", id, Site)).AssertFails(1, "is private");

        using Meddler liar = new(await live.CreateHandlerAsync(), (request, body) =>
            request.RequestUri!.AbsolutePath == $"/v1/blobs/{pack}" ? new byte[body.Length] : body);
        AssertFault(await Task.Run(() => CliRun.Of(liar, "collection", "verify", id)), "its bytes cannot be read");

        await LoseAsync([pack], nodes: 4);
        AssertFault(await live.RunAsync("collection", "verify", id), "too few nodes have 1 of its 2 blobs");
    }

    [Fact]
    public async Task Verify_fails_if_the_stored_chunks_are_not_the_file_that_the_manifest_claims()
    {
        WalrusClient walrus = (await live.GetAsync()).Walrus;
        byte[] half = Bytes(10), claimed = new byte[20];
        Write("a", claimed);
        Chunk chunk = new((await walrus.StoreAsync(half)).BlobId, 0, half.Length, Chunk.HashOf(half));
        byte[] page = ManifestPage.ToBytes([new ManifestFile("a", "text/plain", 20, Chunk.HashOf(claimed), [chunk, chunk])]);
        BlobId id = (await walrus.StoreAsync(new ManifestRoot(1, 20, [new(chunk.Blob, 10)], [new("a", null, page)]).ToBytes())).BlobId;

        AssertFault(await live.RunAsync("collection", "verify", $"{id}", Site), "'a' does not have its listed SHA-256");
    }

    [Theory, InlineData(2, 0), InlineData(1, 1)]
    public async Task Verify_names_the_last_challenge_and_fails_if_over_a_third_of_the_nodes_did(int passed, int exitCode)
    {
        Write("a", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId");
        using Meddler gateway = new(await live.CreateHandlerAsync(), (request, body) =>
        {
            if (request.RequestUri!.AbsolutePath != "/v1/network/status")
                return body;
            JsonNode status = JsonNode.Parse(body)!;
            status["lastChallenge"] = JsonNode.Parse($$"""{"epoch":7,"passed":{{passed}},"partial":[],"failed":["node-3"]}""");
            return Encoding.UTF8.GetBytes(status.ToJsonString());
        });

        CliRun run = await Task.Run(() => CliRun.Of(gateway, "collection", "verify", id));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Matches("challenge +In epoch 7, .* passed the storage challenge,? and node-3 failed", run.Out);
    }

    [Fact]
    public async Task The_list_shows_the_epoch_in_which_a_version_was_published()
    {
        Write("a", Bytes(10));
        long published = Number(await PublishAsync("--epochs", "2"), "endEpoch") - 2;

        Assert.Equal(published, Number((await RunAsync("collection", "list", "--json")).Json()[0], "publishedEpoch"));
        Assert.Matches($@"PUBLISHED[^\n]*\n.*, epoch {published} .*, epoch {published + 2} ", (await RunAsync("collection", "list")).Out);
    }

    private static void AssertFault(CliRun run, string fault)
    {
        Assert.Equal(1, run.ExitCode);
        Assert.Contains(fault, run.Error, StringComparison.Ordinal);
    }
}
