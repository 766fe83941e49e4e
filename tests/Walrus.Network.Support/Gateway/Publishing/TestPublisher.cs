using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;
using Walrus.Gateway.Batching;
using Walrus.Gateway.Publishing;
using Walrus.Gateway.Resuming;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Http;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Spooling;
using Walrus.Testing;

namespace Walrus.Network.Support.Gateway.Publishing;

/// <summary>A publisher on a test network, with hooks that let a test intercept each step of an upload.</summary>
internal sealed class TestPublisher : ILedgerOrderer
{
    private readonly WalrusNetwork _network;
    private readonly ILedgerOrderer _ledger;
    private int _registrations;
    private int _certificates;

    /// <param name="hasNodeKeys">Whether the publisher belongs to the nodes' cluster, and so may sign for them.</param>
    public TestPublisher(
        WalrusNetwork network, Func<HttpRequestMessage, Task<HttpResponseMessage?>>? look = null, BlobUploaderOptions? options = null,
        TimeProvider? time = null, SilentProcesses? silent = null, bool hasNodeKeys = false)
    {
        _network = network;
        IServiceProvider services = network.Services(0);
        IGrainFactory grains = services.GetRequiredService<IGrainFactory>();
        CommitteeDirectory committees = services.GetRequiredService<CommitteeDirectory>();
        BoundedWork work = services.GetRequiredService<BoundedWork>();
        Account = services.GetRequiredService<ProcessAccount>().Account;
        WatchedConnector way =
            new(services.GetRequiredService<IStorageNodeConnector>(), look ?? (static _ => Task.FromResult<HttpResponseMessage?>(null)));
        StorageNodeClients clients = new(way, new RedStuffParameters(network.LedgerGenesis.Shards), TimeProvider.System)
        {
            Locate = id => hasNodeKeys && committees.Locate(id) is { } member ? WithNetworkKey(member) : null,
            FindClusterKey = (node, _) => network.Keys.Protocol(node),
        };
        BlobUploader uploader = new(
            clients,
            new MemoryBudget(64 << 20, TimeProvider.System),
            work,
            TimeProvider.System,
            options);
        _ledger = services.GetRequiredService<ILedgerOrderer>();
        Publisher = new Publisher(
            Account,
            id => WrapGrain(grains.GetGrain<IBlobStoreGrain>(IBlobStoreGrain.KeyPrefix + Activation + id)),
            network.Ledger,
            this,
            committees,
            services.GetRequiredService<AccountSubmitters>(),
            uploader,
            new HolderProbe(clients),
            Limiters.Create(8, waiting: int.MaxValue),
            time ?? TimeProvider.System,
            NullLogger<Publisher>.Instance)
        {
            Silent = silent ?? services.GetRequiredService<SilentProcesses>(),
        };
    }

    private static CommitteeMember WithNetworkKey(CommitteeMember member) =>
        new(member.NodeId, member.Name, member.Url, member.PublicKey, member.Shards) { NetworkKey = new byte[] { 1 } };

    /// <summary>Creates the HTTP endpoints for this publisher.</summary>
    public PublisherEndpoints Endpoints(UploadIntake intake, ILogger logger)
    {
        StoreGuard guard = new(logger);
        ResumableUploads uploads = new("nowhere", "", new SpoolSpace("nowhere"), TimeProvider.System);
        return new PublisherEndpoints(
            Publisher, intake, guard, new ResumableEndpoints(Publisher, intake, uploads, guard, gate: null),
            new UploadBatches(Publisher, TimeSpan.Zero, TimeProvider.System));
    }

    /// <summary>Submits a command from the paying account.</summary>
    public Task<TransactionEffects> SubmitAsync(Command command) => SubmitAsync(new TransactionBuilder().Add(command));

    /// <summary>Submits a transaction from the paying account.</summary>
    public Task<TransactionEffects> SubmitAsync(TransactionBuilder commands) =>
        _network.Services(0).GetRequiredService<AccountSubmitters>().For(Account)
            .SubmitAsync(commands, TestContext.Current.CancellationToken);

    public Publisher Publisher { get; }

    /// <summary>The account that pays for uploads.</summary>
    public Ed25519Account Account { get; }

    /// <summary>Runs before the first certificate reaches the ledger.</summary>
    public Func<Task>? BeforeCertificate { get; init; }

    /// <summary>Runs before a registration reaches the ledger.</summary>
    public Func<Task>? BeforeRegistration { get; init; }

    /// <summary>
    /// Decides whether to reject a payment as stale. The ledger does so while another payment for the same blob is waiting to be included
    /// in a block.
    /// </summary>
    public Func<PaymentFence, bool>? IsStale { get; init; }

    /// <summary>
    /// A part of the grain key. Publishers with different values use different grains, which simulates a grain that was lost or activated
    /// twice.
    /// </summary>
    public string Activation { get; init; } = "";

    public Func<IBlobStoreGrain, IBlobStoreGrain> WrapGrain { get; init; } = static grain => grain;

    /// <summary>The number of registrations that were sent to the ledger.</summary>
    public int Registrations => _registrations;

    async Task<SubmissionReply> ILedgerOrderer.SubmitAsync(LedgerSubmission submission)
    {
        Transaction transaction = SignedTransaction.FromBytes(submission.SignedTransaction).Transaction;
        if (transaction.Commands.OfType<RegisterBlob>().Any())
        {
            Interlocked.Increment(ref _registrations);
            await (BeforeRegistration?.Invoke() ?? Task.CompletedTask);
        }

        if (submission.Fence is { } fence && IsStale?.Invoke(fence) == true)
            return new SubmissionReply(SubmissionRefusals.StalePlan, null, fence.PlannedAt);
        if (transaction.HasCertificates && Interlocked.Increment(ref _certificates) == 1)
            await (BeforeCertificate?.Invoke() ?? Task.CompletedTask);
        return await _ledger.SubmitAsync(submission);
    }

    Task ILedgerOrderer.StartAsync(CancellationToken cancellation) => _ledger.StartAsync(cancellation);

    Task<long> ILedgerOrderer.AdvanceClockAsync(TimeSpan by) => _ledger.AdvanceClockAsync(by);

    public ulong Balance => _network.Ledger.Read(machine => machine.FindAccount(Account.Address)!.Balance);

    public Task<Walrus.Gateway.Publishing.PublishOutcome> StoreAsync(
        byte[] bytes, uint epochs = 5, bool permanent = false, bool reuse = false,
        Arrival? arrival = null, CancellationToken? client = null, string? key = null)
    {
        StoreRequest request = StoreRequest.Parse(
            new Microsoft.AspNetCore.Http.QueryCollection(new Dictionary<string, Microsoft.Extensions.Primitives.StringValues>
            {
                ["epochs"] = $"{epochs}",
                ["permanent"] = permanent ? "true" : "false",
                ["reuse_resources"] = reuse ? "true" : "false",
            }),
            defaultEpochs: 1);
        if (key is not null)
        {
            IdempotencyKey known = IdempotencyHeader.Parse(
                new Microsoft.AspNetCore.Http.DefaultHttpContext { Request = { Headers = { ["Idempotency-Key"] = key } } }.Request)!;
            request = request with { Key = known, Attributes = known.AddTo(request.Attributes) };
        }

        return Publisher.StoreAsync(
            new MemoryBlobSource(bytes), request, arrival ?? Publisher.Now(), client ?? TestContext.Current.CancellationToken);
    }
}
