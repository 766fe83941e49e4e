using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.S3.Catalog;

namespace Walrus.Network.Support.S3;

/// <summary>Shared helpers for the compliance-mode tests.</summary>
internal static class Locks
{
    public static string Header(int days, string mode = "COMPLIANCE") =>
        $"x-amz-object-lock-mode: {mode}|x-amz-object-lock-retain-until-date: {DateIn(days)}";

    public static async Task<TestBucket> EnableLockAsync(this TestBucket bucket)
    {
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        await bucket.SetAsync("?object-lock", "ObjectLockConfiguration", "<ObjectLockEnabled>Enabled</ObjectLockEnabled>");
        return bucket;
    }

    public static Task<Reply> RetainAsync(this TestBucket bucket, string key, int days) => bucket.SendAsync(
        $"PUT {key}?retention",
        $"<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>{DateIn(days)}</RetainUntilDate></Retention>".ToUtf8());

    /// <summary>Locks objects of every size class when they are stored, copied or completed, and afterwards. Returns their bytes.</summary>
    public static async Task<Dictionary<string, byte[]>> LockInEveryWayAsync(this TestBucket bucket, int days)
    {
        Dictionary<string, byte[]> objects = [];
        foreach ((string key, int size) in new[] { ("empty", 0), ("small", 1000), ("medium", 300_000), ("large", 2_000_000) })
        {
            await bucket.PutAsync(
                key, objects[key] = TestBucket.Bytes(size), $"{Header(days)}|x-amz-meta-name: é {key}|x-amz-tagging: a=b");
            await bucket.PutAsync($"later {key}", objects[$"later {key}"] = TestBucket.Bytes(size, seed: 1));
            (await bucket.RetainAsync($"later {key}", days)).Is("200");
        }

        await bucket.PutAsync("source", objects["copy"] = TestBucket.Bytes(2000));
        await bucket.PutAsync("copy", [], $"{Header(days)}|x-amz-copy-source: {bucket.Name}/source");

        string upload = await bucket.StartUploadAsync("parts", Header(days));
        Reply part = await bucket.PutAsync($"parts?uploadId={upload}&partNumber=1", objects["parts"] = TestBucket.Bytes(80_000));
        (await bucket.CompleteAsync("parts", upload, [(1, part.Headers["ETag"])])).Is("200");

        // Check this first, because requesting a receipt would complete any pending lock.
        Assert.Equal(0, await bucket.Service<CatalogDatabase>().QueryAsync(db => db.NumberAsync(
            "SELECT count(*) FROM version_lock v JOIN bucket b ON b.id = v.bucket WHERE pending IS NOT NULL AND b.name = $1",
            bucket.Name)));
        return objects;
    }

    public static async Task<S3ReceiptBody> GetReceiptAsync(this TestBucket bucket, string key) =>
        (await bucket.GetAsync($"{key}?walrus-receipt")).Json(S3Json.Default.S3ReceiptBody);

    /// <summary>Returns the number of epochs for which a blob cannot be deleted, or null if it is not permanent.</summary>
    public static uint? PermanentEpochsOf(this TestBucket bucket, string blob) =>
        bucket.Network.Ledger.Read(machine => machine.FindBlob(BlobId.Parse(blob))?.PermanentCertified?.End.Value - machine.Epoch.Value);

    private static string DateIn(int days) => $"{DateTime.UtcNow.AddDays(days).AddHours(-1):s}Z";
}
