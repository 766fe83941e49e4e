using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster;

/// <summary>Describes the blobs that a campaign stores and the processes that it kills in the meantime.</summary>
internal sealed record LossPlan
{
    /// <summary>The total number of blobs to store, which is divided evenly among the rounds.</summary>
    public required int Blobs { get; init; }

    /// <summary>The maximum blob size in bytes. Sizes are log-uniformly distributed between 1000 bytes and this value.</summary>
    public required int LargestBlob { get; init; }

    /// <summary>The maximum number of nodes that are down at the same time.</summary>
    public required int AtOnce { get; init; }

    /// <summary>The number of concurrent uploads.</summary>
    public required int Uploads { get; init; }

    /// <summary>The number of rounds in which nodes are killed. The middle round also kills the orderer.</summary>
    public required int Kills { get; init; }

    /// <summary>The seed for the blob sizes, the blob contents and the choice of nodes to kill.</summary>
    public required int Seed { get; init; }
}

/// <summary>
/// Stores blobs through all gateways in turn while processes are killed and started again, then reads all of them through each gateway.
/// </summary>
internal sealed class LossCampaign(ServerCluster cluster, LossPlan plan, ITestOutputHelper output) : IDisposable
{
    private const int Smallest = 1000;
    private const int Attempts = 8;
    private const int StoredMeanwhile = 4;
    private const int LinesAfterRefusal = 40;

    private readonly ConcurrentDictionary<int, BlobId> _acknowledged = new();
    private readonly SemaphoreSlim _due = new(0);
    private readonly long _started = Stopwatch.GetTimestamp();
    private int _refused;

    public void Dispose() => _due.Dispose();

    public async Task RunAsync()
    {
        Say($"seed {plan.Seed}");
        Task killing = KillAsync();
        int next = -1;
        await Task.WhenAll([killing, .. Enumerable.Range(0, plan.Uploads).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is int blob && blob < plan.Blobs)
            {
                await _due.WaitAsync(TestContext.Current.CancellationToken);
                await StoreAsync(blob);
            }
        })]);
        Say($"{_acknowledged.Count} blobs stored in {Stopwatch.GetElapsedTime(_started).TotalSeconds:F0} s, {_refused} attempts failed meanwhile");
        Assert.Equal(plan.Blobs, _acknowledged.Count);
        for (int gateway = 0; gateway < cluster.Gateways; gateway++)
            await ReadAllAsync(gateway);
        await CheckMembersAsync();
    }

    /// <summary>
    /// Stores a blob. If a killed process interrupts the upload before it is acknowledged, it is retried through another gateway.
    /// </summary>
    private async Task StoreAsync(int blob)
    {
        byte[] bytes = BytesOf(blob);
        for (int attempt = 1; ; attempt++)
        {
            int gateway = (blob + attempt) % cluster.Gateways;
            try
            {
                _acknowledged[blob] = (await new WalrusTestClient(cluster.Gateway(gateway)).StoreAsync(bytes, epochs: 5)).BlobId;
                return;
            }
            catch (Exception ex) when (attempt < Attempts
                && (ConnectionFailure.IsBroken(ex) || ex is WalrusRequestException or TaskCanceledException))
            {
                Interlocked.Increment(ref _refused);
                Say($"blob {blob} of {bytes.Length} bytes, attempt {attempt}, gateway {gateway}: {ex.Message}");
                Say(string.Join('\n', cluster.OutputOf(gateway).TakeLast(LinesAfterRefusal)));
            }
        }
    }

    private async Task KillAsync()
    {
        Random dice = new(plan.Seed);
        for (int round = 0; round < plan.Kills; round++)
        {
            int[] nodes = [.. Enumerable.Range(0, cluster.Nodes).OrderBy(_ => dice.Next()).Take(1 + dice.Next(plan.AtOnce))];
            if (round == plan.Kills / 2)
                nodes = await WithOrdererAsync(nodes);
            int already = _acknowledged.Count;
            _due.Release((plan.Blobs + plan.Kills - 1) / plan.Kills);
            await StoredAsync(already + 1);
            already = _acknowledged.Count;
            Say($"kill {string.Join(", ", nodes)} after {already} blobs");
            await Task.WhenAll(nodes.Select(cluster.KillNodeAsync));
            await StoredAsync(already + StoredMeanwhile);
            foreach (int node in nodes)
                await cluster.StartNodeAsync(node);
        }
    }

    private Task StoredAsync(int blobs) => Until("enough blobs are stored", () => _acknowledged.Count >= Math.Min(blobs, plan.Blobs));

    private async Task<int[]> WithOrdererAsync(int[] nodes)
    {
        string? orderer = null;
        await Until("a process orders the ledger", async () => (orderer = await cluster.FindOrdererAsync()) is not null);
        Say($"the ledger is ordered by {orderer}");
        string[] parts = orderer!.Split('-');
        int index = int.Parse(parts[1], CultureInfo.InvariantCulture);
        if (parts[0] == "node")
            return nodes.Contains(index) ? nodes : [index, .. nodes[1..]];
        await cluster.KillGatewayAsync(index);
        await cluster.StartGatewayAsync(index);
        return nodes;
    }

    /// <summary>Checks that exactly the killed processes were declared dead (interfaces 7.4).</summary>
    private async Task CheckMembersAsync()
    {
        TimeSpan[] killed = await cluster.GivenUpAfterAsync();
        Say($"given up after {string.Join(", ", killed.Order().Select(static time => $"{time.TotalSeconds:F1}"))} s");
        Assert.Equal(killed.Length, (await cluster.Members.ReadAsync()).Count(static member => member.IsDead));
        Timing.Report("the slowest notice of a killed process", killed.Max(), TimeSpan.FromSeconds(3));
    }

    private async Task ReadAllAsync(int gateway)
    {
        WalrusTestClient client = new(cluster.Gateway(gateway));
        foreach ((int blob, BlobId id) in _acknowledged)
        {
            byte[] read = await client.ReadAsync(id);
            Assert.True(
                BytesOf(blob).AsSpan().SequenceEqual(read),
                $"blob {blob} of seed {plan.Seed} reads back differently through gateway {gateway}");
        }
    }

    private void Say(string what) => output.WriteLine($"{Stopwatch.GetElapsedTime(_started).TotalSeconds:F1} s: {what}");

    private byte[] BytesOf(int blob)
    {
        Random random = new(plan.Seed * 1000 + blob);
        byte[] bytes = new byte[(int)(Smallest * Math.Pow((double)plan.LargestBlob / Smallest, random.NextDouble()))];
        random.NextBytes(bytes);
        return bytes;
    }
}
