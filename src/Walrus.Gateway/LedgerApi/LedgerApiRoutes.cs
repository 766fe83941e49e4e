using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Grains.Challenges;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Gateway.LedgerApi;

/// <summary>Maps the routes of the ledger API (interfaces 2).</summary>
internal static class LedgerApiRoutes
{
    public static void MapLedgerApi(this IEndpointRouteBuilder routes, IServiceProvider services)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        NetworkClock clock = services.GetRequiredService<NetworkClock>();
        IHostApplicationLifetime lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        LedgerReads reads = new(replica, clock);
        LedgerHistory history = services.GetRequiredService<LedgerHistory>();
        new StateEndpoints(reads, services.GetRequiredService<TranscriptKeeper>()).Map(routes);
        new EventsEndpoint(reads, history, new EventStream(replica, history, clock, lifetime.ApplicationStopping)).Map(routes);
        new BlockEndpoint(reads, replica, services.GetRequiredService<LedgerArchive>(), history).Map(routes);
        new ProofEndpoints(reads, services.GetRequiredService<AvailabilityProver>(), services.GetRequiredService<CheckpointKeeper>(), replica).Map(routes);
        new SubmitEndpoint(reads, replica, services.GetRequiredService<ILedgerOrderer>(), clock).Map(routes);
        new SimulateEndpoint(reads, replica, clock).Map(routes);
    }
}
