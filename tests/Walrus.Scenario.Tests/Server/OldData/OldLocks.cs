using System.Globalization;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Recorded object locks: retention in both modes, a bucket's default, and a legal hold.</summary>
internal static class OldLocks
{
    public const string ReceiptFile = "receipt.json";

    private const string Governance = "GOVERNANCE", Compliance = "COMPLIANCE";
    private const string Governed = "governed", Small = "compliant", Large = "compliant-large", Extended = "extended";
    private const string Held = "held", ByDefault = "by-default";

    // Locks use the machine's clock.
    private const string Until = "2120-01-01T00:00:00.000Z", Earlier = "2110-01-01T00:00:00.000Z";
    private const int DefaultYears = 90;

    private static readonly string[] Compliant = [Small, Large, Extended];
    private static readonly Dictionary<string, string> Bypass = new() { ["x-amz-bypass-governance-retention"] = "true" };

    private static readonly string Default = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
        + $"<DefaultRetention><Mode>{Governance}</Mode><Years>{DefaultYears}</Years></DefaultRetention></Rule></ObjectLockConfiguration>";

    public static async Task FillAsync(S3Probe s3)
    {
        await s3.CallAsync("PUT /vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await PutAsync(s3, Governed, Locked(Governance));
        await PutAsync(s3, Small, Locked(Compliance));
        await PutAsync(s3, Large, Locked(Compliance));
        await PutAsync(s3, Extended);
        await PutAsync(s3, Held);
        await s3.CallAsync("PUT /vault?object-lock", Default);
        await PutAsync(s3, ByDefault);

        static Dictionary<string, string> Locked(string mode) =>
            new() { ["x-amz-object-lock-mode"] = mode, ["x-amz-object-lock-retain-until-date"] = Until };
    }

    /// <summary>Locks versions that are already in a quilt. Extending a lock creates a second record for it.</summary>
    public static async Task ChangeAsync(OldNetwork network, S3Probe s3)
    {
        await s3.CallAsync($"PUT /vault/{Extended}?retention", Retention(Compliance, Earlier));
        await s3.CallAsync($"PUT /vault/{Extended}?retention", Retention(Compliance, Until));
        await s3.CallAsync($"PUT /vault/{Held}?legal-hold", Hold("ON"));
        await File.WriteAllTextAsync(Path.Combine(network.Root, ReceiptFile), await s3.CallAsync($"GET /vault/{Small}?walrus-receipt"));
    }

    public static async Task AssertAsync(S3Probe s3)
    {
        await AssertCompliantAsync(s3);
        await AssertRetentionAsync(s3, Governed, Governance);
        await AssertKeptAsync(s3, Governed, "governance mode");

        Assert.Equal("ON", (await s3.CallAsync($"GET /vault/{Held}?legal-hold")).ValueOf("Status"));
        await AssertKeptAsync(s3, Held, "legal hold", Bypass);

        Assert.Equal(Default.Fields(), (await s3.CallAsync("GET /vault?object-lock")).Fields());
        string stored = (await s3.CallAsync($"GET /vault?versions&prefix={ByDefault}")).ValueOf("LastModified");
        string until = (await s3.CallAsync($"GET /vault/{ByDefault}?retention")).ValueOf("RetainUntilDate");
        Assert.Equal(Date(stored).AddYears(DefaultYears), Date(until), TimeSpan.FromSeconds(2));
        await AssertKeptAsync(s3, ByDefault, "governance mode");

        static DateTimeOffset Date(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
    }

    /// <summary>Asserts that not even the root key can delete the compliance-mode versions or shorten their locks.</summary>
    public static async Task AssertCompliantAsync(S3Probe s3)
    {
        foreach (string key in Compliant)
        {
            await AssertRetentionAsync(s3, key, Compliance);
            await s3.AssertDeniedAsync($"PUT /vault/{key}?retention", Retention(Compliance, Earlier), Bypass);
            await AssertKeptAsync(s3, key, "compliance mode", Bypass);
        }
    }

    /// <summary>Asserts that governance locks and legal holds can still be lifted.</summary>
    public static async Task AssertGoesOnAsync(S3Probe s3)
    {
        await s3.DeleteAsync(await FindVersionAsync(s3, Governed), Bypass);
        await s3.CallAsync($"PUT /vault/{Held}?legal-hold", Hold("OFF"));
        await s3.DeleteAsync(await FindVersionAsync(s3, Held));
        string left = await s3.CallAsync("GET /vault?versions");
        Assert.Equal(Compliant.Prepend(ByDefault), left.ValuesOf("Key"));
    }

    private static async Task AssertRetentionAsync(S3Probe s3, string key, string mode) =>
        Assert.Equal([mode, Until], (await s3.CallAsync($"GET /vault/{key}?retention")).ValuesOf("Mode", "RetainUntilDate"));

    private static async Task AssertKeptAsync(S3Probe s3, string key, string reason, Dictionary<string, string>? headers = null)
    {
        string version = await FindVersionAsync(s3, key);
        Assert.Contains(reason, await s3.AssertDeniedAsync($"DELETE {version}", headers: headers), StringComparison.Ordinal);
        Assert.Equal(ContentOf(key), await s3.CallAsync($"GET {version}"));
    }

    /// <summary>Returns the path and query of a key's only version. A key is listed before longer keys that have it as a prefix.</summary>
    private static async Task<string> FindVersionAsync(S3Probe s3, string key) =>
        $"/vault/{key}?versionId={(await s3.CallAsync($"GET /vault?versions&prefix={key}")).ValuesOf("VersionId")[0]}";

    private static Task<string> PutAsync(S3Probe s3, string key, Dictionary<string, string>? headers = null) =>
        s3.CallAsync($"PUT /vault/{key}", ContentOf(key), headers);

    // The large object is too large to be stored inline in the database.
    private static string ContentOf(string key) => $"the version of {key}".PadRight(key == Large ? 66_000 : 0, '.');

    private static string Retention(string mode, string until) =>
        $"<Retention><Mode>{mode}</Mode><RetainUntilDate>{until}</RetainUntilDate></Retention>";

    private static string Hold(string status) => $"<LegalHold><Status>{status}</Status></LegalHold>";
}
