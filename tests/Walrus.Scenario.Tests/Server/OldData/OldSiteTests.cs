using System.Net;
using System.Text.Json;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that collections and sites from earlier releases stay usable. Each published folder is saved with the JSON that the command
/// printed.
/// </summary>
public sealed class OldSiteTests
{
    private const string Dataset = "dataset", Draft = "draft", Final = "final";

    [Theory]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Collections_and_sites_of_an_earlier_release_keep_working_after_an_upgrade(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Sites);
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), network.Data, "--dev", "true");
        string site = $"/v1/sites/{Printed(Final, "siteId")}";
        await AssertServesAsync(CollectionOf(Dataset), Dataset);
        await AssertServesAsync(site, Final);

        // The draft's folder lacks only the page. The film is found by the fixed cuts of that release.
        string copy = Path.Combine(network.Root, "copy");
        TemporaryFolder.Copy(Path.Combine(network.Root, Draft), copy);
        File.Move(Path.Combine(copy, "media", "film.webm"), Path.Combine(copy, "moved.webm"));
        string updated = await HostedCommand.OutputAsync(
            ["download", $"{Printed(Final, "collectionId")}", copy, "--update", .. ClientOptions(network, server.Gateway)]);
        Assert.Equal(FilesOf(Final)[0].Bytes.Length, JsonElement.Parse(updated).GetProperty("downloadedBytes").GetInt64());
        Assert.All(FilesOf(Final), file => Assert.Equal(file.Bytes, File.ReadAllBytes(Path.Combine(copy, file.Path))));

        await HostedCommand.OutputAsync(["site", "rollback", "demo", "--allow-shorter", .. ClientOptions(network, server.Gateway)]);
        await AssertServesAsync(site, Draft);

        // Storage cannot be bought this far ahead, so only renewed blobs survive.
        for (int passed = 0; passed < 55; passed += 5)
            await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 5);
        await AssertServesAsync(CollectionOf(Final), Final);
        using HttpResponseMessage expired = await server.Gateway.GetAsync($"{CollectionOf(Dataset)}/index.html");
        Assert.Equal(HttpStatusCode.NotFound, expired.StatusCode);
        await server.StopAsync();

        string CollectionOf(string name) => $"/v1/collections/{Printed(name, "collectionId")}";

        JsonElement Printed(string name, string field) =>
            JsonElement.Parse(File.ReadAllText(Path.Combine(network.Root, $"{name}.json"))).GetProperty(field);

        async Task AssertServesAsync(string url, string name)
        {
            foreach ((string path, _) in FilesOf(name))
            {
                byte[] published = await File.ReadAllBytesAsync(Path.Combine(network.Root, name, path));
                Assert.Equal(published, await server.Gateway.GetByteArrayAsync($"{url}/{path}"));
            }
        }
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Sites);
        await using ServerProcessHandle server = await release.StartAsync(network, OldNetwork.Founding);
        await PublishAsync(Dataset, "--epochs", $"{OldBlobs.Epochs}");
        await PublishAsync(Draft, "--site", "demo", "--epochs", $"{OldBlobs.Epochs}");
        await PublishAsync(Final, "--site", "demo", "--keep", "300y", "--yes");
        Assert.Equal(0, await server.TerminateAsync());
        await network.PackAsync(output);

        async Task PublishAsync(string name, params string[] options)
        {
            string folder = Path.Combine(network.Root, name);
            Directory.CreateDirectory(Path.Combine(folder, "media"));
            foreach ((string path, byte[] bytes) in FilesOf(name))
                await File.WriteAllBytesAsync(Path.Combine(folder, path), bytes);
            string printed = await release.RunAsync(["publish", folder, .. options, .. ClientOptions(network, server.Gateway)]);
            await File.WriteAllTextAsync($"{folder}.json", printed);
        }
    }

    /// <summary>Returns the files to publish. The site's video needs two blobs, and both versions of the site share it.</summary>
    private static (string Path, byte[] Bytes)[] FilesOf(string name) =>
    [
        ("index.html", System.Text.Encoding.UTF8.GetBytes($"<h1>{name}</h1>")),
        ("media/empty", []),
        ("media/crème brûlée.txt", [.. "sweet"u8]),
        ("media/film.webm", OldBlobs.Repeated(seed: 8, name == Dataset ? 5_000 : 2_000_000)),
    ];

    private static string[] ClientOptions(OldNetwork network, HttpClient gateway) =>
        ["--url", $"{gateway.BaseAddress}", "--wallet", Path.Combine(network.Keys, "development.account.key"), "--json"];
}
