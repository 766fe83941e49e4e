using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>
/// A <c>walrus serve</c> on four disks that had versions, locks, policies, keys, a kept site, and blobs in every encoding. It was backed up
/// while its objects were overwritten and deleted. Then everything but the target and its key was deleted.
/// </summary>
public sealed class LostServer : IAsyncLifetime
{
    internal const string Page = "<h1>Still here</h1>";

    private static readonly string[] Encodings = ["full", "balanced", "compact"];

    private readonly TemporaryFolder _elsewhere = new();
    private readonly ConcurrentBag<string> _drafts = [];

    internal string Target => _elsewhere.Of("target");

    internal string KeyFile => _elsewhere.Of("backup.key");

    /// <summary>The application, which keeps its address, its keys and the ids of its versions.</summary>
    internal S3Users Users { get; private set; } = null!;

    /// <summary>The options that name the server's ports. Its successors take the same ones.</summary>
    internal Dictionary<string, string> Ports { get; private set; } = [];

    /// <summary>The contents of one object in each encoding, by path.</summary>
    internal Dictionary<string, string> Objects { get; } = [];

    /// <summary>The blob of each of those objects.</summary>
    internal Dictionary<string, BlobId> BlobsOfObjects { get; } = [];

    /// <summary>One blob in each encoding that is paid for the current epoch only, and its content.</summary>
    internal Dictionary<BlobId, string> Blobs { get; } = [];

    internal string SitePath { get; private set; } = "";

    internal uint Epoch { get; private set; }

    public async ValueTask InitializeAsync()
    {
        await using ServedSite site = new(disks: 4);
        Ports = site.Options.Where(static option => option.Key.EndsWith("-port", StringComparison.Ordinal)).ToDictionary();
        await site.RestartAsync();
        Users = new S3Users(site.Folder.Root);
        await Users.CreateBucketAsync();
        await Users.PutBothSizesAsync("report");
        await Users.PutLockedAsync("contract", S3Users.Large);
        await Users.ChangeSettingsAsync();
        foreach (string encoding in Encodings)
            await StoreAsync(site, encoding);
        await PublishAsync(site);
        Epoch = site.Server.Services.GetRequiredService<LedgerReplica>().Read(static machine => machine.Epoch.Value);

        await DraftAsync(site);
        Task backup = new TargetOperator(Target, KeyFile).BackUpAsync("--data", site.Folder.Root);
        while (!backup.IsCompleted)
            await DraftAsync(site);
        await backup;
    }

    /// <summary>Checks everything that the server had, on its successor.</summary>
    internal async Task VerifyAsync(HttpClient gateway, S3Probe root)
    {
        await Users.VerifyAsync();
        foreach ((string path, string content) in Objects)
            Assert.Equal(content, await root.SendAsync(HttpMethod.Get, path));
        Assert.Equal(Page, await gateway.GetStringAsync(SitePath));
        if ((await root.SendAsync(HttpMethod.Get, "/in-balanced")).Contains("<Key>draft</Key>", StringComparison.Ordinal))
            Assert.Contains(await root.SendAsync(HttpMethod.Get, "/in-balanced/draft"), _drafts);
        Assert.Empty(await ListLostObjectsAsync());
    }

    /// <summary>Returns the objects that <c>walrus s3 verify</c> reports as lost.</summary>
    internal async Task<string[]> ListLostObjectsAsync()
    {
        List<S3FindingBody> findings = [];
        await Users.Management.VerifyAsync(bucket: null, page => findings.AddRange(page.Findings), CancellationToken.None);
        return [.. from finding in findings where finding.IsLost select $"/{finding.Bucket}/{finding.Key}"];
    }

    /// <summary>Returns the file of a blob in a copy of the target.</summary>
    internal async Task<string> FindFileAsync(string copy, BlobId blob)
    {
        using BackupTarget target = await BackupTarget.OpenAsync(new FolderStore(copy), BackupKey.Read(KeyFile), CancellationToken.None);
        return Path.Combine(copy, new BlobCopy(target.HashOf(blob), 0).File);
    }

    public ValueTask DisposeAsync()
    {
        Users?.Dispose();
        _elsewhere.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string Draw(int seed, int length) => Convert.ToHexString(Bytes.Random(seed, length / 2));

    private async Task StoreAsync(ServedSite site, string encoding)
    {
        string bucket = $"in-{encoding}", path = $"/{bucket}/file";
        await Users.Management.CreateBucketAsync(bucket, isPublic: false, CancellationToken.None, encoding);

        // The balanced object is too large to wait in memory.
        Objects[path] = Draw(100 + Objects.Count, encoding == "balanced" ? 9_000_000 : 2_000_000);
        await site.Root.SendAsync(HttpMethod.Put, path, Encoding.ASCII.GetBytes(Objects[path]));
        BlobsOfObjects[path] = BlobId.Parse((await Users.Management.GetPlacementAsync(bucket, "file", CancellationToken.None)).BlobIds[0]);

        string content = Draw(200 + Blobs.Count, 50_000);
        using StringContent body = new(content);
        using HttpResponseMessage stored = await site.Server.Gateway.PutAsync($"/v1/blobs?epochs=1&encoding_type={encoding}", body);
        string answer = await stored.Content.ReadAsStringAsync();
        Assert.True(stored.IsSuccessStatusCode, answer);
        JsonElement created = JsonElement.Parse(answer).GetProperty("newlyCreated").GetProperty("blobObject");
        Blobs[BlobId.Parse(created.GetProperty("blobId").GetString()!)] = content;
    }

    private async Task PublishAsync(ServedSite site)
    {
        string folder = Directory.CreateDirectory(site.PathOf("pages")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "index.html"), Page);
        string printed = await HostedCommand.OutputAsync(
            "publish", folder, "--site", "demo", "--keep", "1y", "--yes", "--json", "--url", $"{site.Server.Gateway.BaseAddress}",
            "--wallet", Path.Combine(site.Folder.KeysFolder, "treasury.account.key"));
        SitePath = $"/v1/sites/{JsonElement.Parse(printed).GetProperty("siteId")}/index.html";
    }

    /// <summary>Overwrites one object, and deletes it every third time.</summary>
    private async Task DraftAsync(ServedSite site)
    {
        string content = Draw(1000 + _drafts.Count, S3Users.Large);
        _drafts.Add(content);
        await site.Root.SendAsync(HttpMethod.Put, "/in-balanced/draft", Encoding.ASCII.GetBytes(content));
        if (_drafts.Count % 3 == 0)
            await site.Root.SendAsync(HttpMethod.Delete, "/in-balanced/draft", expected: HttpStatusCode.NoContent);
    }
}
