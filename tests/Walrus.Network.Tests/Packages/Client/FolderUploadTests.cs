using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class FolderUploadTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    [Fact]
    public async Task A_bucket_gets_the_files_that_it_lacks_with_their_types()
    {
        const string Bucket = "filled-from-folder";
        using TemporaryFolder folder = new();
        using IAmazonS3 s3 = Network.S3.CreateClient();
        foreach (string path in new[] { "a b+é/100%.png", ".well-known/x.json", "deleted", "edited.txt", ".env", ".git/config" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder.Of(path))!);
            await File.WriteAllBytesAsync(folder.Of(path), new byte[path.EndsWith("png", StringComparison.Ordinal) ? 200_000 : 0]);
        }

        await Network.S3.AddFilesAsync(Bucket, folder.Path);
        await Network.S3.CreateBucketAsync(Bucket, versioning: true);
        await s3.PutObjectAsync(new() { BucketName = Bucket, Key = "edited.txt", ContentBody = "mine" });
        await s3.DeleteObjectAsync(Bucket, "deleted");
        await Network.S3.AddFilesAsync(Bucket, folder.Path);

        ListObjectsV2Response listing = await s3.ListObjectsV2Async(new() { BucketName = Bucket });
        Assert.Equal(
            [".well-known/x.json 0", "a b+é/100%.png 200000", "edited.txt 4"],
            listing.S3Objects.Select(static found => $"{found.Key} {found.Size}"));
        Assert.Equal("image/png", (await s3.GetObjectMetadataAsync(Bucket, "a b+é/100%.png")).Headers.ContentType);
        await Assert.ThrowsAsync<DirectoryNotFoundException>(() => Network.S3.AddFilesAsync(Bucket, folder.Of("missing")));
    }
}
