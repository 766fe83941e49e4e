using System.Text.Json;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Network;
using Walrus.Sdk;

namespace Walrus.Network.Tests.Cli.Publishing;

public sealed partial class PublishTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task An_update_fetches_only_the_chunks_that_no_local_file_has(bool isPrivate)
    {
        string[] key = isPrivate ? KeyOption() : [];
        byte[] content = Bytes(4_000_000);
        Write("a.pak", [.. content[..100], .. content[..3_000_000]]);
        Write("b.pak", content[3_000_000..]);
        Write("same.txt", [1]);
        Write("twin.txt", [1]);
        string id = Text(await PublishAsync(key), "collectionId");
        WriteCopy("a.pak", content[3_000_000..]);
        WriteCopy("old/renamed.pak", content[..3_000_000]);
        WriteCopy("same.txt", [1]);

        JsonElement updated = await UpdateAsync(id, key);

        Assert.InRange(Number(updated, "downloadedBytes"), Cut.MinBytes, 2_000_000);
        Assert.Equal(["old/renamed.pak"], Texts(updated, "otherFiles"));
        Assert.Equal(["a.pak", "b.pak", "old/renamed.pak", "same.txt", "twin.txt"], FilesIn(Copy));
        AssertCopyHasTheSite();
        Assert.Equal(0, Number(await UpdateAsync(id, key), "downloadedBytes"));
    }

    [Fact]
    public async Task An_update_to_a_version_with_fixed_cuts_cuts_local_files_that_way()
    {
        WalrusClient walrus = (await live.GetAsync()).Walrus;
        byte[] content = Bytes(800_000);
        BlobId blob = (await walrus.StoreAsync(content)).BlobId;
        Chunk[] chunks = [.. content.Chunk(300_000).Select((bytes, i) => new Chunk(blob, i * 300_000, bytes.Length, Chunk.HashOf(bytes)))];
        byte[] page = ManifestPage.ToBytes([new ManifestFile("a", "text/plain", content.Length, Chunk.HashOf(content), chunks)]);
        ManifestRoot root = new(1, content.Length, [new(blob, (uint)content.Length)], [new("a", null, page)]);
        WriteCopy("a", [(byte)~content[0], .. content[1..]]);

        JsonElement updated = await UpdateAsync($"{(await walrus.StoreAsync(root.ToBytes())).BlobId}");

        Assert.Equal(300_000, Number(updated, "downloadedBytes"));
        Assert.Equal(content, File.ReadAllBytes(Path.Join(Copy, "a")));
    }

    [Fact]
    public async Task A_failed_update_changes_no_file_and_the_next_uses_its_parts()
    {
        byte[] content = Bytes(2_000_000);
        Write("a", [2]);
        Write("b", content);
        string id = Text(await PublishAsync(), "collectionId");
        WriteCopy("a", [1]);
        WriteCopy("gone", [3]);
        using Meddler liar = new(await live.CreateHandlerAsync(), static (_, body) => body.Length > 100_000 ? new byte[body.Length] : body);

        (await Task.Run(() => CliRun.Of(liar, "download", id, Copy, "--update", "--delete"))).AssertFails(1, "listed SHA-256");
        Assert.Equal(["a", "gone"], FilesIn(Copy));
        Assert.Equal([1], File.ReadAllBytes(Path.Join(Copy, "a")));

        WriteCopy($".walrus-part-{Chunk.HashOf("a"u8)}", [2]);
        WriteCopy($".walrus-part-{Chunk.HashOf("b"u8)}", content[..1_500_000]);
        WriteCopy($".walrus-part-{Chunk.HashOf("of another version"u8)}", [4]);
        Assert.InRange(Number(await UpdateAsync(id, "--delete"), "downloadedBytes"), 500_000, 1_500_000);
        Assert.Equal(["a", "b"], FilesIn(Copy));
        AssertCopyHasTheSite();
    }

    [Fact]
    public async Task A_read_only_part_of_an_earlier_run_is_written_again()
    {
        Write("a", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId"), part = $".walrus-part-{Chunk.HashOf("a"u8)}";
        WriteCopy(part, [1]);
        File.SetAttributes(Path.Join(Copy, part), FileAttributes.ReadOnly);

        await UpdateAsync(id);

        Assert.False(new FileInfo(Path.Join(Copy, "a")).IsReadOnly);
        AssertCopyHasTheSite();
    }

    [Fact]
    public async Task A_second_update_is_refused_while_one_runs_in_the_folder()
    {
        Write("a", Bytes(5000));
        string id = Text(await PublishAsync(), "collectionId");
        string pack = (await live.RunAsync("collection", "blobs", id, "--json")).Json()[0].GetString()!;
        string[] update = ["download", id, Copy, "--update"];
        using HttpMessageHandler gateway = await live.CreateHandlerAsync();
        CliRun? second = null;
        using Meddler slow = new(await live.CreateHandlerAsync(), (request, body) =>
        {
            second ??= request.RequestUri!.AbsolutePath == $"/v1/blobs/{pack}" ? CliRun.Of(gateway, update) : null;
            return body;
        });

        (await Task.Run(() => CliRun.Of(slow, update))).AssertDone();

        second!.AssertFails(1, "another update");
        Assert.Equal(["a"], FilesIn(Copy));
    }

    [Fact]
    public async Task Delete_removes_other_files_but_spares_keys_and_what_is_excluded_or_never_published()
    {
        Write("was-file/a", Bytes(10));
        Write("was-folder", [2]);
        string[] key = KeyOption();
        string id = Text(await PublishAsync(key), "collectionId");
        string[] deleted = ["old/deep/x", "was-file", "was-folder/x"], spared = [".env", ".git/HEAD", "saves/1"];
        Array.ForEach([.. deleted, .. spared], path => WriteCopy(path, [9]));
        WriteCopy("notes.txt", File.ReadAllBytes(key[1]));
        WriteCopy("wallet", File.ReadAllBytes(_wallet!));

        (await live.RunAsync(["download", id, Copy, "--delete", .. key])).AssertFails(2, "--delete needs --update");
        (await live.RunAsync(["download", id, Copy, "--update", .. key])).AssertFails(1, "was-file' is a file", "--delete");
        JsonElement updated = await UpdateAsync(id, ["--delete", "--exclude", "saves/**", .. key]);

        Assert.Equal(deleted, Texts(updated, "deletedFiles"));
        Assert.Equal(["notes.txt", "wallet"], Texts(updated, "otherFiles"));
        Assert.Equal([.. spared.Concat(["notes.txt", "wallet", "was-file/a", "was-folder"]).Order()], FilesIn(Copy));
        Assert.False(Directory.Exists(Path.Join(Copy, "old")));
        AssertCopyHasTheSite();
    }

    [Fact]
    public async Task Delete_spares_ignored_files_and_those_that_an_excluded_glob_may_have_meant()
    {
        Write("a", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId");
        string[] spared = ["Saves/1", "deep/1.sav", "deep/logs/x/y", "notes.md", "raw/deep/take", "slot1.dat", "user7.cfg"];
        Array.ForEach([.. spared, "deep/old.pak", "savestate"], path => WriteCopy(path, [9]));
        WriteCopy(".walrusignore", "raw/"u8.ToArray());
        string[] globs = ["saves/**", "*.sav", "./logs/", "{notes,todo}.md", "slot?.dat", "user[0-9].cfg"];

        JsonElement updated = await UpdateAsync(id, ["--delete", .. globs.SelectMany(static glob => (string[])["--exclude", glob])]);

        Assert.Equal(["deep/old.pak", "savestate"], Texts(updated, "deletedFiles"));
        Assert.Equal(spared, Texts(updated, "otherFiles"));
    }

    [Fact, LinuxOnly]
    public async Task Delete_spares_a_link_to_an_excluded_folder()
    {
        Write("a", Bytes(10));
        string id = Text(await PublishAsync(), "collectionId");
        WriteCopy("old", [1]);
        Directory.CreateSymbolicLink(Path.Join(Copy, "saves"), Site);

        Assert.Equal(["old"], Texts(await UpdateAsync(id, "--delete", "--exclude", "saves/**"), "deletedFiles"));
    }

    [Fact]
    public async Task Delete_is_refused_for_an_empty_collection()
    {
        BlobId id = (await (await live.GetAsync()).Walrus.StoreAsync(new ManifestRoot(0, 0, [], []).ToBytes())).BlobId;
        WriteCopy("a", [1]);

        (await live.RunAsync("download", $"{id}", Copy, "--update", "--delete")).AssertFails(1, "The collection is empty");

        Assert.Equal(["a"], FilesIn(Copy));
    }

    [Fact, LinuxOnly]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task An_update_keeps_permissions_and_never_follows_a_link()
    {
        const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Write("game", Bytes(10));
        Write("link/outside", [2]);
        string id = Text(await PublishAsync(), "collectionId");
        string elsewhere = Directory.CreateDirectory(_folder.Of("elsewhere")).FullName;
        File.WriteAllBytes(Path.Join(elsewhere, "outside"), [7]);
        WriteCopy("game", [1]);
        File.SetUnixFileMode(Path.Join(Copy, "game"), Executable);
        Directory.CreateSymbolicLink(Path.Join(Copy, "link"), elsewhere);

        (await live.RunAsync("download", id, Copy, "--update")).AssertFails(1, "is a link");
        Assert.Equal(["link"], Texts(await UpdateAsync(id, "--delete"), "deletedFiles"));

        Assert.Equal([7], File.ReadAllBytes(Path.Join(elsewhere, "outside")));
        Assert.Equal(Executable, File.GetUnixFileMode(Path.Join(Copy, "game")));
        AssertCopyHasTheSite();
    }

    [Fact]
    public async Task Globs_select_the_files_to_download()
    {
        Array.ForEach(["a.png", "test/b.png", "train/c.png", "train/c.txt", "train/d/e.png", "train/F.PNG"], path => Write(path, Bytes(9)));
        string id = Text(await PublishAsync(), "collectionId");

        CliRun run = await live.RunAsync("download", id, Copy, "--include", "**/*.png", "--exclude", "test/**", "--json");

        Assert.Equal((3, 27), (Number(run.Json(), "files"), Number(run.Json(), "size")));
        Assert.Equal(["a.png", "train/c.png", "train/d/e.png"], FilesIn(Copy));
        (await live.RunAsync("download", id, Copy, "--include", "*.txt")).AssertFails(1, "No file of collection");
        (await live.RunAsync("download", id, Copy, "--include", "a/../b")).AssertFails(1, "is invalid");
    }

    [Theory, InlineData(1000), InlineData(900_000)]
    public async Task A_download_saves_no_file_in_which_the_gateway_has_changed_a_byte(int size)
    {
        byte[] content = Bytes(size);
        Write("a", content);
        string id = Text(await PublishAsync(), "collectionId");
        using Meddler liar = new(await live.CreateHandlerAsync(), (_, body) =>
            body.SequenceEqual(content) ? [(byte)~body[0], .. body[1..]] : body);

        (await Task.Run(() => CliRun.Of(liar, "download", id, Copy))).AssertFails(1, "listed SHA-256");

        Assert.Empty(FilesIn(Copy));
    }

    [Theory, InlineData(1000, false), InlineData(200_000, false), InlineData(200_000, true)]
    public async Task A_file_whose_last_byte_changes_after_it_was_hashed_is_not_read_for_a_pack(int size, bool isPrivate)
    {
        byte[] content = Bytes(size);
        CollectionKey? key = isPrivate ? new(new byte[32]) : null;
        HashedFile[] hashed = await FileHashing.HashAsync([CollectionFile.FromBytes("a", content)], Chunk.MaxBytes, key, null, default);
        Piece piece = Assert.Single(hashed[0].Pieces);
        piece.Read(new byte[piece.Length]);

        content[^1] ^= 1;

        Assert.Throws<FolderException>(() => piece.Read(new byte[piece.Length]));
    }

    [Fact]
    public async Task The_plan_says_what_leftovers_would_save()
    {
        Write("removed", [1]);
        Write("photo.jpg", Bytes(500_000));
        await PublishAsync();
        File.Delete(Path.Join(Site, "removed"));

        JsonElement strict = await PublishAsync("--dry-run"), lenient = await PublishAsync("--dry-run", "--allow-leftovers");

        Assert.Equal((500_000, 0), (Number(strict, "leftoversWouldSave"), Number(lenient, "leftoversWouldSave")));
        Assert.Equal(500_000, Number(strict, "uploadedBytes") - Number(lenient, "uploadedBytes"));
        Assert.Contains("--allow-leftovers would send", (await RunPublishAsync()).Error, StringComparison.Ordinal);
    }

    private static string[] Texts(JsonElement json, string name) =>
        [.. json.GetProperty(name).EnumerateArray().Select(static item => item.GetString()!)];

    private async Task<JsonElement> UpdateAsync(string id, params string[] options) =>
        (await live.RunAsync(["download", id, Copy, "--update", "--json", .. options])).Json();

    private void WriteCopy(string path, byte[] bytes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Join(Copy, path))!);
        File.WriteAllBytes(Path.Join(Copy, path), bytes);
    }

    private void AssertCopyHasTheSite() =>
        Assert.All(FilesIn(Site), path => Assert.Equal(File.ReadAllBytes(Path.Join(Site, path)), File.ReadAllBytes(Path.Join(Copy, path))));
}
