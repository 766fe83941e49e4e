using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Support;

/// <summary>A network whose first node has an embedded store, which tests change between starts. It accepts any certificate.</summary>
internal sealed class RestingNetwork : IAsyncDisposable, IAggregateVerifier
{
    private const int BlobLength = 10;

    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-rest-").FullName;
    private long _deviceCalls;
    private int _blobs;

    public WalrusNetwork Network { get; private set; } = null!;

    /// <summary>The device with the first node's segments. A change takes effect at the next start.</summary>
    public MemoryDevice Disk { get; set; } = new();

    /// <summary>The name of the first node's index folder. A change takes effect at the next start.</summary>
    public string Index { get; set; } = "index";

    public EmbeddedStoreOptions Options { get; private init; } = new();

    /// <summary>A callback that is invoked for each disk operation.</summary>
    public Action<DeviceOperation>? OnCall { get; set; }

    public EmbeddedSliverStore Store { get; private set; } = null!;

    public LocalNode Node => Get<LocalNodes>().All[0];

    public NodeMaintenance Maintenance => Get<NodeMaintenanceRegistry>().For(Node);

    public INodeGrain Grain => Get<IGrainFactory>().GetGrain<INodeGrain>(Node.Name);

    /// <summary>The number of index reads and disk operations since the store was opened.</summary>
    public long StoreOperations => Store.IndexReads + Interlocked.Read(ref _deviceCalls);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public static async Task<RestingNetwork> StartAsync(WalrusNetworkOptions options, EmbeddedStoreOptions? store = null)
    {
        RestingNetwork resting = new() { Options = store ?? new() };
        await resting.OpenStoreAsync();
        int created = 0;
        resting.Network = await WalrusNetwork.StartAsync(options with
        {
            Signatures = resting,
            CreateStore = () => created++ == 0 ? resting.Store : new MemorySliverStore(),
        });
        return resting;
    }

    public T Get<T>() where T : notnull => Network.Services(0).GetRequiredService<T>();

    /// <param name="whileDown">Runs while the store is closed.</param>
    /// <param name="wrap">Creates the node's store from the reopened store.</param>
    public async Task RestartAsync(Func<Task>? whileDown = null, Func<EmbeddedSliverStore, ISliverStore>? wrap = null)
    {
        await Network.KillSiloAsync(0);
        await Store.DisposeAsync();
        await (whileDown?.Invoke() ?? Task.CompletedTask);
        await OpenStoreAsync();
        Network.ReplaceStore(0, wrap?.Invoke(Store) ?? Store);
        await Network.RestartSiloAsync(0);
        await Until("the node follows the ledger", () => Maintenance.Cursor is not null);
    }

    public async Task OpenStoreAsync()
    {
        _deviceCalls = 0;
        FaultyDevice watched = new(Disk, call =>
        {
            Interlocked.Increment(ref _deviceCalls);
            OnCall?.Invoke(call);
            return default;
        });
        Store = await EmbeddedSliverStore.OpenAsync(watched, Path.Combine(_folder, Index), Options, Test);
    }

    /// <summary>Finishes a running audit without its pauses, and waits until the node is idle and has saved its cursors.</summary>
    public Task SettleAsync() => Until("the node is at rest", async () =>
    {
        await Grain.WakeAsync();
        do
            await Maintenance.AuditAsync(Test);
        while (Maintenance.IsAuditing || Maintenance.HasMore);
        return Get<NodeHealers>().For(Node) is { Backlog: 0, Repair.Cursor.Left: 0 } && !Maintenance.NeedsWake();
    });

    /// <summary>Certifies tiny blobs quickly in a network of one node, and returns them with their objects.</summary>
    public async Task<List<(BlobId Blob, ObjectId Object)>> FillAsync(int count, uint epochs, bool syncs = true)
    {
        List<(BlobId, ObjectId)> filled = [];
        IEnumerable<TestBlob> fresh = Enumerable.Range(_blobs, count).Select(BlobOf);
        _blobs += count;
        foreach (TestBlob[][] batches in fresh.Chunk(TransactionLimits.MaxCommands / 2).Chunk(8))
        {
            (BlobId, ObjectId)[][] certified = await Task.WhenAll(batches.Select(batch => FillAsync(batch, epochs, syncs)));
            filled.AddRange(certified.SelectMany(static blobs => blobs));
        }

        return filled;
    }

    public bool IsSignedBy(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) => true;

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync();
        await Store.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Copies the index of the closed store.</summary>
    public void CopyIndex(string name)
    {
        string copy = Directory.CreateDirectory(Path.Combine(_folder, name, "1")).FullName;
        foreach (string file in Directory.GetFiles(Path.Combine(_folder, Index, "1")))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
    }

    public TestBlob BlobOf(int seed) => TestBlob.Of(NodeMonitor.Committee(Network).Parameters, seed, BlobLength);

    public async Task<ObjectId[]> RegisterAsync(TestBlob[] batch, uint epochs)
    {
        ulong size = (ulong)NodeMonitor.Committee(Network).Parameters.EncodedLength(BlobLength);
        TransactionBuilder registrations = new();
        foreach (TestBlob blob in batch)
        {
            Bytes32 root = blob.Metadata.Metadata.ComputeRoot();
            registrations
                .Add(new ReserveSpace(size, epochs), out ObjectArgument space)
                .Add(new RegisterBlob(space, blob.Id, root, BlobLength, (byte)EncodingType.RS2, Deletable: true));
        }

        var owner = Network.SubmitterOf(Network.Keys.Account(NetworkFounder.DevelopmentAccount));
        return [.. (await owner.SubmitAsync(registrations)).Created];
    }

    private async Task<(BlobId, ObjectId)[]> FillAsync(TestBlob[] batch, uint epochs, bool syncs)
    {
        Epoch now = Network.Clock.Read().Epoch;
        (BlobId Id, ObjectId Object)[] blobs = [.. batch.Select(static blob => blob.Id).Zip(await RegisterAsync(batch, epochs))];
        await Task.WhenAll(batch.Select(blob => PutAsync(blob, now.Plus(epochs))));
        if (syncs)
            await Store.FlushAsync(Test);
        await Network.Holder.SubmitAsync(blobs.Select(blob => Certify(blob.Id, blob.Object, now)));
        return blobs;
    }

    private async Task PutAsync(TestBlob blob, Epoch end)
    {
        IEnumerable<SliverPayload> slivers =
            from pair in NodeMonitor.Committee(Network).PairsOf(NodeMonitor.Member(Network, 0), blob.Id)
            from axis in Enum.GetValues<Axis>()
            select new SliverPayload(blob.Metadata.Parameters.ShardOf(pair, blob.Id), axis, blob.SliverBytes(pair, axis));
        await Store.PutSliversAsync(blob.Id, blob.MetadataBytes, [.. slivers], Test);
        await Store.SetEndAsync(blob.Id, end, Test);
    }

    private static CertifyBlob Certify(BlobId blob, ObjectId id, Epoch now)
    {
        byte[] message = new ProtocolMessage(now, new StorageConfirmation(blob, BlobPersistence.Deletable(id))).ToBytes();
        return new CertifyBlob(id, new Certificate(new byte[96], new byte[] { 1 }, message));
    }
}
