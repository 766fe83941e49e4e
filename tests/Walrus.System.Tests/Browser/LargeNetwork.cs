using System.Collections.Immutable;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Dashboard;
using Walrus.Dashboard.Watching;
using Walrus.Hosting;
using Walrus.Hosting.Parts;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.System.Tests.Browser;

/// <summary>
/// Serves the dashboard for a network of 100 nodes and 1000 shards, with a hundred events per blob. The network exists only on the ledger.
/// </summary>
internal sealed class LargeNetwork : IAsyncDisposable
{
    private const int Nodes = 100;
    private const int BlobsPerTransaction = 20;
    private const int PaymentsPerBlob = 100;
    private const int PaymentsPerTransaction = 64;
    private const int PaymentsPerBlock = 100 * PaymentsPerTransaction;
    private const uint BlobBytes = 1_000_000;
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly KeyRing _keys = new(folder: null, seed: 31);
    private readonly MemoryLedgerJournal _journal = new();
    private readonly LedgerFounding _founding;
    private readonly LedgerMachine _machine;
    private ServiceProvider? _process;
    private WebApplication? _application;

    private LargeNetwork()
    {
        _founding = new LedgerFounding(
            NetworkFounder.Found(
                new NetworkPlan
                {
                    Shards = 1000,
                    Epoch = TimeSpan.FromDays(14),
                    NodeUrls = [.. Enumerable.Range(0, Nodes).Select(static index => new Uri($"http://node-{index}.test"))],
                    Capacity = 1L << 50,
                    Development = true,
                },
                _keys),
            new Credulous());
        _machine = new LedgerMachine(_founding.Genesis, _founding.Certificates);
    }

    public Uri Dashboard => new(_application!.Urls.Single());

    public BlobId Blob { get; private set; }

    public static async Task<LargeNetwork> StartAsync(int port, int blobs)
    {
        LargeNetwork network = new();
        await network.WriteAsync(blobs);
        await network.ServeAsync(port);
        return network;
    }

    public async ValueTask DisposeAsync()
    {
        if (_application is { } application)
            await application.DisposeAsync();
        if (_process is { } process)
        {
            await process.GetRequiredService<LedgerReplica>().StopAsync(CancellationToken.None);
            await process.DisposeAsync();
        }
    }

    private async Task WriteAsync(int blobs)
    {
        long position = await _journal.AcquireWriterAsync();
        position = await _journal.AppendAsync(position, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Founding(_founding.Genesis))]);
        ulong now = (ulong)Begin.ToUnixTimeMilliseconds();
        SignedTransaction[] attested = [.. Enumerable.Range(0, Nodes).Select(index =>
            Sign(
                _keys.Account(NetworkFounder.NodeName(index)),
                [new EpochSyncDone(Genesis.NodeId(_machine.Network, index), _machine.Epoch)]))];
        position = await AppendAsync(position, _machine.Produce(attested, now).Block);
        using Ed25519Account holder = _keys.Account(NetworkFounder.DevelopmentAccount);
        for (int paid = 0; paid < blobs * PaymentsPerBlob; paid += PaymentsPerBlock)
            position = await AppendAsync(position, Produce(Pay(holder), now += 1000));
        for (int first = 0; first < blobs; first += BlobsPerTransaction)
            position = await AppendAsync(
                position, Produce([Sign(holder, Enumerable.Range(first, BlobsPerTransaction).SelectMany(Store))], now += 1000));

        Blob = _machine.NewestBlobs(1).Single();
    }

    private ValueTask<long> AppendAsync(long position, Block block) =>
        _journal.AppendAsync(position, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block))]);

    private Block Produce(IReadOnlyList<SignedTransaction> transactions, ulong now)
    {
        ProducedBlock produced = _machine.Produce(transactions, now);
        Assert.All(produced.Outcomes, static outcome => Assert.True(outcome.Effects!.Status.IsOk, outcome.Effects.Status.AbortReason));
        return produced.Block;
    }

    private SignedTransaction Sign(Ed25519Account account, IEnumerable<Command> commands, int later = 0) => account.Sign(new Transaction(
        _machine.Network, account.Address, (_machine.FindAccount(account.Address)?.Nonce ?? 0) + (ulong)later,
        _machine.Epoch.Plus(1), commands));

    /// <summary>Creates transactions that repeatedly burn 1 FROST, so that each command emits an event.</summary>
    private SignedTransaction[] Pay(Ed25519Account account) =>
    [
        .. Enumerable.Range(0, PaymentsPerBlock / PaymentsPerTransaction)
            .Select(number => Sign(account, Enumerable.Repeat(new BurnWal(1), PaymentsPerTransaction), later: number)),
    ];

    /// <summary>Returns the commands that reserve space, register a blob in it, and certify the blob with all nodes as signers.</summary>
    private IEnumerable<Command> Store(int number)
    {
        Bytes32 root = new(Enumerable.Repeat((byte)0, 28).Concat(BitConverter.GetBytes(number)).ToArray());
        BlobId blob = Walrus.Core.Metadata.BlobIdDerivation.Derive(EncodingType.RS2, BlobBytes, root);
        ushort space = (ushort)(2 * (number % BlobsPerTransaction));
        ulong encoded = (ulong)new Walrus.Core.Parameters.RedStuffParameters(_machine.Genesis.Shards).EncodedLength(BlobBytes);
        byte[] message = new ProtocolMessage(_machine.Epoch, new StorageConfirmation(blob, new BlobPersistence(null))).ToBytes();
        yield return new ReserveSpace(encoded, (uint)(2 + number % 50));
        yield return new RegisterBlob(ObjectArgument.Created(space), blob, root, BlobBytes, 1, Deletable: false);
        yield return new CertifyBlob(
            ObjectArgument.Created((ushort)(space + 1)),
            new Certificate(
                new byte[96], SignerBitmap.FromSigners(Enumerable.Range(0, Nodes).Select(static index => (ushort)index), Nodes), message));
    }

    private async Task ServeAsync(int port)
    {
        ServiceCollection process = new();
        process.AddLogging();
        process.AddSingleton<IStorageNodeConnector>(new FullNodes());
        process.AddSingleton<INodeProbe, AllAnswer>();
        process.AddLedgerActors(new ProcessParts
        {
            Founding = _founding,
            Journal = _journal,
            Checkpoints = new MemoryCheckpointStore(),
            Clock = new NetworkClock(TimeProvider.System, DateTimeOffset.FromUnixTimeMilliseconds((long)_machine.Head.Header.TimestampMs)),
            Account = _keys.Account(NetworkFounder.GatewayAccount),
            Nodes = [],
            Transport = new MemoryTransport(),
        });
        _process = process.BuildServiceProvider();
        LedgerReplica replica = _process.GetRequiredService<LedgerReplica>();
        await replica.StartAsync(CancellationToken.None);
        await replica.CatchUpAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"http://127.0.0.1:{port}");
        builder.Services.AddWalrusDashboard(_process, new DashboardOptions(GatewayPort: null));
        _application = builder.Build();
        _application.MapWalrusDashboard();
        await _application.StartAsync();
    }

    /// <summary>
    /// Fake nodes that have every sliver but never confirm a whole blob, which forces a blob's page to query each sliver.
    /// </summary>
    private sealed class FullNodes : HttpMessageHandler, IStorageNodeConnector
    {
        private const string Stored = """{"success":{"code":200,"data":"stored"}}""";

        public HttpMessageHandler HandlerFor(Uri nodeUrl) => this;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(
                request.RequestUri!.AbsolutePath.EndsWith("/status", StringComparison.Ordinal)
                    ? new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(Stored) }
                    : new HttpResponseMessage(HttpStatusCode.NotFound));
    }

    /// <summary>Accepts every signature. Signing ten thousand certificates would take minutes, and they are not under test.</summary>
    private sealed class Credulous : IAggregateVerifier
    {
        public bool IsSignedBy(
            CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            true;
    }

    private sealed class AllAnswer(LedgerReplica replica) : INodeProbe
    {
        public Task<ImmutableDictionary<ObjectId, NodeSign>> AskAsync(CancellationToken cancellation) => Task.FromResult(
            replica.Read(static machine => machine.CurrentCommittee).Members
                .ToImmutableDictionary(static member => member.Node, static _ => new NodeSign(Answers: true)));
    }
}
