using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Rewinding;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Sets a bucket's undo period, and takes the steps of <c>walrus s3 rewind</c>. Only the root key may call these.</summary>
internal sealed class UndoEndpoints(CatalogDatabase catalog, Rewinder rewinder, NetworkClock clock)
{
    public async Task SetPeriodAsync(S3Request request, string name)
    {
        TimeSpan period = UndoRules.ParsePeriod("period", request.Parameter("period"));
        await catalog.WriteAsync(
            async db =>
            {
                Bucket bucket = await db.GetBucketAsync(name);
                await db.SaveSettingsAsync(bucket, bucket.Settings.WithUndo(period, clock.Calendar));
            },
            request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>Counts the old versions that would have outlived this period already. This changes nothing.</summary>
    public async Task PreviewAsync(S3Request request, string name)
    {
        TimeSpan period = UndoRules.ParsePeriod("period", request.Parameter("period"));
        long outlived = await catalog.ReadAsync(async db =>
        {
            Bucket bucket = await db.GetBucketAsync(name);
            DateTimeOffset now = clock.Calendar.GetUtcNow();
            bool hasRunForPeriod = bucket.Settings.WithUndo(period, clock.Calendar).Undo?.Since <= now - period;
            return hasRunForPeriod ? await db.CountEndedByAsync(bucket, now - period) : 0;
        });
        await request.Response.WriteAsJsonAsync(new S3OutlivedBody(outlived), S3Json.Default.S3OutlivedBody);
    }

    public async Task BeginRewindAsync(S3Request request, string name)
    {
        S3RewindOrder order = Read(request, S3Json.Default.S3RewindOrder);
        RequirePrefix(order.Prefix);
        await AnswerAsync(request, await rewinder.BeginAsync(name, order));
    }

    public async Task CountAsync(S3Request request, string name, RewindScope scope)
    {
        bool lists = request.Parameter("list") switch
        {
            null or "false" => false,
            "true" => true,
            string text => throw S3Exception.InvalidValue("list", text, "true or false"),
        };
        S3RewindBody counted = await rewinder.CountAsync(name, ReadState(request), scope);
        await AnswerAsync(request, lists ? counted : counted with { Listed = null });
    }

    public async Task ApplyAsync(S3Request request, string name, RewindScope scope) =>
        await AnswerAsync(request, await rewinder.ApplyAsync(name, ReadState(request), scope, request.EventOrigin, request.Aborted));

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
            ? rewind with { Listed = null }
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
