using Walrus.Client.Reading;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.Scenario.Tests.S3.Protocol;

/// <summary>Tests that a request for a few bytes of an object does no work for its other parts.</summary>
public sealed class ManyPartsTests(Networks networks)
{
    private const int PartBytes = 200, Readable = 7000;

    private static readonly byte[] Whole = TestBucket.Bytes(Part.MaxNumber * PartBytes);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Heads_ranges_and_parts_decode_none_of_the_other_9999_parts(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        await bucket.PutAsync("key", Whole);
        await SplitAsync(bucket);
        const int Start = (Readable - 1) * PartBytes;
        string upload = await bucket.StartUploadAsync("copy");

        Reply head = (await bucket.SendAsync("HEAD key")).Is("200");
        Reply range = (await bucket.SendAsync("GET key", headers: "Range: bytes=999900-1003995")).Is("206");
        Reply part = (await bucket.SendAsync($"GET key?partNumber={Readable}")).Is("206");
        Reply copied = await bucket.PutAsync(
            $"copy?uploadId={upload}&partNumber=1", [],
            $"x-amz-copy-source: {bucket.Name}/key|x-amz-copy-source-range: bytes={Start}-{Start + PartBytes - 1}");

        Assert.Equal($"{Whole.Length}", head.Headers["Content-Length"]);
        Assert.Equal(Whole[999_900..1_003_996], range.Body);
        Assert.Equal(Whole[Start..(Start + PartBytes)], part.Body);
        Assert.Equal([$"\"{Convert.ToHexStringLower(ChecksumAlgorithm.Md5.Hash([part.Body]))}\""], copied.All("ETag"));
        await bucket.DeleteAsync("key");
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_version_that_was_replaced_or_given_other_bytes_is_not_unchanged(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        StoredObject replaced = await PutAsync(), current = await PutAsync();

        Assert.True(await IsUnchangedAsync(current));
        Assert.False(await IsUnchangedAsync(replaced));
        Assert.False(await IsUnchangedAsync(current with { Parts = replaced.Parts }));

        async Task<StoredObject> PutAsync()
        {
            await bucket.PutAsync("key", [1]);
            return (await catalog.QueryAsync(db => db.LookUpAsync("", bucket.Name, "key"))).Object!;
        }

        Task<bool> IsUnchangedAsync(StoredObject version) => catalog.QueryAsync(db => db.IsUnchangedAsync(version));
    }

    /// <summary>Splits the object in the catalog. All parts but one name an unknown checksum, so decoding them fails the request.</summary>
    private static Task SplitAsync(TestBucket bucket) => bucket.Service<CatalogDatabase>().WriteAsync(
        async db =>
        {
            Lookup found = await db.LookUpAsync("", bucket.Name, "key");
            StoredObject original = found.Object!;
            byte[] parts = [.. Enumerable.Range(1, Part.MaxNumber).SelectMany(number => EncodePart(original, number))];
            StoredObject split = original with { Parts = new EncodedParts(parts) };
            await db.RetainAsync(split.Segments);
            db.Release(original.Segments);
            await db.UpdateVersionAsync(found.Bucket!, split);
        },
        CancellationToken.None);

    private static byte[] EncodePart(StoredObject original, int number)
    {
        int start = (number - 1) * PartBytes;
        using Digests digests = new(ChecksumAlgorithm.Default);
        digests.Append(Whole.AsSpan(start, PartBytes));
        byte[] bytes = Part.Encode([new Part(number, digests.GetAll(), [.. original.Slice(new ByteRange(start, PartBytes))])]);
        if (number != Readable)
            bytes[bytes.AsSpan().IndexOf("CRC64NVME"u8)] = (byte)'?';
        return bytes;
    }
}
