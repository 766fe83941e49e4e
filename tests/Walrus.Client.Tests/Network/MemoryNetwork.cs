using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.Network;

/// <summary>A committee of in-memory nodes behind the real endpoints, with fault injection for each node.</summary>
internal sealed class MemoryNetwork : IStorageNodeConnector, IInProcessNodes, IAsyncDisposable
{
    private static readonly TimeSpan PumpStep = TimeSpan.FromMilliseconds(50), PumpLimit = TimeSpan.FromHours(1);

    private readonly List<NodeHost> _hosts = [];
    private readonly Dictionary<Uri, FaultyWay> _byUrl = [];

    private MemoryNetwork(RedStuffParameters parameters)
    {
        Parameters = parameters;
        Clients = new StorageNodeClients(this, parameters, Time);
    }

    public RedStuffParameters Parameters { get; }

    public FakeTimeProvider Time { get; } = new();

    /// <summary>When the network was started.</summary>
    public DateTimeOffset Start { get; } = new FakeTimeProvider().GetUtcNow();

    public CommitteeSnapshot Committee { get; private set; } = null!;

    public List<MemoryNode> Nodes { get; } = [];

    public List<FaultyWay> Ways { get; } = [];

    /// <summary>The fakes that receive in-process calls, one for each node. Empty if the nodes are treated as remote.</summary>
    public IReadOnlyList<IInProcessNode> InProcess { get; set; } = [];

    public StorageNodeClients Clients { get; }

    public BoundedWork Work { get; } = new(2);

    public static async Task<MemoryNetwork> StartAsync(int nodes, int shards)
    {
        MemoryNetwork network = new(new RedStuffParameters(shards));
        List<CommitteeMember> members = [];
        for (int i = 0; i < nodes; i++)
            members.Add(await network.AddAsync(i, Enumerable.Range(0, shards).Where(shard => shard % nodes == i)));
        network.Committee = new CommitteeSnapshot(new Epoch(5), network.Parameters, members);
        return network;
    }

    public HttpMessageHandler HandlerFor(Uri nodeUrl) => _byUrl[nodeUrl];

    public IInProcessNode? Find(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
        InProcess.ElementAtOrDefault(Ways.IndexOf(_byUrl.GetValueOrDefault(nodeUrl)!));

    public void Break(NodeFault fault, params IEnumerable<int> nodes)
    {
        foreach (int node in nodes)
            Ways[node].Fault = fault;
    }

    /// <summary>Advances the clock until the task completes.</summary>
    public async Task<T> PumpAsync<T>(Task<T> task)
    {
        await PumpUntilAsync(() => task.IsCompleted);
        return await task;
    }

    /// <summary>
    /// Advances the clock until a condition is true. The clock moves only when all work is idle, so work takes no simulated time even on a
    /// slow machine. This runs on a dedicated thread, because it monitors the thread pool.
    /// </summary>
    public Task PumpUntilAsync(Func<bool> condition) => Task.Factory.StartNew(
        () =>
        {
            DateTimeOffset end = Time.GetUtcNow() + PumpLimit;
            for (WaitUntilIdle(); !condition(); WaitUntilIdle())
            {
                Assert.True(Time.GetUtcNow() < end, $"Nothing is under way, and {PumpLimit} on the clock have changed nothing.");
                Time.Advance(PumpStep);
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    public async ValueTask DisposeAsync()
    {
        foreach (NodeHost host in _hosts)
            await host.DisposeAsync();
        Work.Dispose();
    }

    /// <summary>
    /// Waits until the thread pool is idle. The nodes use no sockets or files, so all their work runs on the thread pool.
    /// </summary>
    private static void WaitUntilIdle() =>
        Assert.True(SpinWait.SpinUntil(IsPoolIdle, TimeSpan.FromMinutes(2)), "The thread pool has been busy or blocked for two minutes.");

    private static bool IsPoolIdle()
    {
        long completed = ThreadPool.CompletedWorkItemCount;
        // The counters cannot be read atomically, so check repeatedly to catch work that starts or ends between two reads.
        return !IsPoolWorking() && ThreadPool.PendingWorkItemCount == 0 && !IsPoolWorking()
            && ThreadPool.CompletedWorkItemCount == completed;
    }

    private static bool IsPoolWorking()
    {
        ThreadPool.GetMaxThreads(out int most, out _);
        ThreadPool.GetAvailableThreads(out int available, out _);
        return available < most;
    }

    private async Task<CommitteeMember> AddAsync(int index, IEnumerable<int> shards)
    {
        byte[] seed = new byte[32];
        seed[0] = (byte)(index + 1);
        BlsSecretKey key = BlsSecretKey.FromSeed(seed);
        MemoryNode node = new(Parameters, key) { Committee = () => Committee, Index = index };
        NodeHost host = await NodeHost.StartAsync(node, Time);
        _hosts.Add(host);
        Uri url = new($"http://node-{index}.test/");
        FaultyWay way = new(host.Handler, Time);
        _byUrl.Add(url, way);
        Nodes.Add(node);
        Ways.Add(way);
        return new CommitteeMember(
            new ObjectId(seed), $"node-{index}", url, key.PublicKey.Bytes, shards.Select(shard => new ShardIndex(shard)));
    }
}
