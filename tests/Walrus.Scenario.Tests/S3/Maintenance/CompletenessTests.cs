using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests that snapshots, backups and <c>walrus s3 verify</c> cover every setting of buckets and versions.</summary>
public sealed class CompletenessTests(Networks networks)
{
    private const string Tags = "<TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet>";

    private static readonly (string Setting, string Root, string Content)[] Settings =
    [
        ("cors", "CORSConfiguration", "<CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>PUT</AllowedMethod></CORSRule>"),
        ("lifecycle", "LifecycleConfiguration", "<Rule><Status>Enabled</Status><Filter/><Expiration><Days>9</Days></Expiration></Rule>"),
        ("ownershipControls", "OwnershipControls", "<Rule><ObjectOwnership>BucketOwnerPreferred</ObjectOwnership></Rule>"),
        ("publicAccessBlock", "PublicAccessBlockConfiguration", "<IgnorePublicAcls>true</IgnorePublicAcls>"),
        ("tagging", "Tagging", Tags),
    ];

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task All_settings_and_versions_are_restored_from_snapshots_and_backups(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        string[] targets = await FillAsync(bucket);
        string[] expected = await ReadAsync();

        // All changes after the first snapshot are saved in an incremental snapshot.
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        S3Setup options = bucket.Service<S3Setup>();
        CatalogBackup backup = options.PostgresConnection is { } server ? CatalogBackup.ForPostgres(server) : CatalogBackup.ForSqlite(
            options.Folder);
        using MemoryStream rows = new();
        ExportTarget archive = new(write => write(rows), static write => write(Stream.Null), Stream.Null);
        CatalogExport export = (await backup.ExportAsync(archive, static _ => { }))!;
        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        Assert.Equal(expected, await ReadAsync());

        // A backup must not take a locked file out of its permanent quilt.
        Assert.Equal(0, export.PackedFiles);
        await SnapshotTests.LoseDatabaseAsync(bucket);
        SavedCatalog names = new(export.Summary.Owner, DateTimeOffset.UtcNow, () => new MemoryStream(rows.ToArray()), Files: []);
        await backup.ImportAsync(names, otherHolds: Stream.Null, static _ => { });
        Assert.Equal(expected, await ReadAsync());
        Assert.Empty(await bucket.VerifyAsync());

        // The only version of "key" on the network is a noncurrent version under a delete marker.
        await network.Nodes[0].StopAsync();
        await network.Nodes[1].StopAsync();
        Assert.Equal(["key at risk", "locked at risk"], await bucket.VerifyAsync());

        async Task<string[]> ReadAsync() =>
        [
            .. await Task.WhenAll(targets.Select(async target => (await bucket.GetAsync(target)).Text)),
            .. (await bucket.GetReceiptAsync("locked")).Records,
            (await bucket.SendAsync("PUT beyond the quota", new byte[100_000])).Is("403 QuotaExceeded").All("Message")[0],
        ];
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Snapshots_include_every_table_with_user_data(Database database)
    {
        string query = database == Database.Sqlite
            ? "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'"
            : "SELECT CAST(tablename AS text) FROM pg_tables WHERE schemaname = 'walrus_s3'";
        TestBucket bucket = await networks.CreateBucketAsync(database);
        List<string> tables = await bucket.Service<CatalogDatabase>()
            .QueryAsync(db => db.QueryAsync(query, static row => row.GetString(0)));

        // Only a cluster's database counts its commits.
        Assert.Equal(database == Database.Postgres, tables.Remove("commit_count"));
        Assert.Equal(
            [
                "blob_usage", "change", "event_feed", "held_usage", "listened_bucket", "migration", "object_usage", "progress",
                "replaced_blob", "space_usage", "state", "usage_stamp", "version_usage", "waiting_usage", "webhook_backlog",
                "webhook_error", "webhook_event",
            ],
            tables.Except(CatalogSchema.SavedTables.Select(static saved => saved.Table)).Order());
    }

    /// <summary>Fills the bucket, and returns the request targets that read everything back.</summary>
    private static async Task<string[]> FillAsync(TestBucket bucket)
    {
        for (int file = 0; file < 100; file++)
            await bucket.PutAsync($"plain {file}", []);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");

        await bucket.EnableLockAsync();
        await bucket.PutAsync("?acl", [], "x-amz-acl: authenticated-read");
        await bucket.SetPolicyAsync("""{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "ARN/hidden"}""");
        foreach ((string setting, string root, string content) in Settings)
            Assert.InRange((await bucket.SendAsync($"PUT ?{setting}", $"<{root}>{content}</{root}>".ToUtf8())).Status, 200, 204);
        (await bucket.SendAsync($"PUT /_walrus/quotas/{bucket.Name}?bytes=100000")).Is("204");

        Reply stored = await bucket.PutAsync("key", new byte[70_000], $"{Locks.Header(5, "GOVERNANCE")}|x-amz-object-lock-legal-hold: ON");
        string old = $"key?versionId={stored.Headers["x-amz-version-id"]}";
        await bucket.PutAsync("key", [1]);
        await bucket.DeleteAsync("key");
        await bucket.SetAsync($"{old}&tagging", "Tagging", Tags);
        await bucket.PutAsync($"{old}&acl", [], "x-amz-acl: authenticated-read");
        await bucket.PutAsync("locked", [2], Locks.Header(5));
        return
        [
            .. Settings.Select(static setting => $"?{setting.Setting}"), "?acl", "?policy", "?versioning", "?object-lock", "?versions",
            old, $"{old}&tagging", $"{old}&acl", $"{old}&retention", $"{old}&legal-hold", "locked", "locked?retention",
        ];
    }
}
