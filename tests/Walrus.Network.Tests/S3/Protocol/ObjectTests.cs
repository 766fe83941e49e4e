using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Protocol;

public sealed class ObjectTests(Networks networks)
{
    [Theory, Scenario]
    [InlineData(Database.Sqlite, false)]
    [InlineData(Database.Sqlite, true)]
    [InlineData(Database.Postgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    public async Task Objects_of_all_sizes_can_be_read_whole_and_by_range(Database database, bool isPublic)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database, isPublic);
        int blob = (int)bucket.Service<BlobSizes>().ExtentBytes(BucketEncoding.Full);

        await Task.WhenAll(
            new[] { 0, 1, 65_535, 65_536, 65_537, 131_072, 200_000, 300_000, blob, blob + 1, 2 * blob + 70_000 }.Select(async size =>
        {
            byte[] bytes = TestBucket.Bytes(size);
            Assert.Equal($"\"{Convert.ToHexStringLower(MD5.HashData(bytes))}\"", (await bucket.PutAsync($"{size}", bytes)).Headers["ETag"]);
            await bucket.AssertHoldsAsync($"{size}", bytes);
            int blobs = (size - 1) / blob + 1, piece = (size + blobs - 1) / blobs;
            int[] edges = [.. new[] { 0, 65_535, 65_536, piece - 1, piece, size - 1 }.Where(edge => edge >= 0 && edge < size).Distinct()];
            foreach ((int first, int last) in
                edges.SelectMany(first => edges.Where(last => last >= first), static (first, last) => (first, last)))
            {
                Reply part = (await bucket.SendAsync($"GET {size}", headers: $"Range: bytes={first}-{last}")).Is("206");
                Assert.True(bytes.AsSpan(first..(last + 1)).SequenceEqual(part.Body), $"{first}-{last} of {size}");
            }
        }));
    }

    [Theory]
    [InlineData("Range: bytes=-2", "206", "bc")]
    [InlineData("Range: bytes=-9", "206", "abc")]
    [InlineData("Range: bytes=1-999", "206", "bc")]
    [InlineData("Range: bytes=0-0,2-2", "200", "abc")]
    [InlineData("Range: bytes=2-1", "200", "abc")]
    [InlineData("Range: bytes=1-|If-Range: \"other\"", "200", "abc")]
    [InlineData("If-None-Match: 900150983cd24fb0d6963f7d28e17f72", "304", "")]
    [InlineData("If-Modified-Since: MODIFIED", "304", "")]
    [InlineData("If-Modified-Since: yesterday", "200", "abc")]
    [InlineData("If-Unmodified-Since: MODIFIED", "200", "abc")]
    [InlineData("If-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT", "412 PreconditionFailed", null)]
    [InlineData("If-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT|If-Match: *", "200", "abc")]
    [InlineData("If-Match: \"other\"", "412 PreconditionFailed", null)]
    public async Task Reads_honor_range_and_conditional_headers(string headers, string outcome, string? text)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", "abc".ToUtf8());
        headers = headers.Replace("MODIFIED", (await bucket.SendAsync("HEAD key")).Headers["Last-Modified"], StringComparison.Ordinal);

        Reply reply = await bucket.SendAsync("GET key", headers: headers);

        Assert.Equal((outcome, text), (reply.Outcome, reply.Status < 400 ? reply.Text : null));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Exactly_one_of_many_concurrent_conditional_writes_succeeds(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        (await bucket.SendAsync("PUT key", [], "If-Match: *")).Is("404 NoSuchKey");

        string first = await RaceAsync("If-None-Match: *", round: 1), second = await RaceAsync($"If-Match: {first}", round: 2);

        Assert.Equal(1, (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody)
            .Buckets.Single(found => found.Name == bucket.Name).WaitingFiles);
        (await bucket.SendAsync("DELETE key", headers: $"If-Match: {first}")).Is("412 PreconditionFailed");
        (await bucket.SendAsync("DELETE key", headers: $"If-Match: {second}")).Is("204");
        (await bucket.SendAsync("DELETE key", headers: $"If-Match: {second}")).Is("404 NoSuchKey");

        async Task<string> RaceAsync(string condition, byte round)
        {
            Reply[] replies = await Task.WhenAll(
                Enumerable.Range(0, 100).Select(writer => bucket.SendAsync("PUT key", [round, (byte)writer], condition)));
            (int winner, Reply reply) = Assert.Single(replies.Index(), static entry => entry.Item.Outcome != "412 PreconditionFailed");
            await bucket.AssertHoldsAsync("key", [round, (byte)winner]);
            return reply.Headers["ETag"];
        }
    }

    [Theory, Scenario]
    [InlineData(Database.Sqlite, true)]
    [InlineData(Database.Postgres, false, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    public async Task The_AWS_SDK_works_with_keys_that_contain_special_characters(Database database, bool pathStyle)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        using AmazonS3Client sdk = bucket.CreateSdk(pathStyle);
        List<string> keys = ["100%2F", "<a&b>'\"", "a b+c", "a//b", "dir/", "line\r\nend", "q?x=1#y", "é日本🦭"];
        foreach (string key in keys)
        {
            await sdk.PutObjectAsync(new()
            {
                BucketName = bucket.Name,
                Key = key,
                ContentBody = key,
                ContentType = "text/x;  a=b",
                Metadata = { ["Note"] = "a, b" }
            });
            await sdk.CopyObjectAsync(bucket.Name, key, bucket.Name, "!copy");
            using GetObjectResponse copy = await sdk.GetObjectAsync(bucket.Name, "!copy");
            using StreamReader text = new(copy.ResponseStream);
            Assert.Equal((key, "a, b", null), (await text.ReadToEndAsync(), copy.Metadata["note"], copy.Headers.ContentEncoding));
        }

        Assert.Equal(["!copy", .. keys], (await sdk.ListObjectsV2Async(new() { BucketName = bucket.Name })).S3Objects.Select(
            static found => found.Key));
        Assert.Equal(
            S3Permission.FULL_CONTROL, Assert.Single((await sdk.GetBucketAclAsync(new() { BucketName = bucket.Name })).Grants).Permission);
        await sdk.DeleteObjectsAsync(
            new() { BucketName = bucket.Name, Objects = [.. keys.Append("!copy").Select(static key => new KeyVersion { Key = key })] });
        await sdk.DeleteBucketAsync(bucket.Name);
        (await bucket.SendAsync("HEAD ")).Is("404");
    }

    [Fact, Scenario]
    public async Task Copies_share_blobs_and_only_public_blobs_are_unencrypted()
    {
        TestBucket secret = await networks.CreateBucketAsync(), open = await networks.CreateBucketAsync(isPublic: true);
        byte[] bytes = TestBucket.Bytes(1_700_000);
        await secret.PutAsync("key", bytes, "x-amz-meta-a: kept");

        await secret.PutAsync(
            "shared", [], $"x-amz-copy-source: {secret.Name}/key|x-amz-metadata-directive: REPLACE|x-amz-checksum-algorithm: SHA256");
        await open.PutAsync("key", [], $"x-amz-copy-source: /{secret.Name}/key");
        await secret.PutAsync("back", [], $"x-amz-copy-source: /{open.Name}/key");

        Reply shared = await secret.GetAsync("shared", "x-amz-checksum-mode: ENABLED");
        Assert.Equal(Convert.ToBase64String(SHA256.HashData(bytes)), shared.Headers["x-amz-checksum-sha256"]);
        Assert.Equal((await secret.LocateAsync("key")).BlobIds, (await secret.LocateAsync("shared")).BlobIds);
        Assert.Equal(
            (null, "kept"), (shared.Headers.GetValueOrDefault("x-amz-meta-a"), (await secret.GetAsync("back")).Headers["x-amz-meta-a"]));
        Assert.Equal(
            (false, true, false), (await ShowsAsync(secret, "key"), await ShowsAsync(open, "key"), await ShowsAsync(secret, "back")));
        (await open.SendAsync("PUT other", headers: $"x-amz-copy-source: {secret.Name}/key|x-amz-copy-source-if-match: x"))
            .Is("412 PreconditionFailed");

        async Task<bool> ShowsAsync(TestBucket bucket, string key)
        {
            await bucket.AssertHoldsAsync(key, bytes);
            byte[] blob = await bucket.Network.Gateway.GetByteArrayAsync(
                $"/v1/blobs/{(await bucket.SendAsync($"HEAD {key}")).Headers["x-walrus-blob-id"]}");
            return blob.AsSpan().IndexOf(bytes.AsSpan(0, 16)) >= 0;
        }
    }

    [Fact]
    public async Task Download_over_a_socket_includes_the_final_frames()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        S3Signer signer = new(await bucket.Network.S3.ListenAsync(), bucket.Key!.AccessKey, bucket.Key.SecretKey, TimeProvider.System);
        await bucket.PutAsync("key", TestBucket.Bytes(150_000));
        using HttpClient http = new();

        Assert.Equal(TestBucket.Bytes(150_000), await http.GetByteArrayAsync(
            signer.Presign(HttpMethod.Get, $"/{bucket.Name}/key", TimeSpan.FromHours(1))));
    }

    [Fact, Scenario]
    public async Task Medium_files_that_arrive_together_share_quilts()
    {
        TestBucket bucket = await networks.CreateBucketAsync();

        await Task.WhenAll(Enumerable.Range(0, 30).Select(file => bucket.PutAsync($"{file}", TestBucket.Bytes(70_000, file))));

        HashSet<string> blobs = [];
        for (int file = 0; file < 30; file++)
        {
            Reply tail = await bucket.SendAsync($"GET {file}", headers: "Range: bytes=69000-");
            Assert.Equal(TestBucket.Bytes(70_000, file)[69_000..], tail.Body);
            blobs.Add(tail.Headers["x-walrus-blob-id"]);
        }

        Assert.InRange(blobs.Count, 5, 20);
    }
}
