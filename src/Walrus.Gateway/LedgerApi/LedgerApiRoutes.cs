using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Http;
using Walrus.Core.Bcs;
using Walrus.Gateway.Evm;
using Walrus.Gateway.Http;
using Walrus.Ledger;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>Maps the routes of the ledger API (interfaces 2).</summary>
internal static class LedgerApiRoutes
{
    public static void MapLedgerApi(this IEndpointRouteBuilder routes, IServiceProvider services)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        NetworkClock clock = services.GetRequiredService<NetworkClock>();
        // Streams end when their listener closes. The process stops only after the listener's requests have finished.
        IHostApplicationLifetime lifetime = routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>();
        LedgerReads reads = new(replica, clock);
        LedgerHistory history = services.GetRequiredService<LedgerHistory>();
        TranscriptKeeper transcripts = services.GetRequiredService<TranscriptKeeper>();
        services.GetRequiredService<ClockDriver>().Transcripts = transcripts;
        new StateEndpoints(reads, transcripts).Map(routes);
        new EventsEndpoint(reads, history, new EventStream(replica, history, clock, lifetime.ApplicationStopping)).Map(routes);
        ActivatorUtilities.CreateInstance<BlockEndpoint>(services, reads).Map(routes);
        ActivatorUtilities.CreateInstance<ReceiptEndpoint>(services, reads).Map(routes);
        new ProofEndpoints(
            reads, services.GetRequiredService<AvailabilityProver>(), services.GetRequiredService<CheckpointKeeper>(), replica).Map(routes);
        new SubmitEndpoint(reads, replica, services.GetRequiredService<ILedgerOrderer>(), clock).Map(routes);
        ConsensusMonitor consensus = services.GetRequiredService<ConsensusMonitor>();
        new StatusEndpoints(reads, services.GetRequiredService<NetworkSurvey>(), consensus, clock).Map(routes);
        ActivatorUtilities.CreateInstance<HistoryEndpoint>(services, reads).Map(routes);
        ActivatorUtilities.CreateInstance<HolderEndpoints>(services, reads).Map(routes);
        new SimulateEndpoint(reads, replica, clock).Map(routes);
        new SourceEndpoints(reads, services).Map(routes);
    }

    /// <summary>
    /// Maps the routes that storage nodes also serve, so that followers and verifying clients need no gateway. Responses are BCS.
    /// </summary>
    public static void MapNodeLedgerApi(this IEndpointRouteBuilder routes, IServiceProvider services, LocalNode node)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        NetworkClock clock = services.GetRequiredService<NetworkClock>();
        LedgerReads reads = new(replica, clock) { IsNode = true };
        AvailabilityProver prover = services.GetRequiredService<AvailabilityProver>();
        new ProofEndpoints(reads, prover, services.GetRequiredService<CheckpointKeeper>(), replica).Map(routes);
        new SubmitEndpoint(reads, replica, services.GetRequiredService<ILedgerOrderer>(), clock).Map(routes);
        SourceEndpoints source = new(reads, services);
        source.Map(routes);
        source.MapSignature(routes, node);
        new StatementEndpoint(reads, replica, clock, node).Map(routes);
    }
}

/// <summary>
/// Implements the behavior that all ledger API routes share: waiting for <c>minHeight</c>, reading a consistent state of the local replica
/// and reporting its height, and returning errors in the JSON envelope.
/// </summary>
internal sealed class LedgerReads(LedgerReplica replica, NetworkClock clock)
{
    /// <summary>The query parameter, accepted by every read, that sets the minimum ledger height of the response.</summary>
    public const string MinHeight = "minHeight";

    private const string HeightHeader = "X-Walrus-Height";
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];
    private static readonly TimeSpan HeightTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether the routes are served by a storage node.</summary>
    public bool IsNode { get; init; }

    /// <summary>Maps a read route. The handler is called once the replica has reached the requested height.</summary>
    public void Map(IEndpointRouteBuilder routes, string path, Func<HttpContext, QueryReader, Task> handler) =>
        routes.MapMethods(path, Reading, Guard(async http =>
        {
            QueryReader query = new(http.Request.Query);
            if (query.LongNumber(MinHeight) is { } height
                && !await replica.WaitForHeightAsync(height, HeightTimeout, clock.Underlying, http.RequestAborted))
                throw Refusals.Ledger(
                    ErrorStatus.Unavailable, "HEIGHT_NOT_REACHED", $"block {height} did not arrive in {HeightTimeout.TotalSeconds:F0} s");
            await handler(http, query);
        }));

    /// <summary>Wraps a handler so that any refusal that it throws is sent as an error envelope.</summary>
    public RequestDelegate Guard(RequestDelegate handler) => async http =>
    {
        if (IsNode)
            http.Request.Headers.Accept = WalrusJson.BcsMediaType;
        try
        {
            await handler(http);
        }
        catch (RefusalException ex) when (!http.Response.HasStarted)
        {
            bool isUnknown = ex.StatusCode == StatusCodes.Status404NotFound && replica.MayBeOutdated;
            await RefuseAsync(http, isUnknown ? ToRefusal(new LedgerBehindException()) : ex);
        }
        catch (LedgerBehindException ex) when (!http.Response.HasStarted)
        {
            await RefuseAsync(http, ToRefusal(ex));
        }
    };

    /// <summary>
    /// Sends the record that <paramref name="find"/> returns. If there is none even after catching up with the journal, responds with 404.
    /// </summary>
    public async Task FindAsync(HttpContext http, Func<LedgerMachine, object?> find, string reason, string message)
    {
        if (await TryAnswerAsync(http, find))
            return;
        await replica.RequireCaughtUpAsync(http.RequestAborted);
        if (!await TryAnswerAsync(http, find))
            throw Refusals.Ledger(ErrorStatus.NotFound, reason, message);
    }

    /// <summary>
    /// Sends a record that is built under the replica's lock, so that it reflects one height. Returns false if there is no record.
    /// </summary>
    public async Task<bool> TryAnswerAsync(HttpContext http, Func<LedgerMachine, object?> find)
    {
        await replica.RequireRecentAsync(http.RequestAborted);
        (ulong height, object? body) = replica.Read(machine => (machine.Head.Height, find(machine)));
        if (body is null)
            return false;
        SetHeight(http, height);
        await http.RecordAsync(body);
        return true;
    }

    /// <summary>
    /// Sends a value as BCS if the client requests it, or otherwise as the JSON record that <paramref name="toRecord"/> returns.
    /// </summary>
    public static Task AnswerAsync<T>(HttpContext http, ulong height, T value, Func<T, object> toRecord) where T : IBcs<T>
    {
        SetHeight(http, height);
        return WantsBcs(http.Request) ? http.OctetsAsync(BcsFormat.ToBytes(value)) : http.RecordAsync(toRecord(value));
    }

    /// <summary>Returns whether the client requested BCS rather than JSON.</summary>
    public static bool WantsBcs(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains(WalrusJson.BcsMediaType, StringComparison.OrdinalIgnoreCase);

    public static void SetHeight(HttpContext http, ulong height) =>
        http.Response.Headers[HeightHeader] = height.ToString(CultureInfo.InvariantCulture);

    /// <summary>The current height of the replica.</summary>
    public ulong Height => replica.Read(static machine => machine.Head.Height);

    private static RefusalException ToRefusal(LedgerBehindException behind) =>
        Refusals.Ledger(ErrorStatus.Unavailable, LedgerBehindException.Reason, behind.Message);

    private async Task RefuseAsync(HttpContext http, RefusalException refused)
    {
        SetHeight(http, Height);
        if (refused.StatusCode == StatusCodes.Status503ServiceUnavailable)
            http.Response.Headers.RetryAfter = "1";
        await http.ErrorAsync(
            refused.Envelope ?? new(ErrorStatus.InvalidArgument, "INVALID_REQUEST", ErrorDomains.Ledger, refused.Message));
    }
}
