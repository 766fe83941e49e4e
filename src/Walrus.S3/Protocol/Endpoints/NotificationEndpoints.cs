using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Notifications;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Sets a bucket's notification rules, streams events to listeners, and lets the operator manage undelivered events.</summary>
internal sealed class NotificationEndpoints(
    S3Setup setup, CatalogDatabase catalog, BucketSettingEndpoints settings, WebhookClient webhooks, WebhookDriver driver, EventFeed feed,
    RequestAccess access, NetworkClock clock)
{
    // The maximum interval between pings on a listener's connection.
    private const int MaxPingSeconds = 10;

    // Other writes wait for each page.
    private const int EventsPerPage = 2000;

    public async Task PutRulesAsync(S3Request request)
    {
        NotificationRule[]? rules = NotificationDocument.Read(request.Document);

        // Clients send existing rules back with each change, so a target that has lost its URL must not block the change.
        IEnumerable<string> existing = request.Bucket.Settings.Notifications?.Select(static rule => rule.Target) ?? [];
        if (rules?.FirstOrDefault(rule => !webhooks.Knows(rule.Target) && !existing.Contains(rule.Target)) is { } unknown)
        {
            throw S3Exception.InvalidArgument(
                $"The server has no webhook named '{unknown.Target}'. 'walrus s3 status' lists the webhooks, and the operator adds one "
                + "with --s3-webhooks.");
        }

        await settings.ChangeAsync(request, bucket => bucket.Settings with { Notifications = rules });
    }

    /// <summary>Serves MinIO's listening call, which returns one line of JSON for each event until the client disconnects.</summary>
    public async Task ListenAsync(S3Request request)
    {
        var ping = TimeSpan.FromSeconds(Math.Min(request.Number("ping", min: 1) ?? MaxPingSeconds, MaxPingSeconds));
        using EventListener listener = await feed.ListenAsync(ReadSubscription(request), request.Aborted);
        request.Response.ContentType = "application/x-ndjson";
        request.Response.Headers.CacheControl = "no-store";
        request.Response.Headers["X-Accel-Buffering"] = "no";

        // This is the lifetime of the web server. The process stops only after the web server's requests have finished.
        IHostApplicationLifetime lifetime = request.Http.RequestServices.GetRequiredService<IHostApplicationLifetime>();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(request.Aborted, lifetime.ApplicationStopping);
        try
        {
            List<StoredEvent>? events = [];
            while (events is not null && await TrySendAsync(request, events, ending.Token))
                events = await listener.ReadAsync(ping, ending.Token);
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // The response ends normally, so that the client connects to another server.
        }
    }

    /// <summary>Queues the events that were set aside again.</summary>
    public async Task RetryAsync(S3Request request, string target)
    {
        await RequireWebhookAsync(target);
        long queued = await ChangeEventsAsync(request, target, areSetAside: true, WebhookTable.MoveEventsAsync);
        driver.Wake(target);
        await request.Response.WriteAsJsonAsync(new S3EventCountBody(queued), S3Json.Default.S3EventCountBody);
    }

    /// <summary>
    /// Discards the events that were set aside as undeliverable, and resets the count of lost events. With <c>waiting=true</c>, also
    /// discards the events that are still queued for delivery.
    /// </summary>
    public async Task ClearAsync(S3Request request, string target)
    {
        if (!bool.TryParse(request.Parameter("waiting") ?? "false", out bool includesWaiting))
            throw S3Exception.InvalidValue("waiting", request.Parameter("waiting"), "true or false");

        await RequireWebhookAsync(target);
        long discarded = includesWaiting ? await ChangeEventsAsync(request, target, areSetAside: false, WebhookTable.DeleteEventsAsync) : 0;
        discarded += await ChangeEventsAsync(request, target, areSetAside: true, WebhookTable.DeleteEventsAsync);
        await catalog.WriteAsync(db => db.ForgetLosses(target), request.Aborted);
        await request.Response.WriteAsJsonAsync(new S3EventCountBody(discarded), S3Json.Default.S3EventCountBody);
    }

    private Subscription ReadSubscription(S3Request request)
    {
        // A link would keep working after it has expired.
        if (request.Caller.Key is not { } key || request.IsPresigned)
            throw S3Exception.AccessDenied("Listening for events needs a request that is signed in its Authorization header.");

        // A listener would outlive the session, and strangers could take all listeners of the parent's user.
        if (request.Caller.Session is not null)
            throw S3Exception.AccessDenied("A session cannot listen for events.");

        string[] types = [.. request.EventTypes.Distinct().Select(EventNames.RequireKnown)];
        string prefix = S3Request.RequireKeyLength(request.Parameter("prefix") ?? "");
        string suffix = S3Request.RequireKeyLength(request.Parameter("suffix") ?? "");
        return new Subscription(key, request.BucketName is "" ? null : request.Bucket, new EventFilter(types, prefix, suffix))
        {
            Question = RequestAccess.AskForLater(request),
            FindRefusalAsync = question => access.FindRefusalAsync(request, question),

            // `mc mirror` and `mc watch` send the same user agent, but only `mc mirror` subscribes to bucket creation events.
            IsMirror = types.Contains(EventNames.BucketCreated) && IsFrom(request, "minio-go"),
        };
    }

    /// <summary>
    /// Returns whether this client needs ping messages to keep its connection alive. Other clients receive space characters, because they
    /// might mistake a ping for an event.
    /// </summary>
    /// <remarks>minio-js always gets pings, because after <c>stop()</c> it stays connected until it receives a line.</remarks>
    private static bool NeedsPings(S3Request request) => request.Number("ping") is not null || IsFrom(request, "minio-js");

    private static bool IsFrom(S3Request request, string library) =>
        request.Header("User-Agent")?.Contains($"{library}/", StringComparison.Ordinal) == true;

    /// <summary>Sends events, or a keep-alive if there are none. Returns false if the client has stopped reading.</summary>
    private async Task<bool> TrySendAsync(S3Request request, List<StoredEvent> events, CancellationToken cancellationToken)
    {
        if (events is [])
            request.Response.BodyWriter.Write(NeedsPings(request) ? EventJson.Ping : " "u8);
        foreach (StoredEvent stored in events)
            EventJson.WriteLine(request.Response.BodyWriter, stored, setup.Settings.Region);

        using CancellationTokenSource timeout = new(setup.Settings.Notifications.RequestTimeout, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return !(await request.Response.BodyWriter.FlushAsync(either.Token)).IsCompleted;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            request.Http.Abort();
            return false;
        }
    }

    private async Task RequireWebhookAsync(string target)
    {
        List<Backlog> backlogs = await catalog.QueryAsync(WebhookTable.ListBacklogsAsync);
        if (!webhooks.Knows(target) && !backlogs.Exists(backlog => backlog.Target == target))
            throw new S3Exception(404, "NoSuchWebhook", $"The server has no webhook named '{target}'.");
    }

    /// <summary>Changes the events that exist now, a page at a time, and returns their number. Newer events are left alone.</summary>
    private async Task<long> ChangeEventsAsync(
        S3Request request, string target, bool areSetAside, Func<SqlSession, string, long[], bool, Task> change)
    {
        (long after, long last, long count) = (0, await catalog.QueryAsync(EventFeedTable.ReadLastSequenceAsync), 0);
        while (await catalog.QueryAsync(db => db.ListSequencesAsync(target, areSetAside, (after, last), EventsPerPage)) is [_, ..] page)
        {
            await catalog.WriteAsync(db => change(db, target, page, areSetAside), request.Aborted);
            (after, count) = (page[^1], count + page.Length);
        }

        return count;
    }
}
