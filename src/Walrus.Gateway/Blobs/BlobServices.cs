using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Blobs.Storing;
using Walrus.Gateway.Collections;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Blobs;

/// <summary>
/// The services that a process needs to read and store blobs: the blocklist, memory budgets, caches and node reputation. All roles share
/// one instance, so each limit applies to the whole process and a failed node is detected only once.
/// </summary>
internal sealed class BlobServices
{
    public BlobServices(IServiceProvider services, GatewaySettings settings)
    {
        TimeProvider time = Get<NetworkClock>().Underlying;
        BlobReader reader = Get<BlobReader>();
        MemoryBudget quiltMemory = new(settings.Reading.QuiltMemory, time);

        Blocklist = services.GetService<Blocklist>() ?? OpenBlocklist(services, settings);
        Quilts = new QuiltFiles(Get<StorageNodeClients>(), Get<SliverRecoverer>(), quiltMemory, Get<BoundedWork>(), time)
        {
            Reputation = reader.Reputation,
        };
        Aggregator = new Aggregator(
            Get<LedgerReplica>(), Get<ReadingCommittees>(), reader, Quilts, Get<ReadPause>(), Get<RequestEvidence>(), Blocklist)
        {
            MaxBlobSize = settings.Reading.MaxBlobSize,
        };
        Pieces = new BlobPieces(Aggregator);
        Collections = new OpenCollections(Aggregator, Pieces);
        Aggregator unfiltered = Aggregator.Unfiltered();
        bool hasFilter = Blocklist is not null || Aggregator.MaxBlobSize is not null;
        UnfilteredCollections = hasFilter ? new OpenCollections(unfiltered, Pieces.Through(unfiltered)) : Collections;
        Publishers = new Publishers(services, settings, Blocklist);

        T Get<T>() where T : notnull => services.GetRequiredService<T>();
    }

    public Blocklist? Blocklist { get; }

    public QuiltFiles Quilts { get; }

    public Aggregator Aggregator { get; }

    public BlobPieces Pieces { get; }

    public OpenCollections Collections { get; }

    /// <summary>Ignores the operator's blocklist and size limit. Use it to list a collection's blobs, never to serve files.</summary>
    public OpenCollections UnfilteredCollections { get; }

    public Publishers Publishers { get; }

    public static void Register(IServiceCollection services, GatewaySettings settings)
    {
        services.AddSingleton(settings).AddSingleton<BlobServices>();
        services.AddRenewals();
        if (settings.Reading.Blocklist is not null)
            services.AddSingleton(provider => OpenBlocklist(provider, settings)!).AddJob<BlocklistCheck>();

        // Registered separately for the dashboard, which does not reference this project.
        services.AddSingleton(static provider => provider.GetRequiredService<BlobServices>().Quilts);
    }

    private static Blocklist? OpenBlocklist(IServiceProvider services, GatewaySettings settings) => settings.Reading.Blocklist is { } file
        ? new Blocklist(file, settings.Sites, services.GetRequiredService<ILogger<Blocklist>>())
        : null;
}
