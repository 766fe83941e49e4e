using System.Net;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>A recorded bucket and objects that use each of the remaining settings.</summary>
internal static class OldSettings
{
    private const string Origin = "https://app.example";
    private const int Quota = 2000;

    // Lifecycle rules use the machine's clock, so these rules are written to match no object.
    private static readonly Dictionary<string, string> Documents = new()
    {
        ["lifecycle"] = """
            <LifecycleConfiguration>
              <Rule>
                <ID>logs</ID>
                <Filter><And>
                  <Prefix>logs/</Prefix><Tag><Key>kind</Key><Value>debug</Value></Tag>
                  <ObjectSizeGreaterThan>10</ObjectSizeGreaterThan><ObjectSizeLessThan>9000</ObjectSizeLessThan>
                </And></Filter>
                <Status>Enabled</Status><Expiration><Days>30</Days></Expiration>
                <NoncurrentVersionExpiration>
                  <NoncurrentDays>7</NoncurrentDays><NewerNoncurrentVersions>2</NewerNoncurrentVersions>
                </NoncurrentVersionExpiration>
              </Rule>
              <Rule>
                <ID>leftovers</ID><Prefix>tmp/</Prefix><Status>Enabled</Status>
                <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                <AbortIncompleteMultipartUpload><DaysAfterInitiation>3</DaysAfterInitiation></AbortIncompleteMultipartUpload>
              </Rule>
              <Rule>
                <ID>off</ID><Filter><Prefix>page</Prefix></Filter><Status>Disabled</Status>
                <Expiration><Date>2020-01-01T00:00:00.000Z</Date></Expiration>
              </Rule>
            </LifecycleConfiguration>
            """,
        ["cors"] = $"""
            <CORSConfiguration><CORSRule>
              <ID>app</ID><AllowedHeader>x-amz-*</AllowedHeader><AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>
              <AllowedOrigin>{Origin}</AllowedOrigin><ExposeHeader>ETag</ExposeHeader><MaxAgeSeconds>600</MaxAgeSeconds>
            </CORSRule></CORSConfiguration>
            """,
        ["tagging"] = "<Tagging><TagSet><Tag><Key>team</Key><Value>海象</Value></Tag></TagSet></Tagging>",
        ["ownershipControls"] =
            "<OwnershipControls><Rule><ObjectOwnership>BucketOwnerPreferred</ObjectOwnership></Rule></OwnershipControls>",
        ["publicAccessBlock"] = """
            <PublicAccessBlockConfiguration>
              <BlockPublicAcls>true</BlockPublicAcls><IgnorePublicAcls>false</IgnorePublicAcls>
              <BlockPublicPolicy>true</BlockPublicPolicy><RestrictPublicBuckets>false</RestrictPublicBuckets>
            </PublicAccessBlockConfiguration>
            """,
        ["encryption"] = """
            <ServerSideEncryptionConfiguration><Rule>
              <ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault>
            </Rule></ServerSideEncryptionConfiguration>
            """,
    };

    private static readonly Dictionary<string, string> PageHeaders = new()
    {
        ["Content-Type"] = "text/markdown",
        ["Cache-Control"] = "max-age=60",
        ["x-amz-meta-author"] = "alice",
        ["x-amz-storage-class"] = "STANDARD_IA",
        ["x-amz-checksum-crc32"] = "FAq2IA==",
    };

    // A customer key of 32 zeros, and its MD5 hash.
    private static readonly Dictionary<string, string> CustomerKey = new()
    {
        ["x-amz-server-side-encryption-customer-algorithm"] = "AES256",
        ["x-amz-server-side-encryption-customer-key"] = Convert.ToBase64String(new byte[32]),
        ["x-amz-server-side-encryption-customer-key-MD5"] = "cLyPS3KoaSFGi/joRB3OUQ==",
    };

    /// <summary>
    /// Creates a bucket with all settings. The bucket is public, because the encryption setting has a visible effect only there.
    /// </summary>
    public static async Task FillAsync(S3Probe s3)
    {
        await s3.CallAsync("PUT /configured", headers: new() { ["x-amz-acl"] = "public-read" });
        foreach ((string name, string document) in Documents)
        {
            HttpStatusCode status = name == "tagging" ? HttpStatusCode.NoContent : HttpStatusCode.OK;
            await s3.CallAsync($"PUT /configured?{name}", document, expected: status);
        }

        await s3.CallAsync("PUT /configured/page", "page", new(PageHeaders) { ["x-amz-tagging"] = "kind=text" });
        await s3.CallAsync("PUT /configured/customer", "under a customer's key", CustomerKey);
    }

    public static Task ChangeAsync(S3Probe s3) =>
        s3.CallAsync($"PUT /_walrus/quotas/configured?bytes={Quota}", expected: HttpStatusCode.NoContent);

    public static async Task AssertAsync(S3Probe s3)
    {
        foreach ((string name, string document) in Documents)
        {
            // Since release 1.1, the response includes this default value, as Amazon's does.
            string answer = await s3.CallAsync($"GET /configured?{name}");
            answer = answer.Replace("<BucketKeyEnabled>false</BucketKeyEnabled>", "", StringComparison.Ordinal);
            Assert.Equal(document.Fields(), answer.Fields());
        }

        await s3.AssertDeniedAsync("PUT /configured/page?acl", headers: new() { ["x-amz-acl"] = "public-read" });
        string full = await s3.CallAsync("PUT /configured/large", new string('.', Quota), expected: HttpStatusCode.Forbidden);
        Assert.Equal("QuotaExceeded", full.ValueOf("Code"));

        await AssertPageAsync(s3);
        Assert.Equal(["kind", "text"], (await s3.CallAsync("GET /configured/page?tagging")).ValuesOf("Key", "Value"));
        Assert.Equal("under a customer's key", await s3.CallAsync("GET /configured/customer", headers: CustomerKey));
        await s3.CallAsync("GET /configured/customer", expected: HttpStatusCode.BadRequest);
    }

    /// <summary>Reads the page as a browser would, from the origin that the CORS rule allows.</summary>
    private static async Task AssertPageAsync(S3Probe s3)
    {
        using HttpClient browser = new() { DefaultRequestHeaders = { { "Origin", Origin }, { "x-amz-checksum-mode", "ENABLED" } } };
        using HttpResponseMessage page = await browser.GetAsync(new Uri($"{s3.Variables["AWS_ENDPOINT_URL"]}/configured/page"));
        Assert.Equal("page", await page.Content.ReadAsStringAsync());
        Dictionary<string, string> headers = page.Headers.Concat(page.Content.Headers)
            .ToDictionary(static header => header.Key, static header => string.Join(',', header.Value), StringComparer.OrdinalIgnoreCase);
        Dictionary<string, string> expected =
            new(PageHeaders) { ["Access-Control-Allow-Origin"] = Origin, ["x-amz-server-side-encryption"] = "AES256" };
        Assert.All(expected, header => Assert.Equal(header.Value, headers.GetValueOrDefault(header.Key)));
    }
}
