using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Walrus.Grains.Jobs;
using Walrus.Grains.Outlook;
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
using Walrus.Storage.Spooling;

namespace Walrus.S3;

/// <summary>Registers the layers of S3, from the lowest to the highest. The host serves <see cref="S3Api"/>.</summary>
internal static class S3Services
{
    public static void AddS3(this IServiceCollection services, S3Setup setup)
    {
        services.TryAddSingleton(new SpoolSpace(setup.SpoolFolder, setup.Gateway.EncodeMemory / 8, setup.Gateway.Limits.SpoolBytes));
        services.AddSingleton(setup).AddSingleton<S3Metrics>().AddSingleton<AccessKeys>().AddHostedService<DeclaredKeyWarnings>();

        services.AddSingleton<UpgradeGate>().AddSingleton<CatalogDatabase>().AddSingleton<ISqlEngine>(
            _ => setup.PostgresConnection is { } connection
                ? new PostgresEngine(connection)
                : new SqliteEngine(setup.Folder) { RoomForLongLog = setup.Settings.InlinesLoneFiles ? 1L << 30 : null });

        services.AddSingleton<BlobAccount>().AddSingleton<SpareSpace>().AddSingleton<BlobNetwork>().AddSingleton<StoreBudget>();
        services.AddSingleton<QuiltBatcher>().AddSingleton<ContentStore>().AddSingleton<ContentReader>().AddSingleton<Relay>();
        services.AddSingleton<LockTerms>().AddSingleton<PermanentBlobs>().AddSingleton<BlobSizes>().AddSingleton<ColumnStores>();
        services.AddSingleton<Traffic>().AddSingleton<DiskRoom>().AddSingleton<WorkingDisks>();

        services.AddSingleton<MovePause>().AddSingleton<MoveWriter>().AddSingleton<BlobWriter, UploadWriter>();
        services.AddSingleton<ExtentMover>().AddSingleton<BucketConverter>().AddSingleton<SharingCheck>().AddSingleton<BlobMerger>();
        services.AddSingleton<FilePacker>().AddSingleton<BlobRewriter>().AddSingleton<RoomMaker>().AddSingleton<HoldRecovery>();
        services.AddSingleton<FallbackUnpacker>();
        services.AddSingleton<SnapshotIndex>().AddSingleton<CatalogSnapshots>().AddSingleton<BlobMaintenance>().AddSingleton<Reconciler>();
        services.AddSingleton<CatalogFence>().AddSingleton<SnapshotRetention>().AddSingleton<SnapshotRestore>();
        services.AddSingleton<ErasedSnapshots>().AddSingleton<UnneededBlobs>().AddJob<NeedReporter>();
        services.AddSingleton<ProgressTable>().AddSingleton<AccountEvents>().AddSingleton<BlobComparison>().AddSingleton<BackupHolds>();
        services.AddSingleton<SnapshotReader>().AddSingleton<BlobDeleter>().AddSingleton<S3Health>();
        services.AddTransient<Verifier>().AddTransient<ContentAudit>().AddTransient<SliverCensus>();
        services.AddSingleton<BlobReuse>().AddSingleton<Func<SliverCensus>>(static provider => provider.GetRequiredService<SliverCensus>);
        services.AddSingleton<ObjectMaintenance>().AddSingleton<RecordWriter>().AddSingleton<VersionLocker>().AddSingleton<LockedRestore>();
        services.AddSingleton<S3Outlook>().AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<S3Outlook>());
        services.AddSingleton<BucketMonitor>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<BucketMonitor>());
        services.AddSingleton<KeyMonitor>().AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<KeyMonitor>());
        services.AddSingleton<CalendarMonitor>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<CalendarMonitor>());
        services.AddSingleton<BlobExpiryOutlook>().AddSingleton<RescueRenewals>().AddSingleton<DiskRelief>().AddSingleton<RestoreCheck>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<BlobExpiryOutlook>());
        services.AddSingleton<BucketTasks>().AddSingleton<SharedTasks>();
        services.AddSingleton<BlobRenewals>().AddJob<RenewalDriver>().AddJob<MaintenanceDriver>();
        if (setup.Settings.InlinesLoneFiles)
            services.AddJob<PackingDriver>();
        if (setup.Settings.Buckets.Count > 0)
            services.AddJob<DeclaredBuckets>();

        services.AddSingleton<ChangeGate>().AddSingleton<NameSteps>();
        if (new RecoveredNames(setup.Folder).Exists)
            services.AddJob<NameRecovery>();

        services.AddSingleton<WebhookClient>().AddJob<WebhookDriver>();
        services.AddJob<WebhookMonitor>().AddJob<EventFeed>();
        services.AddSingleton<IOutlookSource>(static provider => provider.GetRequiredService<WebhookMonitor>());

        services.AddSingleton<Authenticator>().AddSingleton<BucketEndpoints>().AddSingleton<ListEndpoints>().AddSingleton<ReadEndpoints>();
        services.AddSingleton<PartReceiver>().AddSingleton<WriteEndpoints>().AddSingleton<MultipartEndpoints>();
        services.AddSingleton<DeleteEndpoints>().AddSingleton<FormEndpoint>().AddSingleton<CrossOrigin>().AddSingleton<MinioProbes>();
        services.AddSingleton<BucketSettingEndpoints>().AddSingleton<ObjectSettingEndpoints>().AddSingleton<LockEndpoints>();
        services.AddSingleton<ManagementEndpoints>().AddSingleton<RequestBudget>().AddSingleton<RequestAccess>();
        services.AddSingleton<MisplacedBuckets>().AddSingleton<RequestLog>();
        if (setup.Settings.RequestLog is not null)
            services.AddJob<RequestLog>();
        services.AddSingleton<NotificationEndpoints>().AddSingleton<KeyEndpoints>();
        services.AddSingleton<Rewinder>().AddSingleton<UndoEndpoints>();
        services.AddSingleton<StatusEndpoint>().AddSingleton<WebsiteEndpoint>().AddSingleton<S3Routes>().AddSingleton<S3Api>();
    }
}
