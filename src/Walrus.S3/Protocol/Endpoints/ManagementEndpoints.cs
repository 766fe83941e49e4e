using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The endpoints for <c>walrus s3</c> and the dashboard. Requests are signed like any other, and responses are JSON.</summary>
internal sealed class ManagementEndpoints(
    CatalogDatabase catalog, BlobAccount account, CatalogSnapshots snapshots, SnapshotRestore snapshotRestore, ContentReader reader,
    BackupHolds holds, RestoreCheck restoreCheck, CalendarMonitor calendar, IServiceProvider services)
{
    /// <summary>The first path segment of these endpoints. It is not a valid bucket name.</summary>
    public const string Prefix = "_walrus";

    /// <summary>Checks health. The request fails if the catalog is unavailable, and the host adds the problems of the process.</summary>
    public async Task CheckHealthAsync(S3Request request)
    {
        await catalog.QueryAsync(SnapshotState.ReadAsync);
        await (request.Http.Features.Get<HealthAnswer>()?.Invoke(request.Http) ?? request.Response.WriteAsync("Healthy"));
    }

    /// <summary>Sets a bucket's quota. A value of 0 removes it.</summary>
    public async Task SetQuotaAsync(S3Request request, string name)
    {
        long bytes = request.Number("bytes", max: long.MaxValue) ?? throw S3Exception.InvalidArgument("The query has no bytes.");
        await catalog.WriteAsync(
            async db =>
            {
                Bucket bucket = await db.GetBucketAsync(name);
                await db.SaveSettingsAsync(bucket, bucket.Settings with { Quota = bytes == 0 ? null : bytes });
            },
            request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task CreateHoldAsync(S3Request request)
    {
        long seconds = request.Number("seconds", min: 1, max: (long)S3HoldBody.MaxDuration.TotalSeconds)
            ?? throw S3Exception.InvalidArgument("The query has no seconds.");
        string name = request.Parameter("name") ?? "";
        if (name.Length > byte.MaxValue)
            throw S3Exception.InvalidValue("name", name, "at most 255 characters");

        S3HoldBody hold = await holds.CreateAsync(name.Visible(), TimeSpan.FromSeconds(seconds), request.Aborted);
        await request.Response.WriteAsJsonAsync(hold, S3Json.Default.S3HoldBody);
    }

    public async Task ReleaseHoldAsync(S3Request request, string id)
    {
        bool isReleased = id == S3HoldBody.Replaced
            ? await holds.ReleaseReplacedAsync(request.Aborted)
            : long.TryParse(id, out long number) && await holds.ReleaseAsync(number, request.Aborted);
        if (!isReleased)
            throw new S3Exception(404, "NoSuchHold", $"The hold '{id}' does not exist, or has ended.");
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task AcceptClockAsync(S3Request request)
    {
        await calendar.AcceptClockAsync(request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task TakeSnapshotAsync(S3Request request)
    {
        await snapshots.TakeAsync(request.Aborted);
        await DescribeSnapshotAsync(request);
    }

    public Task RestoreAsync(S3Request request) => RestoreAsync(request, skipsUnreadable: false);

    public Task RestoreReadableAsync(S3Request request) => RestoreAsync(request, skipsUnreadable: true);

    private async Task RestoreAsync(S3Request request, bool skipsUnreadable)
    {
        await snapshotRestore.RestoreAsync(skipsUnreadable, request.Aborted);
        long lost = await restoreCheck.CountLostBlobsAsync(request.Aborted);
        await DescribeSnapshotAsync(request, lost > 0 ? lost : null);
    }

    public async Task DiscardSnapshotAsync(S3Request request)
    {
        await snapshotRestore.DiscardAsync(request.Aborted);
        await DescribeSnapshotAsync(request);
    }

    public Task GetProgressAsync(S3Request request) =>
        request.Response.WriteAsJsonAsync(new S3RestoreBody(snapshotRestore.RestoredRows), S3Json.Default.S3RestoreBody);

    /// <summary>
    /// Returns the stored bytes of the requested extents that still exist. <c>walrus backup</c> uses this for extents in quilts.
    /// </summary>
    public async Task ReadExtentsAsync(S3Request request)
    {
        long[] ids = [.. (request.Parameter("ids") ?? "").Split(',').Select(static text => long.TryParse(text, out long id) ? id : 0)];
        if (ids.Length > S3ExtentBody.MaxCount || ids.Any(static id => id <= 0))
            throw S3Exception.InvalidArgument($"The parameter ids takes 1 to {S3ExtentBody.MaxCount} positive numbers, with commas.");

        List<Extent> extents = await catalog.QueryAsync(db => db.FindExtentsAsync(ids));
        if (extents.Sum(static extent => extent.Length) > S3ExtentBody.MaxBytes)
            throw S3Exception.InvalidArgument($"These extents have more than {S3ExtentBody.MaxBytes} bytes. Ask for fewer.");

        byte[]?[] bytes = await reader.TryReadStoredAsync(extents, request.Aborted);
        S3ExtentBody[] answer = [.. extents.Zip(bytes, static (extent, stored) => new S3ExtentBody(extent.Id, stored))];
        await request.Response.WriteAsJsonAsync(answer, S3Json.Default.S3ExtentBodyArray);
    }

    /// <summary>Streams the stored bytes of one extent. <c>walrus backup</c> uses this for large ones.</summary>
    public async Task ReadExtentAsync(S3Request request, string id)
    {
        if (!long.TryParse(id, out long number) || await catalog.QueryAsync(db => db.FindExtentsAsync([number])) is not [var extent])
            throw S3Exception.NoSuchKey(id);
        await SendStoredAsync(request, extent);
    }

    /// <summary>
    /// Returns a file by its location. <c>walrus backup</c> uses this for large public files and for files that were just replaced.
    /// </summary>
    public async Task ReadBlobAsync(S3Request request, string id)
    {
        if (!BlobId.TryParse(id, out BlobId blob) || request.Number("size", min: 1) is not { } size)
            throw S3Exception.InvalidArgument("The path needs a blob id, and the query the file's size.");
        if (!account.IsCertified(blob))
            await account.CatchUpAsync(request.Aborted);
        if (!account.IsCertified(blob))
            throw S3Exception.NoSuchKey(id);

        long? first = request.Number("first-column", max: ushort.MaxValue), end = request.Number("end-column", max: ushort.MaxValue);
        QuiltColumns? columns = first < end ? new QuiltColumns(new SliverIndex((int)first.Value), new SliverIndex((int)end.Value)) : null;
        BlobLocation place = new(blob, Object: default, columns, EndEpoch: 0) { Offset = request.Number("offset") };
        await SendStoredAsync(request, new Extent(Id: 0, size, SealedKey: null, Data: null, place));
    }

    /// <summary>
    /// Writes one line of JSON per page of keys. Only the last line has <c>isComplete</c>, so an interrupted run cannot look successful.
    /// </summary>
    public async Task VerifyAsync(S3Request request)
    {
        long? readRate = request.Number("read-rate", min: S3VerifiedBody.MinReadRate, max: long.MaxValue);
        Verifier verifier = services.GetRequiredService<Verifier>();
        request.Response.ContentType = "application/x-ndjson";
        await foreach (S3VerifiedBody page in verifier.VerifyAsync(request.Parameter("bucket"), readRate, request.Aborted))
            await WriteAsync(page);
        await WriteAsync(new S3VerifiedBody(Keys: 0, Findings: [], IsComplete: true));

        async Task WriteAsync(S3VerifiedBody line)
        {
            byte[] json = [.. JsonSerializer.SerializeToUtf8Bytes(line, S3Json.Default.S3VerifiedBody), (byte)'\n'];
            await request.Response.BodyWriter.WriteAsync(json, request.Aborted);
        }
    }

    private Task SendStoredAsync(S3Request request, Extent file)
    {
        request.Response.ContentLength = file.Length;
        return reader.CopyStoredAsync(
            file, new ByteRange(0, file.Length), bytes => request.Response.Body.WriteAsync(bytes, request.Aborted), request.Aborted);
    }

    private async Task DescribeSnapshotAsync(S3Request request, long? lostBlobs = null)
    {
        S3SnapshotBody snapshot = await catalog.ReadAsync(static async db => new S3SnapshotBody(
            (await SnapshotState.ReadAsync(db)).Taken ?? db.Now, (await db.ListBucketsAsync()).Count, await db.CountObjectsAsync()));
        await request.Response.WriteAsJsonAsync(snapshot with { LostBlobs = lostBlobs }, S3Json.Default.S3SnapshotBody);
    }
}

/// <summary>A request feature through which the host responds to <c>/_walrus/health</c> for the whole process.</summary>
internal delegate Task HealthAnswer(HttpContext http);
