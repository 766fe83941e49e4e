using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Quilts;

public sealed class QuiltCommandTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_folder_round_trips_through_a_quilt()
    {
        string wallet = await network.CreateWalletAsync();
        string site = _folder.Of("site");
        Directory.CreateDirectory(Path.Combine(site, "css"));
        File.WriteAllText(Path.Combine(site, "index.html"), "<p>ü</p>");
        File.WriteAllText(Path.Combine(site, "css", "main.css"), "p{}");
        JsonElement stored = (await network.RunAsync("store-quilt", "--paths", site, "--wallet", wallet, "--json")).Json();
        Assert.Equal(
            ["css/main.css", "index.html"],
            stored.GetProperty("storedQuiltBlobs").EnumerateArray().Select(file => file.GetProperty("identifier").GetString()));
        JsonElement blob = stored.GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject");
        Assert.Contains(
            "quilt", (await network.RunAsync("get-blob-attribute", blob.GetProperty("id").GetString()!)).Out, StringComparison.Ordinal);

        string quilt = blob.GetProperty("blobId").GetString()!, copy = _folder.Of("copy");
        JsonElement patches = (await network.RunAsync("list-patches-in-quilt", quilt, "--json")).Json();
        Assert.Equal(
            ["text/css; charset=utf-8", "text/html; charset=utf-8"],
            patches.EnumerateArray().Select(file => file.GetProperty("tags").GetProperty("content-type").GetString()));
        CliRun read = await network.RunAsync("read-quilt", "--quilt-id", quilt, "--out", copy);
        read.AssertDone();
        Assert.Equal(
            [Path.Combine(copy, "css/main.css"), Path.Combine(copy, "index.html")],
            read.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal("<p>ü</p>", File.ReadAllText(Path.Combine(copy, "index.html")));
        Assert.Equal("p{}", File.ReadAllText(Path.Combine(copy, "css", "main.css")));
    }

    [Fact]
    [LinuxOnly]
    public async Task A_link_to_a_folder_is_left_out_with_a_warning()
    {
        string folder = _folder.Of("linked"), link = Path.Combine(folder, "back");
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, ".hidden"), "h");
        Directory.CreateSymbolicLink(link, folder);
        File.CreateSymbolicLink(Path.Combine(folder, "same"), Path.Combine(folder, ".hidden"));
        CliRun dry = await network.RunAsync("store-quilt", "--paths", folder, "--dry-run", "--json");
        Assert.Equal($"Warning: '{link}' is left out, because it is a link to a folder.", dry.Error.Trim());
        Assert.Equal(
            [".hidden", "same"],
            JsonElement.Parse(dry.Out).GetProperty("quiltIndex").EnumerateArray()
                .Select(file => file.GetProperty("identifier").GetString()));
    }

    [Fact]
    public async Task Files_are_found_by_name_by_tag_and_by_patch_id()
    {
        string wallet = await network.CreateWalletAsync();
        CliRun store = await network.RunAsync(
            "store-quilt", "--wallet", wallet, "--json", "--share",
            "--blobs", Described("one", "first", "red"), Described("two", "second", "blue"));
        JsonElement created = store.Json().GetProperty("blobStoreResult").GetProperty("newlyCreated");
        Assert.StartsWith("0x", created.GetProperty("sharedBlobObject").GetString(), StringComparison.Ordinal);
        string quilt = created.GetProperty("blobObject").GetProperty("blobId").GetString()!;
        JsonElement patches = (await network.RunAsync("list-patches-in-quilt", quilt, "--json")).Json();
        Assert.Equal("red", patches[0].GetProperty("tags").GetProperty("colour").GetString());
        Assert.Contains("colour=blue", (await network.RunAsync("resolve-quilt", quilt)).Out, StringComparison.Ordinal);

        Assert.Equal("one"u8.ToArray(), (await network.RunAsync("read-quilt", "--quilt-id", quilt, "--identifiers", "first")).Bytes);
        Assert.Equal("two"u8.ToArray(), (await network.RunAsync("read-quilt", "--quilt-id", quilt, "--tag", "colour", "blue")).Bytes);
        JsonElement byPatch =
            (await network.RunAsync("read-quilt", "--quilt-patch-ids", patches[1].GetProperty("patch_id").GetString()!, "--json"))
                .Json().GetProperty("retrievedBlobs")[0];
        Assert.Equal("two"u8.ToArray(), byPatch.GetProperty("blob").GetBytesFromBase64());
        (await network.RunAsync("read-quilt", "--quilt-id", quilt, "--identifiers", "third"))
            .AssertFails(1, "The quilt has no file 'third'.");
    }

    [Fact]
    public async Task No_file_is_written_outside_the_folder()
    {
        string wallet = await network.CreateWalletAsync();
        string quilt = (await network.RunAsync(
            "store-quilt", "--wallet", wallet, "--json", "--blobs", Described("good", "a", "x"), Described("bad", "../outside", "x")))
            .Json().GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
        (await network.RunAsync("read-quilt", "--quilt-id", quilt, "--out", _folder.Of("inside")))
            .AssertFails(1, "'../outside' cannot be written below", "Nothing was written");
        Assert.False(File.Exists(_folder.Of("outside")) || Directory.Exists(_folder.Of("inside")));
    }

    [Fact]
    public async Task A_non_quilt_blob_or_invalid_arguments_produce_a_helpful_error()
    {
        string file = _folder.Write("file", "no quilt"u8.ToArray());
        string blob = (await network.RunAsync("store", file, "--json", "--wallet", await network.CreateWalletAsync())).Json()[0]
            .GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
        (await network.RunAsync("list-patches-in-quilt", blob))
            .AssertFails(1, $"Blob {blob} is not a quilt: it has 8 bytes", $"walrus read {blob}");
        (await network.RunAsync("store-quilt", "--paths", file, file))
            .AssertFails(1, "Two patches are called 'file'", "Nothing was stored");
        CliRun.Of("store-quilt", "--blobs", "{").AssertFails(1, "Invalid value '{' for --blobs");
        CliRun.Of("store-quilt").AssertFails(2, "Use one of --paths and --blobs.");
        CliRun.Of("read-quilt").AssertFails(2, "Use one of --quilt-id and --quilt-patch-ids.");
    }

    [Fact]
    public async Task A_dry_run_shows_the_index()
    {
        JsonElement dry =
            (await network.RunAsync("store-quilt", "--dry-run", "--json", "--blobs", Described("one", "first", "red"))).Json();
        Assert.Equal(["quiltBlobOutput", "quiltIndex"], dry.EnumerateObject().Select(field => field.Name));
        Assert.Equal("first", dry.GetProperty("quiltIndex")[0].GetProperty("identifier").GetString());
    }

    [Fact]
    public async Task An_explicit_content_type_is_not_overridden()
    {
        string path = _folder.Write("page.html", "<p>"u8.ToArray());
        JsonElement dry = (await network.RunAsync(
            "store-quilt", "--dry-run", "--json", "--blobs", $$$"""{"path":"{{{path}}}","tags":{"Content-Type":"text/x-mine"}}""",
            $$$"""{"path":"{{{path}}}","identifier":"README"}""")).Json();
        JsonElement[] tags = [.. dry.GetProperty("quiltIndex").EnumerateArray()
            .OrderBy(file => file.GetProperty("identifier").GetString(), StringComparer.Ordinal).Select(file => file.GetProperty("tags"))];
        Assert.Equal("text/html; charset=utf-8", Assert.Single(tags[0].EnumerateObject()).Value.GetString());
        Assert.Equal("text/x-mine", Assert.Single(tags[1].EnumerateObject()).Value.GetString());
    }

    private string Described(string content, string identifier, string colour)
    {
        string path = _folder.Write($"{content}.txt", System.Text.Encoding.UTF8.GetBytes(content));
        return $$$"""{"path":"{{{path}}}","identifier":"{{{identifier}}}","tags":{"colour":"{{{colour}}}"}}""";
    }
}
