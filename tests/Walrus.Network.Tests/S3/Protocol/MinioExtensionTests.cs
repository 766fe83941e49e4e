using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.S3.Protocol;

/// <summary>Tests that requests for MinIO-specific features are rejected instead of silently ignored.</summary>
public sealed class MinioExtensionTests(Networks networks)
{
    private const string AdminClient = "User-Agent: MinIO (linux; amd64) madmin-go/3.0.70 mc/RELEASE.2025-08-13T08-35-41Z";

    [Theory]
    [InlineData("PUT /minio/admin/v3/add-user?accessKey=app", "walrus s3 key create")]
    [InlineData("PUT /minio/admin/v4/add-canned-policy?name=app", "walrus s3 key create")]
    [InlineData("PUT /minio/admin/v3/set-bucket-quota?bucket=photos", "walrus s3 bucket set NAME --quota")]
    [InlineData("GET /minio/admin/v3/info", "walrus status")]
    public async Task An_admin_call_is_refused_with_the_command_that_replaces_it(string call, string command)
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        Reply reply = await bucket.SendAsync(call, headers: AdminClient);

        Assert.Contains(command, reply.Is("400 InvalidRequest").All("Message")[0], StringComparison.Ordinal);
        (await bucket.SendAsync(call)).Is("404 NoSuchBucket");
    }

    [Theory]
    [InlineData("<ExcludedPrefixes><Prefix>tmp/</Prefix></ExcludedPrefixes>")]
    [InlineData("<ExcludeFolders>true</ExcludeFolders>")]
    public async Task Versioning_with_exclusions_is_refused(string exclusion)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string document = $"<VersioningConfiguration><Status>Enabled</Status>{exclusion}</VersioningConfiguration>";

        (await bucket.SendAsync("PUT ?versioning", document.ToUtf8())).Is("501 NotImplemented");

        Assert.Empty((await bucket.GetAsync("?versioning")).All("Status"));
    }
}
