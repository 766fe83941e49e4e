using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Rewinding;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Sets a bucket's undo period, and takes the steps of <c>walrus s3 rewind</c>. Only the root key may call these.</summary>
internal sealed class UndoEndpoints(CatalogDatabase catalog, UpgradeGate gate, Rewinder rewinder, NetworkClock clock)
{
    public async Task SetPeriodAsync(S3Request request, string name)
    {
        TimeSpan period = UndoRules.ParsePeriod("period", request.Parameter("period"));
        if (period > TimeSpan.Zero)
            gate.RequireUndo();
        await catalog.WriteAsync(
            async db =>
            {
                Bucket bucket = await db.GetBucketAsync(name);
                await db.SaveSettingsAsync(bucket, bucket.Settings.WithUndo(period, clock.Calendar.GetUtcNow()));
            },
            request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task BeginRewindAsync(S3Request request, string name)
    {
        S3RewindOrder order = Read(request, S3Json.Default.S3RewindOrder);
        RequirePrefix(order.Prefix);
        await AnswerAsync(request, await rewinder.BeginAsync(name, order));
    }

    public async Task CountAsync(S3Request request, string name) =>
        await AnswerAsync(request, await rewinder.CountAsync(name, ReadState(request)));

    public async Task ApplyAsync(S3Request request, string name) =>
        await AnswerAsync(request, await rewinder.ApplyAsync(name, ReadState(request), request.EventOrigin, request.Aborted));

    private static Task AnswerAsync(S3Request request, S3RewindBody rewind) =>
        request.Response.WriteAsJsonAsync(rewind, S3Json.Default.S3RewindBody);

    private static void RequirePrefix(string? prefix) =>
        S3Request.RequireKeyLength(prefix ?? throw S3Exception.InvalidArgument("The prefix of a rewind must be a string."));

    private static S3RewindBody ReadState(S3Request request)
    {
        S3RewindBody rewind = Read(request, S3Json.Default.S3RewindBody);
        RequirePrefix(rewind.Prefix);

        // The new versions are dated after the beginning, which may come from another gateway's clock.
        return rewind.To <= rewind.Began && rewind.Began < request.Now.AddMinutes(15) && rewind.RowBytes is >= 0 and < 1L << 50
            ? rewind
            : throw S3Exception.InvalidArgument("The body must be the response to the rewind's previous step.");
    }

    private static T Read<T>(S3Request request, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(request.Document, type) ?? throw S3Exception.InvalidArgument("The body must be an object.");
        }
        catch (JsonException exception)
        {
            throw S3Exception.InvalidArgument($"Invalid JSON at {exception.Path}.");
        }
    }
}
