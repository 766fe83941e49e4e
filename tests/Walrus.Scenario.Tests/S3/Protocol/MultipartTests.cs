using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Transfer;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Protocol;

public sealed class MultipartTests(Networks networks)
{
    private static readonly byte[] First = TestBucket.Bytes(5 << 20), Last = TestBucket.Bytes(100), Whole = [.. First, .. Last];

    [Theory]
    [InlineData(Database.Sqlite, "")]
    [InlineData(Database.Postgres, "x-amz-checksum-algorithm: SHA256", Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    public async Task Parts_uploaded_in_any_order_are_combined_into_one_object(Database database, string headers)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        string upload = await bucket.StartUploadAsync("key", headers);
        (int, string) replaced = await PutAsync(7, [1]), last = await PutAsync(7, Last), unused = await PutAsync(9, [2]),
        first = await PutAsync(2, First);

        Assert.Equal(["7"], (await bucket.GetAsync($"key?uploadId={upload}&part-number-marker=2&max-parts=1")).All("PartNumber"));
        (await bucket.CompleteAsync("key", upload, [last, first])).Is("400 InvalidPartOrder");
        (await bucket.CompleteAsync("key", upload, [first, replaced])).Is("400 InvalidPart");
        (await bucket.CompleteAsync("key", upload, [first, last, unused])).Is("400 EntityTooSmall");
        (await bucket.CompleteAsync("key", upload, [first, last], "If-Match: *")).Is("404 NoSuchKey");
        Assert.Empty(await bucket.ListAsync());
        Reply done = (await bucket.CompleteAsync("key", upload, [first, last])).Is("200");

        Assert.Equal(done.Text, (await bucket.CompleteAsync("key", upload, [first, last])).Text);
        Assert.Equal(
            [$"\"{Convert.ToHexStringLower(MD5.HashData([.. MD5.HashData(First), .. MD5.HashData(Last)]))}-2\""], done.All("ETag"));
        Assert.Equal(
            headers == "" ? Convert.ToBase64String(Walrus.S3.Model.ChecksumAlgorithm.Default.Hash([Whole]))
                : $"{Convert.ToBase64String(SHA256.HashData([.. SHA256.HashData(First), .. SHA256.HashData(Last)]))}-2",
            done.All(headers == "" ? "ChecksumCRC64NVME" : "ChecksumSHA256")[0]);
        await bucket.AssertHoldsAsync("key", Whole);
        Assert.Equal(Last, (await bucket.SendAsync("GET key?partNumber=2")).Is("206").Body);
        Assert.Equal(["5242880", "100"], (await bucket.GetAsync("key?attributes", "x-amz-object-attributes: ObjectParts")).All("Size"));
        (await bucket.SendAsync($"DELETE key?uploadId={upload}")).Is("204");
        await bucket.AssertHoldsAsync("key", Whole);

        async Task<(int, string)> PutAsync(int number, byte[] bytes) =>
            (number, (await bucket.PutAsync($"key?uploadId={upload}&partNumber={number}", bytes)).Headers["ETag"]);
    }

    [Fact]
    public async Task Copied_parts_may_overlap_and_outlive_their_source()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("source", Whole);
        string upload = await bucket.StartUploadAsync("copy");

        (int, string)[] parts = [await CopyAsync(1, $"50-{Whole.Length - 1}"), await CopyAsync(2, "10-99")];
        await bucket.DeleteAsync("source");
        (await bucket.CompleteAsync("copy", upload, parts)).Is("200");

        Assert.Equal($"\"{Convert.ToHexStringLower(MD5.HashData(Whole.AsSpan(10..100)))}\"", parts[1].Item2);
        await bucket.AssertHoldsAsync("copy", [.. Whole[50..], .. Whole[10..100]]);
        await bucket.DeleteAsync("copy");
        Assert.Equal(0, (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody)
            .Buckets.Single(found => found.Name == bucket.Name).Blobs);

        async Task<(int, string)> CopyAsync(int number, string range) => (number, (await bucket.PutAsync(
            $"copy?uploadId={upload}&partNumber={number}", [],
            $"x-amz-copy-source: {bucket.Name}/source|x-amz-copy-source-range: bytes={range}")).All("ETag")[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_copy_onto_itself_keeps_the_parts_and_reads_no_byte(bool isVersioned)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        if (isVersioned)
            await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        Reply original = await StoreInPartsAsync(bucket, "");

        // Without nodes, a copy that read a single stored byte would fail.
        foreach (WalrusTestNode node in network.Nodes)
            await node.StopAsync();
        Reply copy = await bucket.PutAsync(
            "key", [], $"x-amz-copy-source: {bucket.Name}/key|x-amz-metadata-directive: REPLACE|x-amz-meta-color: red");
        foreach (WalrusTestNode node in network.Nodes)
            await node.StartAsync();
        if (isVersioned)
            await bucket.DeleteAsync($"key?versionId={original.Headers["x-amz-version-id"]}");
        await bucket.WaitAsync(minutes: 40);

        Assert.Equal(original.All("ETag"), copy.All("ETag"));
        Assert.Equal(original.All("ChecksumCRC64NVME"), copy.All("ChecksumCRC64NVME"));
        Reply part = (await bucket.SendAsync("GET key?partNumber=2")).Is("206");
        Assert.Equal(Last, part.Body);
        Assert.Equal("red", part.Headers["x-amz-meta-color"]);
        await bucket.AssertHoldsAsync("key", Whole);
    }

    [Theory]
    [InlineData("key", "", "|x-amz-checksum-algorithm: SHA256")]
    [InlineData("key", "x-amz-checksum-algorithm: SHA256", "|x-amz-checksum-algorithm: SHA256")]
    [InlineData("other", "x-amz-checksum-algorithm: SHA256", "")]
    public async Task A_copy_to_another_key_or_for_a_new_checksum_has_the_digests_of_the_whole(string key, string ofUpload, string ofCopy)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await StoreInPartsAsync(bucket, ofUpload);

        Reply copy = await bucket.PutAsync(key, [], $"x-amz-copy-source: {bucket.Name}/key{ofCopy}");

        Assert.Equal([$"\"{Convert.ToHexStringLower(MD5.HashData(Whole))}\""], copy.All("ETag"));
        Assert.Equal([Convert.ToBase64String(SHA256.HashData(Whole))], copy.All("ChecksumSHA256"));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Uploads_are_listed_page_by_page(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        foreach (string key in new[] { "a", "p", "p", "p/1", "p/2", "pz", "q" })
            await bucket.StartUploadAsync(key);

        List<string> listed = [];
        for (string? marker = ""; marker is not null;)
        {
            Reply page = await bucket.GetAsync($"?uploads&prefix=p&delimiter=/&max-uploads=1{marker}");
            listed.AddRange([.. page.All("Key"), .. page.All("CommonPrefixes")]);
            marker = page.All("IsTruncated") is ["true"]
                ? $"&key-marker={page.All("NextKeyMarker")[0]}&upload-id-marker={page.All("NextUploadIdMarker")[0]}"
                : null;
        }

        Assert.Equal(["p", "p", "p/", "pz"], listed);
    }

    [Fact]
    public Task TransferUtility_round_trips_an_object_in_memory() => TransferAsync(17_000_000);

    [Fact, Suite(Suite.Scale)]
    public Task TransferUtility_round_trips_100_MB_in_memory() => TransferAsync(100_000_000);

    private static async Task<Reply> StoreInPartsAsync(TestBucket bucket, string headers)
    {
        string upload = await bucket.StartUploadAsync("key", headers);
        Reply first = await bucket.PutAsync($"key?uploadId={upload}&partNumber=1", First);
        Reply last = await bucket.PutAsync($"key?uploadId={upload}&partNumber=2", Last);
        return (await bucket.CompleteAsync("key", upload, [(1, first.Headers["ETag"]), (2, last.Headers["ETag"])])).Is("200");
    }

    private async Task TransferAsync(int size)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        using AmazonS3Client sdk = bucket.CreateSdk();
        using TransferUtility transfer = new(sdk);
        byte[] bytes = TestBucket.Bytes(size);

        await transfer.UploadAsync(new MemoryStream(bytes), bucket.Name, "large");

        await using Stream copy = await transfer.OpenStreamAsync(bucket.Name, "large");
        Assert.Equal(SHA256.HashData(bytes), await SHA256.HashDataAsync(copy));
    }
}
