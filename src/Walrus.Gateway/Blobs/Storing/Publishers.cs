using System.Diagnostics.Metrics;
using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Buffers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Publishing;
using Walrus.Gateway.Relaying;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Accounts;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Blobs.Storing;

/// <summary>Creates publishers for accounts. All publishers share the memory for encoding and the limit on concurrent uploads.</summary>
internal sealed class Publishers
{
    private readonly IServiceProvider _services;
    private readonly Blocklist? _blocklist;
    private readonly TimeProvider _time;
    private readonly ConcurrencyLimiter _limiter;
    private readonly BlobUploader _uploader, _serialUploader;

    public Publishers(IServiceProvider services, GatewaySettings settings, Blocklist? blocklist)
    {
        (_services, _blocklist) = (services, blocklist);
        _time = Get<NetworkClock>().Underlying;
        _limiter = Limiters.Create(settings.Limits.Stores, waiting: int.MaxValue);

        // With a working limit below the budget, a large upload waits for its turn instead of being encoded twice.
        long workingBytes = Math.Min(Environment.ProcessorCount * (120L << 20), settings.EncodeMemory - settings.EncodeMemory / 16);
        MemoryBudget memory = new(settings.EncodeMemory, _time) { WorkingBytes = workingBytes };
        long parityBytes = MemoryPlan.Current.ParityBytes(Math.Min(Environment.ProcessorCount, settings.Limits.Stores));
        BlobUploaderOptions options = services.GetService<BlobUploaderOptions>() ?? new BlobUploaderOptions
        {
            BackgroundTimeout = TimeSpan.FromSeconds(30),
            // Background uploads can hold a quarter of the budget for as long as a batch may wait for memory.
            BatchBytes = Math.Min(new BlobUploaderOptions().BatchBytes, settings.EncodeMemory - settings.EncodeMemory / 4),
            ParityBytes = parityBytes,
            BorrowedParityBytes = Math.Min(MemoryPlan.MaxParityBytes - parityBytes, settings.EncodeMemory),
            WaitsForStoppedNodes = services.GetService<GatewayParts>()?.Development is null,
        };
        _uploader = CreateUploader(memory, options);
        _serialUploader = CreateUploader(memory, options with { BackgroundTimeout = TimeSpan.Zero });
    }

    /// <summary>Uploads blobs that are already paid for, and leaves no upload running in the background.</summary>
    public BlobUploader SerialUploader => _serialUploader;

    public Publisher For(Ed25519Account payer, bool burnsAfterStore = false) => Create(payer, _uploader, burnsAfterStore);

    /// <summary>
    /// Creates a publisher without background uploads, so that a series of large blobs keeps only one blob's slivers in memory at a time.
    /// </summary>
    public Publisher SerialFor(Ed25519Account payer) => Create(payer, _serialUploader, burnsAfterStore: false);

    /// <summary>Creates a relay, which uploads blobs that its clients have paid for.</summary>
    public UploadRelay CreateRelay() =>
        new(Get<LedgerReplica>(), Get<CommitteeDirectory>(), _uploader, _limiter, Get<ILogger<UploadRelay>>(), _blocklist);

    private Publisher Create(Ed25519Account payer, BlobUploader uploader, bool burnsAfterStore)
    {
        BlobGrains grains = ActivatorUtilities.CreateInstance<BlobGrains>(_services);
        return new Publisher(
            payer, grains.For, Get<LedgerReplica>(), Get<ILedgerOrderer>(), Get<CommitteeDirectory>(),
            Get<AccountSubmitters>(), uploader, new HolderProbe(Get<StorageNodeClients>()), _limiter, _time,
            Get<ILogger<Publisher>>(), _blocklist)
        {
            BurnsAfterStore = burnsAfterStore,
        };
    }

    private BlobUploader CreateUploader(MemoryBudget memory, BlobUploaderOptions options) => new(
        Get<StorageNodeClients>(), memory, Get<BoundedWork>(), _time, options,
        verifier: Get<LedgerFounding>().Signatures, meters: Get<IMeterFactory>())
    {
        Known = Get<BlobReader>().Known,
        OnNodeFailure = Get<RequestEvidence>().NoteFailedUpload,
        OnNoQuorum = Get<RequestEvidence>().NoteFailedRequest,
        // This process executes the block too. Unless the orderer vouches for the certificate, it is best verified during the upload.
        VerifiesOwnSignatures = () => Get<LedgerReplica>().IsLed || Get<LedgerFounding>().Signatures is not RememberingAggregateVerifier
        {
            Vouchers: not null,
        },
    };

    private T Get<T>() where T : notnull => _services.GetRequiredService<T>();
}
