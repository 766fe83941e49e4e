using System.Net;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Recorded object versions. They include a version from before versioning was enabled, noncurrent versions, a version behind a delete
/// marker, and one that was stored while versioning was suspended.
/// </summary>
internal static class OldVersions
{
    /// <summary>The recorded server's listing, which contains the ids and dates that it chose.</summary>
    private const string ListingFile = "versions.xml";

    private static readonly string[] Listed = ["Key", "VersionId", "IsLatest", "LastModified", "ETag", "Size"];

    // The expected versions, in listing order. A delete marker has no content.
    private static readonly (string Key, string? Content)[] History =
    [
        ("deleted", null), ("deleted", "behind a marker"),
        ("note", "third"), ("note", "second"), ("note", "before versioning"),
        ("revived", "after a marker"), ("revived", null), ("revived", "before a marker"),
    ];

    public static async Task FillAsync(S3Probe s3)
    {
        await s3.CallAsync("PUT /history");
        await s3.CallAsync("PUT /history/note", "before versioning");
        await SetVersioningAsync(s3, "history", "Enabled");
        await s3.CallAsync("PUT /history/note", "second");
        await s3.CallAsync("PUT /history/deleted", "behind a marker");
        await s3.CallAsync("PUT /history/revived", "before a marker");
        await s3.DeleteAsync("/history/revived");

        await s3.CallAsync("PUT /paused");
        await SetVersioningAsync(s3, "paused", "Enabled");
        await s3.CallAsync("PUT /paused/note", "while enabled");
        await SetVersioningAsync(s3, "paused", "Suspended");
        await s3.CallAsync("PUT /paused/note", "while suspended");
    }

    public static async Task ChangeAsync(OldNetwork network, S3Probe s3)
    {
        await s3.CallAsync("PUT /history/note", "third");
        await s3.CallAsync("PUT /history/revived", "after a marker");
        await s3.DeleteAsync("/history/deleted");
        await File.WriteAllTextAsync(Path.Combine(network.Root, ListingFile), await s3.CallAsync("GET /history?versions"));
    }

    public static async Task AssertAsync(OldNetwork network, S3Probe s3)
    {
        string listing = await s3.CallAsync("GET /history?versions");
        Assert.Equal((await File.ReadAllTextAsync(Path.Combine(network.Root, ListingFile))).ValuesOf(Listed), listing.ValuesOf(Listed));
        Assert.Equal(History.Select(static version => version.Key), listing.ValuesOf("Key"));
        foreach (((string key, string? content), string id) in History.Zip(listing.ValuesOf("VersionId")))
        {
            string line = $"GET /history/{key}?versionId={id}";
            if (content is null)
                await s3.CallAsync(line, expected: HttpStatusCode.MethodNotAllowed);
            else
                Assert.Equal(content, await s3.CallAsync(line));
        }

        Assert.Equal("third", await s3.CallAsync("GET /history/note"));
        Assert.Equal("before versioning", await s3.CallAsync("GET /history/note?versionId=null"));
        await s3.CallAsync("GET /history/deleted", expected: HttpStatusCode.NotFound);
        Assert.Equal("Enabled", (await s3.CallAsync("GET /history?versioning")).ValueOf("Status"));

        Assert.Equal("Suspended", (await s3.CallAsync("GET /paused?versioning")).ValueOf("Status"));
        Assert.Equal("while suspended", await s3.CallAsync("GET /paused/note?versionId=null"));
        string older = (await s3.CallAsync("GET /paused?versions")).ValuesOf("VersionId")[1];
        Assert.Equal("while enabled", await s3.CallAsync($"GET /paused/note?versionId={older}"));
    }

    /// <summary>Asserts that a new version supersedes the old ones, and that removing an old delete marker restores the object.</summary>
    public static async Task AssertGoesOnAsync(S3Probe s3)
    {
        await s3.CallAsync("PUT /history/note", "fourth");
        Assert.Equal(["true", "false", "false", "false"], (await s3.CallAsync("GET /history?versions&prefix=note")).ValuesOf("IsLatest"));
        Assert.Equal("fourth", await s3.CallAsync("GET /history/note"));

        string marker = (await s3.CallAsync("GET /history?versions&prefix=deleted")).ValuesOf("VersionId")[0];
        await s3.DeleteAsync($"/history/deleted?versionId={marker}");
        Assert.Equal("behind a marker", await s3.CallAsync("GET /history/deleted"));
    }

    private static Task<string> SetVersioningAsync(S3Probe s3, string bucket, string status) =>
        s3.CallAsync($"PUT /{bucket}?versioning", $"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>");
}
