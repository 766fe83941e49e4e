using System.Globalization;
using System.Text;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Events;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>GET /v1/ledger/events</c>: a page of events in order, or, as <c>text/event-stream</c>, all from a position on, live.
/// </summary>
internal sealed class EventsEndpoint(LedgerReads reads, LedgerHistory history, EventStream stream)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/events", AnswerAsync);

    private async Task AnswerAsync(HttpContext http, QueryReader query)
    {
        EventQuery events = new(query);
        ulong? from = query.LongNumber("from");
        // A stream has no headers worth waiting for its end.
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

/// <summary>Which events are asked for: all, or some kinds.</summary>
internal sealed class EventQuery
{
    /// <summary>How many events one answer looks through for the kinds that are wanted.</summary>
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

    /// <summary>Up to <paramref name="limit"/> events from a position on, and the position to continue from.</summary>
    /// <exception cref="RefusalException">They are not kept here, or cannot be read.</exception>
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
        catch (EventsNotKeptException gone)
        {
            throw Refusals.Ledger(
                ErrorStatus.NotFound, "EVENTS_NOT_KEPT",
                $"events before position {gone.First} are not kept here; ask another gateway, or replay the blocks");
        }
        catch (EventsUnreadableException unreadable)
        {
            throw Unreadable(unreadable);
        }
    }

    /// <summary>The refusal when the log of events is damaged.</summary>
    public static RefusalException Unreadable(EventsUnreadableException failure) =>
        Refusals.Ledger(ErrorStatus.Internal, "EVENTS_UNREADABLE", failure.Message);
}

/// <summary>
/// Events as they happen, each with its position as the id, so that a client that reconnects with <c>Last-Event-ID</c> misses none. A slow
/// reader holds up nothing: it is sent what is kept when it is ready for more, and cut off when that is gone.
/// </summary>
internal sealed class EventStream(LedgerReplica replica, LedgerHistory history, NetworkClock clock, CancellationToken stopping)
{
    public const string MediaType = "text/event-stream";

    private const int Together = 256;
    private const int MaxStreams = 256;
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    private readonly ConcurrencyLimiter _streams = Limiters.Create(MaxStreams);

    /// <summary>Follows from the event after <c>Last-Event-ID</c>, else from <paramref name="from"/>, else from now on.</summary>
    public async Task FollowAsync(HttpContext http, EventQuery events, ulong? from)
    {
        ulong position = LastEventId(http.Request) is { } last
            ? last + 1
            : from ?? replica.Read(static machine => machine.NextEventPosition);
        // Refused before the answer begins, if it must be.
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
            // The client left, or this process stops: a stream has no other end.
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
        catch (RefusalException gone)
        {
            // The answer has started: a broken connection tells the client, who learns the reason when it comes back.
            throw new IOException(gone.Message);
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
