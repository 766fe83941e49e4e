using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Rewinding;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Notifications;
using Walrus.S3.Protocol;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Endpoints;
using Walrus.S3.Protocol.Requests;
using Walrus.S3.Recovery;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Storage.Spooling;

namespace Walrus.S3;

/// <summary>Registers the layers of S3, from the lowest to the highest. The host serves <see cref="S3Api"/>.</summary>
internal static class S3Services
{
    /// <summary>Jobs start in the order of their registration, and stop in reverse.</summary>
    public static void AddS3(this IServiceCollection services, S3Setup setup, DatabaseStatus database)
    {
        services.AddSingleton(setup);
        services.AddCatalog(setup);
        services.AddAccess();
        services.AddBlobs();
        services.AddContent(setup);
        services.AddLocks();
        services.AddMoves();
        services.AddSnapshots();
        services.AddCleanup();
        services.AddAudits();
        services.AddMonitors();
        services.AddRenewals();
        services.AddMaintenance(setup);
        services.AddRecovery(setup, database);
        services.AddNotifications();
        services.AddEndpoints();
        services.AddPipeline(setup);
    }

    private static void AddCatalog(this IServiceCollection services, S3Setup setup)
    {
        services.AddSingleton<CatalogDatabase>();
        services.AddSingleton<ProgressTable>();
        services.AddSingleton<ChangeGate>();
        services.AddSingleton<UpgradeGate>();
        if (setup.Cluster is not null)
            services.AddSingleton<CommitGuard>();
        services.AddSingleton<ISqlEngine>(_ => setup.PostgresConnection is { } connection
            ? new PostgresEngine(connection)
            : new SqliteEngine(setup.Folder) { RoomForLongLog = setup.Settings.InlinesLoneFiles ? 1L << 30 : null });
    }

    private static void AddAccess(this IServiceCollection services)
    {
        services.AddSingleton<AccessKeys>();
        services.AddSingleton<SessionTokens>();
        services.AddSingleton<DerivedRootKey>();
        services.AddHostedService<DeclaredKeyWarnings>();
    }

    private static void AddBlobs(this IServiceCollection services)
    {
        services.AddSingleton<BlobAccount>();
        services.AddSingleton<BlobNetwork>();
        services.AddSingleton<BlobSizes>();
        services.AddSingleton<CertifiedBlobs>();
        services.AddSingleton<ColumnStores>();
        services.AddSingleton<WorkingDisks>();
        services.AddSingleton<SpareSpace>();
        services.AddSingleton<StoreBudget>();
        services.AddSingleton<DiskRoom>();
    }

    private static void AddContent(this IServiceCollection services, S3Setup setup)
    {
        services.TryAddSingleton(new SpoolSpace(setup.SpoolFolder, setup.Gateway.EncodeMemory / 8, setup.Gateway.Limits.SpoolBytes));
        services.AddSingleton<ContentStore>();
        services.AddSingleton<ContentReader>();
        services.AddSingleton<QuiltBatcher>();
        services.AddSingleton<Relay>();
        services.AddSingleton<Traffic>();
        services.AddSingleton<BlobWriter, UploadWriter>();
    }

    private static void AddLocks(this IServiceCollection services)
    {
        services.AddSingleton<LockTerms>();
        services.AddSingleton<PermanentBlobs>();
        services.AddSingleton<RecordWriter>();
        services.AddSingleton<VersionLocker>();
        services.AddSingleton<LockedRestore>().AddSingleton<RecordOrder>();
    }

    private static void AddMoves(this IServiceCollection services)
    {
        services.AddSingleton<MovePause>();
        services.AddSingleton<MoveWriter>();
        services.AddSingleton<ExtentMover>();
        services.AddSingleton<FilePacker>();
        services.AddSingleton<FallbackUnpacker>();
        services.AddSingleton<BlobRewriter>();
        services.AddSingleton<BlobMerger>();
        services.AddSingleton<BucketConverter>();
        services.AddSingleton<SharingCheck>();
    }

    private static void AddSnapshots(this IServiceCollection services)
    {
        services.AddSingleton<CatalogSnapshots>();
        services.AddSingleton<SnapshotIndex>();
        services.AddSingleton<SnapshotReader>();
        services.AddSingleton<SnapshotRetention>();
        services.AddSingleton<SnapshotRestore>();
        services.AddSingleton<LossAcceptance>();
        services.AddSingleton<ErasedSnapshots>();
        services.AddSingleton<CatalogFence>();
        services.AddSingleton<BackupHolds>();
        services.AddSingleton<BackupRuns>();
        services.AddSingleton<HoldRecovery>();
    }

    private static void AddCleanup(this IServiceCollection services)
    {
        services.AddSingleton<BlobDeleter>();
        services.AddSingleton<ExpiredKeys>();
        services.AddSingleton<BlobReuse>();
        services.AddSingleton<RoomMaker>();
        services.AddSingleton<DiskRelief>();
        services.AddSingleton<UnneededBlobs>();
        services.AddJob<NeedReporter>().AddSingleton<IUnneededBlobs>(static provider => provider.GetRequiredService<NeedReporter>());
    }

    private static void AddAudits(this IServiceCollection services)
    {
        services.AddSingleton<Reconciler>();
        services.AddSingleton<AccountEvents>();
        services.AddSingleton<BlobComparison>();
        services.AddSingleton<RestoreCheck>();
        services.AddTransient<Verifier>();
        services.AddTransient<ContentAudit>();
        services.AddTransient<SliverCensus>();
        services.AddSingleton<Func<SliverCensus>>(static provider => provider.GetRequiredService<SliverCensus>);
    }

    private static void AddMonitors(this IServiceCollection services)
    {
        services.AddSingleton<S3Metrics>();
        services.AddSingleton<S3Health>();
        services.AddSingleton<BackupMonitor>();
        services.AddOutlook<S3Outlook>();
        services.AddOutlook<BucketMonitor>();
        services.AddOutlook<KeyMonitor>();
        services.AddOutlook<CalendarMonitor>();
        services.AddOutlook<BlobExpiryOutlook>();
    }

    private static void AddRenewals(this IServiceCollection services)
    {
        services.AddSingleton<BlobRenewals>();
        services.AddSingleton<RescueRenewals>();
        services.AddJob<RenewalDriver>();
    }

    private static void AddMaintenance(this IServiceCollection services, S3Setup setup)
    {
        services.AddSingleton<BlobMaintenance>();
        services.AddSingleton<ObjectMaintenance>();
        services.AddSingleton<Rewinder>();
        services.AddSingleton<BucketTasks>();
        services.AddSingleton<SharedTasks>();
        services.AddJob<MaintenanceDriver>();
        if (setup.Settings.InlinesLoneFiles)
            services.AddJob<PackingDriver>();
        if (setup is { Settings.InlinesLoneFiles: true, PostgresConnection: not null })
            services.AddJob<ExtentVacuum>();
        if (setup.Settings.Buckets.Count > 0)
            services.AddJob<DeclaredBuckets>();
        if (setup.Settings.RootKey is not null)
            services.AddJob<RootKeyReplacement>();
    }

    private static void AddRecovery(this IServiceCollection services, S3Setup setup, DatabaseStatus database)
    {
        services.AddSingleton<NameSteps>();
        if (new RecoveredNames(setup.Folder).Exists)
            services.AddJob<NameRecovery>();
        if (database.PendingRecovery is not null)
            services.AddJob<CatalogRecovery>();
    }

    private static void AddNotifications(this IServiceCollection services)
    {
        services.AddSingleton<WebhookClient>();
        services.AddJob<WebhookDriver>();
        services.AddJob<WebhookMonitor>();
        services.AddOutlook<WebhookMonitor>();
        services.AddJob<EventFeed>();
    }

    private static void AddEndpoints(this IServiceCollection services)
    {
        services.AddSingleton<BucketEndpoints>();
        services.AddSingleton<BucketSettingEndpoints>();
        services.AddSingleton<ListEndpoints>();
        services.AddSingleton<ReadEndpoints>();
        services.AddSingleton<WriteEndpoints>();
        services.AddSingleton<LockingWrites>();
        services.AddSingleton<MultipartEndpoints>();
        services.AddSingleton<PartReceiver>();
        services.AddSingleton<FormEndpoint>();
        services.AddSingleton<DeleteEndpoints>();
        services.AddSingleton<ObjectSettingEndpoints>();
        services.AddSingleton<LockEndpoints>();
        services.AddSingleton<UndoEndpoints>();
        services.AddSingleton<NotificationEndpoints>();
        services.AddSingleton<KeyEndpoints>();
        services.AddSingleton<SessionEndpoint>();
        services.AddSingleton<ManagementEndpoints>();
        services.AddSingleton<BackupEndpoints>();
        services.AddSingleton<StatusEndpoint>();
        services.AddSingleton<WebsiteEndpoint>();
        services.AddSingleton<MinioProbes>();
    }

    private static void AddPipeline(this IServiceCollection services, S3Setup setup)
    {
        services.AddSingleton<S3Api>();
        services.AddSingleton<S3Routes>();
        services.AddSingleton<Authenticator>();
        services.AddSingleton<RequestAccess>();
        services.AddSingleton<RequestBudget>();
        services.AddSingleton<MisplacedBuckets>();
        services.AddSingleton<CrossOrigin>();
        services.AddSingleton<RequestLog>();
        if (setup.Settings.RequestLog is not null)
            services.AddJob<RequestLog>();
    }

    private static void AddOutlook<TSource>(this IServiceCollection services) where TSource : class, IOutlookSource
    {
        services.TryAddSingleton<TSource>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<TSource>());
    }
}
