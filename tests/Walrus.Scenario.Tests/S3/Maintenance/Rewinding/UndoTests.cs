using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance.Rewinding;

/// <summary>Tests what a bucket with undo keeps, and from whom.</summary>
public sealed class UndoTests(Networks networks)
{
    private const string Suspended = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>";

    private const string ExpireEverything = """
        <Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration>
            <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>
        """;

    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Root_gets_everything_back_after_an_application_has_tried_to_destroy_it(Database database)
    {
        await using WalrusNetwork network = await StartAsync(database);
        TestBucket root = await TestBucket.CreateAsync(network), application = await root.WithKeyAsync(new());
        string[] keys = ["unversioned", "put", "copy", "form", "multipart", "delete", "bulk", "lifecycle"];
        await root.PutAsync(keys[0], ContentOf(keys[0]));
        await network.S3.SetUndoAsync(root.Name, Week);
        foreach (string key in keys[1..])
            await application.PutAsync(key, ContentOf(key));
        DateTimeOffset good = await MarkAsync(network);

        await OverwriteAndDeleteAsync(application);
        await TryToDeleteVersionsAsync(application);
        await TryToEndUndoAsync(application);
        await application.SetAsync("?lifecycle", "LifecycleConfiguration", ExpireEverything);
        await PassDaysAsync(root, 6);
        Assert.Empty(await root.ListAsync());
        await TryToDeleteVersionsAsync(application);
        (await application.SendAsync("DELETE ")).Is("403 AccessDenied");

        await root.CreateClient().RewindAsync(root.Name, good);

        Assert.Equal(keys.Order(), await root.ListAsync());
        foreach (string key in keys)
            await root.AssertHoldsAsync(key, ContentOf(key));

        static byte[] ContentOf(string key) => TestBucket.Bytes(key.Length * 20_000, seed: key[0]);
    }

    [Fact]
    public async Task Old_versions_and_markers_go_after_the_period_unless_they_are_locked()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("earlier", [1]);
        await bucket.PutAsync("earlier", [2]);
        await PassDaysAsync(bucket, 3);
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(2));
        await bucket.PutAsync("deleted", [1]);
        await bucket.DeleteAsync("deleted");
        await bucket.PutAsync("held", [1], "x-amz-object-lock-legal-hold: ON");
        await bucket.PutAsync("held", [2]);

        await PassDaysAsync(bucket, 1);
        Assert.Equal(["deleted", "deleted", "earlier", "earlier", "held", "held"], await ListVersionsAsync(bucket));

        await PassDaysAsync(bucket, 3);
        Assert.Equal(["earlier", "held", "held"], await ListVersionsAsync(bucket));
    }

    [Fact]
    public async Task An_old_version_stays_until_both_undo_and_its_lifecycle_rule_have_let_it_go()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(3));
        string rules = Keep("long", days: 5) + Keep("short", days: 1) + Keep("newest", days: 1, versions: 1);
        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", rules);
        foreach (string key in (string[])["long", "long", "newest", "newest", "newest", "other", "other", "short", "short"])
            await bucket.PutAsync(key, [1]);

        await PassDaysAsync(bucket, 2);
        Assert.Equal(9, (await ListVersionsAsync(bucket)).Length);

        await PassDaysAsync(bucket, 2);
        Assert.Equal(["long", "long", "newest", "newest", "other", "short"], await ListVersionsAsync(bucket));

        await PassDaysAsync(bucket, 3);
        Assert.Equal(["long", "newest", "newest", "other", "short"], await ListVersionsAsync(bucket));

        static string Keep(string prefix, int days, int? versions = null) => $"""
            <Rule><ID>{prefix}</ID><Status>Enabled</Status><Filter><Prefix>{prefix}</Prefix></Filter><NoncurrentVersionExpiration>
                <NoncurrentDays>{days}</NoncurrentDays>
                {(versions is null ? "" : $"<NewerNoncurrentVersions>{versions}</NewerNoncurrentVersions>")}
            </NoncurrentVersionExpiration></Rule>
            """;
    }

    [Fact]
    public async Task A_rewind_is_refused_before_undo_was_set_and_beyond_its_reach()
    {
        await using WalrusNetwork network = await StartAsync(isStrict: false);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        S3Client s3 = bucket.CreateClient();
        await AssertRefusedAsync(TimeSpan.Zero, "keeps no old versions");
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(1));
        await AssertRefusedAsync(TimeSpan.FromHours(12), "when undo was set");
        await PassDaysAsync(bucket, 3);
        await AssertRefusedAsync(TimeSpan.FromDays(2), "keeps old versions for 1 d");

        await network.S3.SetUndoAsync(bucket.Name, Week);
        await AssertRefusedAsync(TimeSpan.FromDays(2), "set or lengthened");
        await s3.BeginRewindAsync(bucket.Name, new(Ago: TimeSpan.FromHours(23)), default);

        await bucket.PutAsync("?versioning", Suspended.ToUtf8());
        Assert.Null((await bucket.DescribeAsync()).Undo);
        await AssertRefusedAsync(TimeSpan.Zero, "suspended");

        async Task AssertRefusedAsync(TimeSpan age, string words) => Assert.Contains(
            words, (await Assert.ThrowsAsync<S3ClientException>(() => s3.BeginRewindAsync(bucket.Name, new(Ago: age), default))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interrupted_rewind_keeps_its_versions_and_can_be_repeated_beyond_the_period()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        S3Client s3 = bucket.CreateClient();
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromHours(2));
        string[] keys = [.. Enumerable.Range(100, 250).Select(static key => $"{key}")];
        await Task.WhenAll(keys.Select(key => bucket.PutAsync(key, [])));
        DateTimeOffset good = await MarkAsync(network);
        await Task.WhenAll(keys.Select(bucket.DeleteAsync));

        S3RewindBody first = await s3.ApplyRewindAsync(bucket.Name, await s3.PlanAsync(bucket.Name, good), default);
        Assert.False(first.IsComplete);
        await network.Clock.AdvanceAsync(TimeSpan.FromHours(13));
        S3RewindBody second = await s3.RewindAsync(bucket.Name, good);

        Assert.Equal(keys.Length, first.BroughtBack + second.BroughtBack);
        Assert.Equal(keys, await bucket.ListAsync());
        await PassDaysAsync(bucket, 1);
        Assert.Equal(keys, await ListVersionsAsync(bucket));
    }

    [Fact]
    public async Task The_default_applies_to_new_private_buckets()
    {
        DeclaredBucket[] declared = DeclaredBucket.TryParseList("plain,site+public,own+undo=2h,without+undo=off")!;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Shards = 10, S3Settings = new() { Undo = Week, Buckets = declared } });
        TestBucket root = await TestBucket.CreateAsync(network, "private"), application = await root.WithKeyAsync(new());
        await TestBucket.CreateAsync(network, "public", isPublic: true);
        await root.CreateClient().CreateBucketAsync("scratch", isPublic: false, default, undo: TimeSpan.Zero);
        (await application.SendAsync("PUT /application")).Is("200");
        (await application.SendAsync("PUT /evasive", headers: "x-walrus-undo: off")).Is("403 AccessDenied");
        (await root.SendAsync("PUT /private", headers: "x-walrus-undo: 1h")).Is("409 BucketAlreadyOwnedByYou");

        Assert.Equal(
            ["application 604800", "own 7200", "plain 604800", "private 604800", "public ", "scratch ", "site ", "without "],
            (await root.GetStatusAsync()).Buckets.Select(static bucket => $"{bucket.Name} {bucket.Undo?.Seconds}"));
    }

    [Fact]
    public async Task A_declaration_lengthens_the_period_but_never_shortens_it()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await network.S3.SetUndoAsync(bucket.Name, Week);

        Assert.Equal(Week, await DeclareAsync("1h"));
        Assert.Equal(2 * Week, await DeclareAsync("14d"));

        async Task<TimeSpan> DeclareAsync(string period)
        {
            DeclaredBucket declared = DeclaredBucket.TryParseList($"{bucket.Name}+undo={period}")![0];
            await ActivatorUtilities.CreateInstance<DeclaredBuckets>(network.Services(0)).ApplyAsync(declared, default);
            return TimeSpan.FromSeconds((await bucket.DescribeAsync()).Undo!.Seconds);
        }
    }

    [Fact]
    public async Task A_full_bucket_or_server_says_how_root_frees_old_versions()
    {
        await using WalrusNetwork network = await StartAsync(nodeCapacity: 8 << 20);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await network.S3.SetUndoAsync(bucket.Name, Week);
        await bucket.CreateClient().SetQuotaAsync(bucket.Name, 1_000_000, default);
        await RequireAdviceAsync("its quota");
        await bucket.CreateClient().SetQuotaAsync(bucket.Name, 0, default);
        await RequireAdviceAsync("no free space");

        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromMinutes(1));
        await PassDaysAsync(bucket, 1);
        await bucket.PutAsync("key", TestBucket.Bytes(400_000));

        async Task RequireAdviceAsync(string cause)
        {
            Reply reply;
            do
                reply = await bucket.SendAsync("PUT key", TestBucket.Bytes(400_000));
            while (reply.Status == 200);
            Assert.Matches($"{cause}.*for 7 d.*walrus s3 bucket set bucket --undo", reply.Is("403 QuotaExceeded").Text);
        }
    }

    private static async Task OverwriteAndDeleteAsync(TestBucket application)
    {
        await application.PutAsync("unversioned", [0]);
        await application.PutAsync("put", [0]);
        await application.PutAsync("copy", [], $"x-amz-copy-source: {application.Name}/put");
        (await application.PostFormAsync(new() { ["key"] = "form" }, [0])).Is("204");
        string upload = await application.StartUploadAsync("multipart");
        Reply part = await application.PutAsync($"multipart?uploadId={upload}&partNumber=1", [0]);
        (await application.CompleteAsync("multipart", upload, [(1, part.Headers["ETag"])])).Is("200");
        await application.DeleteAsync("delete");
        Assert.Empty((await DeleteManyAsync(application, "<Key>bulk</Key>")).All("Error"));
    }

    private static async Task TryToDeleteVersionsAsync(TestBucket application)
    {
        Reply listed = await application.GetAsync("?versions");
        Assert.Contains("null", listed.All("VersionId"));
        foreach ((string key, string version) in listed.All("Key").Zip(listed.All("VersionId")))
        {
            (await application.SendAsync($"DELETE {key}?versionId={version}", headers: "x-amz-bypass-governance-retention: true"))
                .Is("403 AccessDenied");
            Reply bulk = await DeleteManyAsync(application, $"<Key>{key}</Key><VersionId>{version}</VersionId>");
            Assert.Equal(["AccessDenied"], bulk.All("Code"));
        }
    }

    private static async Task TryToEndUndoAsync(TestBucket application)
    {
        (await application.SendAsync("PUT ?versioning", Suspended.ToUtf8())).Is("403 AccessDenied");
        (await application.SendAsync($"PUT /_walrus/undo/{application.Name}?period=1s")).Is("403 AccessDenied");
        (await application.SendAsync($"POST /_walrus/rewinds/{application.Name}")).Is("403 AccessDenied");
        (await application.SendAsync("PUT ", headers: "x-walrus-undo: off")).Is("403 AccessDenied");
        (await application.SendAsync("PUT ")).Is("200");
    }

    private static async Task<Reply> DeleteManyAsync(TestBucket bucket, string entry) =>
        (await bucket.SendAsync("POST ?delete", $"<Delete><Object>{entry}</Object></Delete>".ToUtf8())).Is("200");

    private static async Task<string[]> ListVersionsAsync(TestBucket bucket) => (await bucket.GetAsync("?versions")).All("Key");

    /// <summary>Returns the network's time, and then moves its clock, which otherwise stands still.</summary>
    private static async Task<DateTimeOffset> MarkAsync(WalrusNetwork network)
    {
        DateTimeOffset moment = network.Services(0).GetRequiredService<NetworkClock>().GetUtcNow();
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(1));
        return moment;
    }

    private static async Task PassDaysAsync(TestBucket bucket, int days)
    {
        for (int half = 0; half < 2 * days; half++)
            await bucket.Network.Clock.AdvanceAsync(TimeSpan.FromHours(12));
    }

    private async Task<WalrusNetwork> StartAsync(Database database = Database.Sqlite, long nodeCapacity = 1L << 30, bool isStrict = true) =>
        await WalrusNetwork.StartAsync(new()
        {
            Nodes = 4,
            Shards = 10,
            LikeProduction = true,
            Epoch = TimeSpan.FromDays(30),
            NodeCapacity = nodeCapacity,
            S3Settings = new() { HasStrictUndo = isStrict },
            S3Connection = database == Database.Postgres ? await networks.Postgres.CreateDatabaseAsync(networks.NewName()) : null,
        });
}
