using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;

namespace Walrus.Client.Tests.Reading;

/// <summary>A read keeps waiting as long as there is progress.</summary>
[Scenario]
public sealed class SlowIsNotDownTests : ReadingNetwork
{
    private static readonly TimeSpan RequestTimeout = new StorageNodeClientOptions().RequestTimeout;

    protected override int Shards => 31;

    [Fact]
    public async Task Nodes_are_not_treated_as_faulty_when_all_of_them_are_slow()
    {
        EncodedBlob blob = Stored(100_000);
        Network.Ways.ForEach(way => way.Latency = TimeSpan.FromSeconds(2));
        Assert.Equal(blob.Bytes, await Network.PumpAsync(ReadAsync(blob)));
        await using BlobRead second =
            await Network.PumpAsync(Reader.OpenAsync(blob.Id, Network.Committee, range: null, ConsistencyCheck.Default, Test));
        Assert.Null(second.Rebuilt);
        Assert.InRange(second.Served.Bytes.Values.Sum(), 100_000, 101_000);
        Assert.Empty(Observed);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(7, false)]
    public async Task Timeout_is_extended_up_to_a_limit_while_the_node_serves_other_requests(int timeouts, bool succeeds)
    {
        EncodedBlob blob = Stored(1000);
        StorageNodeClient node = Network.Clients.For(Network.Committee.Members[0]);
        Network.Ways[0].Latency = timeouts * RequestTimeout;
        Task<PooledBytes> queued = node.GetMetadataAsync(blob.Id, Test);
        await Network.PumpUntilAsync(static () => true);
        Network.Ways[0].Latency = RequestTimeout / 2;
        while (!queued.IsCompleted)
            (await Network.PumpAsync(node.GetMetadataAsync(blob.Id, Test))).Dispose();
        if (succeeds)
            (await queued).Dispose();
        else
            Assert.Equal(UnreachableKind.TimedOut, (await Assert.ThrowsAsync<NodeUnreachableException>(() => queued)).Kind);
    }

    [Fact]
    public async Task Read_keeps_waiting_for_memory_while_other_leases_are_released()
    {
        EncodedBlob blob = Stored(100_000);
        MemoryLease[] others = [.. Enumerable.Range(0, 5).Select(_ => Memory.TryTake(40_000)!)];
        using MemoryLease rest = Memory.TryTake(Memory.FreeBytes)!;
        Task<byte[]> read = ReadAsync(blob);
        foreach (MemoryLease lease in others)
        {
            await Network.PumpUntilAsync(static () => true);
            Network.Time.Advance(0.9 * Options.MemoryWait);
            lease.Dispose();
        }

        Assert.Equal(blob.Bytes, await read);
    }

    [Fact]
    public async Task Opening_a_read_times_out_when_the_memory_budget_stays_full()
    {
        EncodedBlob blob = Stored(100_000);
        using MemoryLease all = Memory.TryTake(Memory.TotalBytes)!;
        Task<BlobRead> start = Reader.OpenAsync(blob.Id, Network.Committee, range: null, ConsistencyCheck.Default, Test);
        Assert.True((await Assert.ThrowsAsync<MemoryBudgetException>(() => Network.PumpAsync(start))).IsTransient);
    }
}
