using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.S3;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Network.Support.S3;

/// <summary>Helpers for tests of encodings and space.</summary>
internal static class Encodings
{
    /// <summary>Returns the next encoding in a cycle through all three.</summary>
    public static string After(string encoding) => encoding switch { "full" => "compact", "compact" => "balanced", _ => "full" };

    public static async Task<TestBucket> CreateBucketAsync(this WalrusNetwork network, string name, string encoding, string headers = "")
    {
        TestBucket bucket = new(network, name, new S3Credentials(network.S3.AccessKey, network.S3.SecretKey));
        await bucket.PutAsync("", [], $"x-walrus-encoding: {encoding}|{headers}");
        return bucket;
    }

    public static async Task SetEncodingAsync(this TestBucket bucket, string encoding) =>
        (await bucket.SendAsync($"PUT /_walrus/encodings/{bucket.Name}?encoding={encoding}")).Is("204");

    public static async Task<S3StatusBody> GetStatusAsync(this TestBucket bucket) =>
        (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody);

    public static async Task<S3BucketBody> DescribeAsync(this TestBucket bucket) =>
        (await bucket.GetStatusAsync()).Buckets.Single(found => found.Name == bucket.Name);

    /// <summary>Stores one object of each size, with the size as its key.</summary>
    public static async Task PutSizesAsync(this TestBucket bucket, params int[] sizes)
    {
        foreach (int size in sizes)
            await bucket.PutAsync($"{size}", TestBucket.Bytes(size));
    }

    /// <summary>Checks the bytes, a range and the encoding of objects from <see cref="PutSizesAsync"/>.</summary>
    public static async Task AssertSizesAsync(this TestBucket bucket, string encoding, params int[] sizes)
    {
        foreach (int size in sizes)
        {
            await bucket.AssertHoldsAsync($"{size}", TestBucket.Bytes(size));
            Reply range = await bucket.SendAsync($"GET {size}", headers: $"Range: bytes={size / 3}-{size / 2}");
            Assert.Equal(TestBucket.Bytes(size)[(size / 3)..(size / 2 + 1)], range.Is("206").Body);
            Assert.Equal((size, encoding), (size, await bucket.FindEncodingAsync($"{size}")));
        }
    }

    /// <summary>Returns the encodings that the ledger records for an object's blobs.</summary>
    public static async Task<string> FindEncodingAsync(this TestBucket bucket, string key)
    {
        BlobAccount account = bucket.Service<BlobAccount>();
        string[] blobs = (await bucket.LocateAsync(key)).BlobIds;
        return string.Join(' ', blobs.Select(blob => account.EncodingOf(BlobId.Parse(blob)).ToName()).Distinct());
    }

    /// <summary>Returns the capacity that the account's blobs take on the ledger.</summary>
    public static long ChargedBytes(this TestBucket bucket, bool snapshots = false) =>
        bucket.OwnedBlobs(snapshots).Sum(static blob => (long)blob.Storage.Size);
}
