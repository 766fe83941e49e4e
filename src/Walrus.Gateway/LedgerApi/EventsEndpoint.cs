using System.Globalization;
using System.Text;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Ledger.Events;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>GET /v1/ledger/events</c>: returns a page of events in order or, for <c>text/event-stream</c>, a live stream from a given position.
/// </summary>
internal sealed class EventsEndpoint(LedgerReads reads, LedgerHistory history, EventStream stream)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/events", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        EventQuery events = new(query);
        ulong? from = query.LongNumber("from");
        // Only GET starts a stream. A HEAD request would otherwise wait for a stream that never ends.
        if (HttpMethods.IsGet(http.Request.Method)
            && http.Request.Headers.Accept.ToString().Contains(EventStream.MediaType, StringComparison.OrdinalIgnoreCase))
        {
            await stream.FollowAsync(http, events, from);
            return;
        }

        (List<LedgerEvent> page, ulong next) =
            await events.PageAsync(history, from ?? history.First, query.Limit(DefaultLimit), http.RequestAborted);
        LedgerEventBody[] found = [.. page.Select(LedgerJson.Of)];
        await reads.TryAnswerAsync(http, machine => new EventPageBody(found, next, machine.NextEventPosition));
    }
}

/// <summary>A query for all events, or for events of certain kinds.</summary>
internal sealed class EventQuery
{
    /// <summary>The maximum number of events that one request scans for the requested kinds.</summary>
    private const int MaxScanned = 4096;

    private readonly HashSet<EventKind>? _kinds;

    public EventQuery(QueryReader query)
    {
        if (query.Text("kind") is not { } text)
            return;
        _kinds = [.. text.Split(',')
            .Select(static name => Enum.TryParse(name, out EventKind kind) && Enum.IsDefined(kind) && !char.IsAsciiDigit(name[0])
                ? kind
                : throw RefusalException.Malformed($"'{name}' is not a kind of event"))];
    }

    /// <summary>Returns up to <paramref name="limit"/> events starting at a position, and the position of the next page.</summary>
    /// <exception cref="RefusalException">The events are not retained by this process, or cannot be read.</exception>
    public async Task<(List<LedgerEvent> Events, ulong Next)> PageAsync(
        LedgerHistory history, ulong from, int limit, CancellationToken cancellationToken)
    {
        List<LedgerEvent> page = [];
        ulong next = from;
        foreach (LedgerEvent item in await ReadAsync(history, from, _kinds is null ? limit : MaxScanned, cancellationToken))
        {
            if (page.Count == limit)
                break;
            next = item.Position + 1;
            if (_kinds is null || _kinds.Contains(item.Body.Kind))
                page.Add(item);
        }

        return (page, next);
    }

    private static async Task<IReadOnlyList<LedgerEvent>> ReadAsync(
        LedgerHistory history, ulong from, int limit, CancellationToken cancellationToken)
    {
        try
        {
            return await history.ReadAsync(from, limit, cancellationToken);
        }
        catch (EventsNotKeptException exception)
        {
            throw Refusals.Ledger(
                ErrorStatus.NotFound, "EVENTS_NOT_KEPT",
                $"events before position {exception.First} are not kept here; ask another gateway, or replay the blocks");
        }
        catch (EventsUnreadableException exception)
        {
            throw Unreadable(exception);
        }
    }

    /// <summary>Creates the error for a damaged event log.</summary>
    public static RefusalException Unreadable(EventsUnreadableException failure) =>
        Refusals.Ledger(ErrorStatus.Internal, "EVENTS_UNREADABLE", failure.Message);
}

/// <summary>
/// Streams live events. Each event's id is its position, so a client that reconnects with <c>Last-Event-ID</c> misses none. A slow client
/// blocks nothing: it reads retained events at its own pace, and is disconnected if they are no longer retained.
/// </summary>
internal sealed class EventStream(LedgerReplica replica, LedgerHistory history, NetworkClock clock, CancellationToken stopping)
{
    public const string MediaType = "text/event-stream";

    private const int Together = 256;
    private const int MaxStreams = 256;
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    private readonly ConcurrencyLimiter _streams = Limiters.Create(MaxStreams);

    /// <summary>
    /// Streams events after <c>Last-Event-ID</c> if it is present, otherwise from <paramref name="from"/>, otherwise from now.
    /// </summary>
    public async Task FollowAsync(HttpContext http, EventQuery events, ulong? from)
    {
        ulong position = LastEventId(http.Request) is { } last
            ? last + 1
            : from ?? replica.Read(static machine => machine.NextEventPosition);
        // Read once before the response starts, so that a failure can still be returned as an error.
        _ = await events.PageAsync(history, position, 1, http.RequestAborted);
        using IDisposable lease = _streams.TryEnter()
            ?? throw Refusals.Ledger(
                ErrorStatus.ResourceExhausted, "TOO_MANY_STREAMS", "too many event streams are open; try again later");

        try
        {
            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
            await SendAsync(http, events, position, end.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested || http.RequestAborted.IsCancellationRequested)
        {
            // The client disconnected or the process is stopping. These are the normal ways for a stream to end.
        }
    }

    private async Task SendAsync(HttpContext http, EventQuery events, ulong position, CancellationToken end)
    {
        LedgerReads.SetHeight(http, replica.Read(static machine => machine.Head.Height));
        http.Response.ContentType = MediaType;
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.WriteAsync(": walrus ledger events\n\n", end);
        await http.Response.Body.FlushAsync(end);
        while (true)
        {
            Task moved = replica.NextMove();
            (List<LedgerEvent> page, ulong next) = await PageAsync(events, position, end);
            bool atEnd = next == position;
            position = next;
            if (page.Count > 0)
                await http.Response.WriteAsync(Format(page), end);
            else if (atEnd && await Task.WhenAny(moved, Task.Delay(Heartbeat, clock.Underlying, end)) != moved)
                await http.Response.WriteAsync(": heartbeat\n\n", end);
            end.ThrowIfCancellationRequested();
            await http.Response.Body.FlushAsync(end);
        }
    }

    private async Task<(List<LedgerEvent> Page, ulong Next)> PageAsync(EventQuery events, ulong position, CancellationToken end)
    {
        try
        {
            return await events.PageAsync(history, position, Together, end);
        }
        catch (RefusalException exception)
        {
            // The response has already started, so abort the connection. The client gets the reason when it reconnects.
            throw new IOException(exception.Message);
        }
    }

    private static string Format(List<LedgerEvent> page)
    {
        StringBuilder text = new();
        foreach (LedgerEvent item in page)
        {
            string json = Encoding.UTF8.GetString(WalrusJson.ToUtf8(writer => ApiJson.Write(writer, LedgerJson.Of(item))));
            text.Append(CultureInfo.InvariantCulture, $"id: {item.Position}\nevent: {item.Body.Kind}\ndata: {json}\n\n");
        }

        return text.ToString();
    }

    private static ulong? LastEventId(HttpRequest request)
    {
        string text = request.Headers["Last-Event-ID"].ToString();
        if (text.Length == 0)
            return null;
        return ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong last) && last < ulong.MaxValue
            ? last
            : throw RefusalException.Malformed("'Last-Event-ID' must be the position of an event");
    }
}
