using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.S3.Addressing;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Keeping;
using Walrus.S3.Names;
using Walrus.S3.Signing;

namespace Walrus.S3;

/// <summary>The calls behind <c>walrus s3</c> and the dashboard. They are signed like any other, and answer JSON.</summary>
internal sealed class ManagementEndpoints(NameDatabase names, AccessKeys keys, BlobAccount account, NameSnapshots snapshots)
{
    /// <summary>The first segment of their paths. No bucket can have this name.</summary>
    public const string Prefix = "_walrus";

    public async Task CheckHealthAsync(S3Request request)
    {
        await names.ReadAsync(SnapshotState.ReadAsync);
        await request.Response.WriteAsync("Healthy");
    }

    public async Task GetStatusAsync(S3Request request) => await request.Response.WriteAsJsonAsync(
        await names.ReadAsync(async db =>
        {
            var blobs = (await db.QueryAsync(
                $"SELECT bucket, count(*), sum(units) FROM blob WHERE live > 0 AND state = {BlobTable.Kept} GROUP BY bucket",
                static row => (row.GetInt64(0), (Count: row.GetInt64(1), Units: row.GetInt64(2))))).ToDictionary();
            var waiting = (await db.QueryAsync(
                "SELECT bucket, count(*) FROM extent WHERE blob IS NULL GROUP BY bucket", static row => (row.GetInt64(0), row.GetInt64(1)))).ToDictionary();
            IEnumerable<S3BucketBody> buckets =
                from bucket in await db.ListBucketsAsync(request.Caller)
                let kept = blobs.GetValueOrDefault(bucket.Id)
                select new S3BucketBody(
                    bucket.Name, bucket.Owner, bucket.IsPublic, bucket.Created, kept.Count, account.CostPerEpoch(kept.Units), waiting.GetValueOrDefault(bucket.Id));
            long units = blobs.Values.Sum(static kept => kept.Units);
            return new S3StatusBody(
                request.Caller.Key!, account.Address.ToString(), account.Balance, account.CostPerEpoch(units), account.EpochsCovered(units),
                (await SnapshotState.ReadAsync(db)).Taken, [.. buckets]);
        }),
        S3Json.Default.S3StatusBody);

    public async Task ListKeysAsync(S3Request request) => await request.Response.WriteAsJsonAsync(await keys.ListAsync(), S3Json.Default.S3KeyBodyArray);

    /// <summary>A key for one bucket belongs to that bucket's owner, unless the request names a user.</summary>
    public async Task CreateKeyAsync(S3Request request)
    {
        // A misspelt restriction must not create a key without it.
        if (request.Query.Keys.Except(["user", "bucket", "read-only"]).FirstOrDefault(static name => !S3Request.IsAmazonHeader(name)) is { } unknown)
            throw S3Exception.InvalidArgument($"Unknown parameter '{unknown}'. A key takes user, bucket and read-only.");
        if (!bool.TryParse(request.Parameter("read-only") ?? "false", out bool readOnly))
            throw S3Exception.InvalidValue("read-only", request.Parameter("read-only"), "true or false");

        string? bucket = request.Parameter("bucket") is { } name ? Bucket.RequireValidName(name) : null;
        string? owner = bucket is null ? null : (await names.ReadAsync(db => db.FindBucketAsync(bucket)))?.Owner;
        string user = request.Parameter("user") ?? owner ?? AccessKeys.RootUser;
        if (user.Length is 0 or > 128 || user.Visible() != user || user.Trim() != user)
            throw S3Exception.InvalidValue("user", user, "1 to 128 visible characters");
        if ((owner ?? user) != user)
            throw S3Exception.InvalidArgument($"The bucket '{bucket}' belongs to '{owner}', so a key of '{user}' could not use it.");

        await request.Response.WriteAsJsonAsync(await keys.CreateAsync(user, bucket, readOnly), S3Json.Default.S3KeyBody);
    }

    public async Task DeleteKeyAsync(S3Request request, string id)
    {
        await keys.DeleteAsync(id);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task TakeSnapshotAsync(S3Request request)
    {
        await snapshots.TakeAsync(request.Aborted);
        await DescribeSnapshotAsync(request);
    }

    public async Task RestoreAsync(S3Request request)
    {
        await snapshots.RestoreAsync(request.Aborted);
        await DescribeSnapshotAsync(request);
    }

    private async Task DescribeSnapshotAsync(S3Request request) => await request.Response.WriteAsJsonAsync(
        await names.ReadAsync(static async db => new S3SnapshotBody(
            (await SnapshotState.ReadAsync(db)).Taken ?? db.Now, await db.NumberAsync("SELECT count(*) FROM bucket"), await db.NumberAsync("SELECT count(*) FROM object"))),
        S3Json.Default.S3SnapshotBody);
}
