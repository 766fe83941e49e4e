using System.Xml.Linq;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Protocol;

public sealed class VersionTests(Networks networks)
{
    private const string Bypass = "x-amz-bypass-governance-retention: true";

    private static readonly string[] Keys = ["a", "b/1", "b/2", "c"];

    private sealed record Version(string Id, byte[]? Bytes);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Versions_match_a_model_after_random_changes(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        var model = Keys.ToDictionary(static key => key, static _ => new List<Version>());
        Random dice = new(7);
        for (int step = 0; step < 120; step++)
        {
            string state = (step / 20) switch { 0 => "Off", 2 or 5 => "Suspended", _ => "Enabled" };
            if (step % 20 == 0 && step > 0)
                await bucket.SetAsync("?versioning", "VersioningConfiguration", $"<Status>{state}</Status>");
            string key = Keys[dice.Next(Keys.Length)];
            await ChangeAsync(bucket, key, model[key], state, dice);
            if (step % 10 == 9)
                await AssertEqualAsync(bucket, model);
        }

        Assert.Equal(["b/"], (await bucket.GetAsync("?versions&delimiter=/")).All("CommonPrefixes"));
        (await bucket.SendAsync("DELETE ")).Is("409 BucketNotEmpty");
        foreach ((string key, Version version) in model.SelectMany(static entry => entry.Value.Select(version => (entry.Key, version))))
            await bucket.DeleteAsync($"{key}?versionId={version.Id}");
        await bucket.DeleteAsync("");
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Locked_version_cannot_be_deleted_or_unlocked_early(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database) with { Name = networks.NewName() };
        await bucket.PutAsync("", [], "x-amz-bucket-object-lock-enabled: true");
        await bucket.SetAsync(
            "?object-lock", "ObjectLockConfiguration",
            "<ObjectLockEnabled>Enabled</ObjectLockEnabled>"
            + "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>");
        TestBucket application = await bucket.WithNewKeyAsync($"bucket={bucket.Name}");
        string governed = await PutAsync(""), held = await PutAsync("x-amz-object-lock-legal-hold: ON");
        string compliant = await PutAsync("x-amz-object-lock-mode: COMPLIANCE|x-amz-object-lock-retain-until-date: 2120-01-01T00:00:00Z");
        await bucket.DeleteAsync("key");

        (await bucket.SendAsync($"DELETE key?{governed}")).Is("403 AccessDenied");
        (await application.SendAsync($"DELETE key?{governed}", headers: Bypass)).Is("403 AccessDenied");
        (await bucket.SendAsync($"DELETE key?{governed}", headers: Bypass)).Is("204");
        (await bucket.SendAsync($"DELETE key?{held}", headers: Bypass)).Is("403 AccessDenied");
        (await bucket.SendAsync($"DELETE key?{compliant}", headers: Bypass)).Is("403 AccessDenied");
        (await RetainAsync("COMPLIANCE", 2119)).Is("403 AccessDenied");
        (await RetainAsync("GOVERNANCE", 2121)).Is("403 AccessDenied");
        (await RetainAsync("COMPLIANCE", 2121)).Is("200");
        (await bucket.SendAsync(
            "PUT ?versioning", "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>".ToUtf8()))
            .Is("409 InvalidBucketState");
        Assert.Equal(
            "2121-01-01T00:00:00.000Z", (await bucket.GetAsync($"key?{compliant}")).Headers["x-amz-object-lock-retain-until-date"]);

        async Task<string> PutAsync(string headers) =>
            $"versionId={(await application.PutAsync("key", [1], headers)).Headers["x-amz-version-id"]}";

        Task<Reply> RetainAsync(string mode, int year) => bucket.SendAsync(
            $"PUT key?retention&{compliant}",
            $"<Retention><Mode>{mode}</Mode><RetainUntilDate>{year}-01-01T00:00:00Z</RetainUntilDate></Retention>".ToUtf8(), Bypass);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_quota_counts_old_versions_and_open_uploads(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        await bucket.PutAsync("key", new byte[40]);
        (await bucket.SendAsync($"PUT /_walrus/quotas/{bucket.Name}?bytes=100")).Is("204");
        await bucket.PutAsync("key", new byte[70]);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");

        (await bucket.SendAsync("PUT key", new byte[31])).Is("403 QuotaExceeded");
        string upload = await bucket.StartUploadAsync("open");
        await bucket.PutAsync($"open?partNumber=1&uploadId={upload}", new byte[30]);
        (await bucket.SendAsync("PUT key", new byte[1])).Is("403 QuotaExceeded");

        await bucket.DeleteAsync($"open?uploadId={upload}");
        await bucket.DeleteAsync("key?versionId=null");
        await bucket.PutAsync("key", new byte[100]);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Writes_from_a_release_that_knows_no_settings_are_rejected()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Postgres);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");

        await using SqlSession db = await bucket.Service<ISqlEngine>().BeginAsync(SessionKind.Write);
        await Assert.ThrowsAsync<Npgsql.PostgresException>(() => db.RunScriptAsync("DELETE FROM object"));
    }

    /// <summary>Makes one random change to a key, and applies it to the expected list of versions, which is sorted newest first.</summary>
    private static async Task ChangeAsync(TestBucket bucket, string key, List<Version> versions, string state, Random dice)
    {
        int kind = dice.Next(5);
        if (kind == 0 && versions.Count > 0)
        {
            int index = dice.Next(versions.Count);
            await bucket.DeleteAsync($"{key}?versionId={versions[index].Id}");
            versions.RemoveAt(index);
            return;
        }

        byte[]? bytes = kind == 1 ? null : TestBucket.Bytes(20, dice.Next());
        Reply reply = bytes is null ? (await bucket.SendAsync($"DELETE {key}")).Is("204") : await bucket.PutAsync(key, bytes);
        if (state != "Enabled")
            versions.RemoveAll(static version => version.Id == "null");
        if (bytes is not null || state != "Off")
            versions.Insert(0, new Version(state == "Enabled" ? reply.Headers["x-amz-version-id"] : "null", bytes));
    }

    private static async Task AssertEqualAsync(TestBucket bucket, Dictionary<string, List<Version>> model)
    {
        List<string> listed = [];
        for (string? query = ""; query is not null;)
        {
            Reply page = await bucket.GetAsync($"?versions&max-keys=3{query}");
            listed.AddRange(XElement.Parse(page.Text).Elements().Where(static entry => entry.Name.LocalName is "Version" or "DeleteMarker")
                .Select(static entry => entry.Elements().Take(3).Select(static field => field.Value).Prepend(entry.Name.LocalName))
                .Select(static fields => string.Join(' ', fields)));
            query = page.All("NextKeyMarker") is [string key]
                ? $"&key-marker={key}&version-id-marker={page.All("NextVersionIdMarker")[0]}"
                : null;
        }

        IEnumerable<string> expected =
            from key in Keys
            from entry in model[key].Index()
            let kind = entry.Item.Bytes is null ? "DeleteMarker" : "Version"
            select $"{kind} {key} {entry.Item.Id} {(entry.Index == 0 ? "true" : "false")}";
        Assert.Equal(expected, listed);
        Assert.Equal(Keys.Where(key => model[key] is [{ Bytes: not null }, ..]), await bucket.ListAsync());
        foreach ((string key, List<Version> versions) in model)
        {
            Reply latest = await bucket.SendAsync($"GET {key}");
            Assert.Equal(versions.FirstOrDefault()?.Bytes, latest.Status == 404 ? null : latest.Body);
            if (versions.LastOrDefault(static version => version.Bytes is not null) is { } oldest)
                await bucket.AssertHoldsAsync($"{key}?versionId={oldest.Id}", oldest.Bytes!);
        }
    }
}
