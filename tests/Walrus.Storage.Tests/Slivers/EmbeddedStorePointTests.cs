using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>
/// Simulates a machine crash at each listed point of storing a sliver, with the index on a separate disk. No acknowledged sliver may be
/// lost, and every sliver that the store reports must be durable.
/// </summary>
public sealed class EmbeddedStorePointTests : IDisposable
{
    private static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 600 };
    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    /// <summary>The last operation on the segments: its kind, its occurrence, and the number of bytes that it completed.</summary>
    public static IEnumerable<ITheoryDataRow> Points => new TheoryData<string, DeviceOperationKind, int, int>
    {
        { "received, segment not created", DeviceOperationKind.Create, 2, 0 },
        { "segment created, header not written", DeviceOperationKind.Write, 3, 0 },
        { "header torn", DeviceOperationKind.Write, 3, 30 },
        { "header written, append not begun", DeviceOperationKind.Write, 4, 0 },
        { "append torn in the record's header", DeviceOperationKind.Write, 4, 40 },
        { "append torn in the payload", DeviceOperationKind.Write, 4, 200 },
        { "appended, not synced", DeviceOperationKind.Sync, 3, 0 },
        { "synced, names not synced", DeviceOperationKind.SyncNames, 2, 0 },
        { "next append not begun", DeviceOperationKind.Write, 5, 0 },
    };

    [Theory, Scenario]
    [MemberData(nameof(Points))]
    internal async Task Acknowledged_slivers_survive_a_crash_at_each_point(string point, DeviceOperationKind kind, int count, int bytes)
    {
        foreach (bool keepsIndex in (bool[])[true, false])
        {
            string index = Path.Combine(_folder.Path, $"{keepsIndex}");
            var disk = new MemoryDevice();
            (HashSet<byte> acknowledged, int seen) = await RunUntilAsync(disk, index, kind, count, bytes);
            Assert.True(seen >= count, $"{point}: there is no such point.");
            if (!keepsIndex)
                Directory.Delete(index, recursive: true);
            await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk.Copy(), index, Options, Cancel);
            for (byte number = 1; number <= 4; number++)
            {
                byte[]? read = await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(number), Cancel));
                Assert.Equal(store.ContainsSliver(Bytes.Key(number)), read is not null);
                Assert.True(read is null || read.AsSpan().SequenceEqual(PayloadOf(number)), $"{point}: wrong bytes.");
                Assert.True(read is not null || !acknowledged.Contains(number), $"{point}: {number} was acknowledged and is missing.");
            }
            Assert.Equal(0, store.GetStatistics().DamagedRecords);
            Assert.True(store.ContainsSliver(Bytes.Key(4)) || await store.PutSliverAsync(Bytes.Key(4), PayloadOf(4), Cancel));
            await store.FlushAsync(Cancel);
        }
    }

    /// <summary>Puts and flushes one sliver at a time until the simulated crash.</summary>
    private static async Task<(HashSet<byte> Acknowledged, int Seen)> RunUntilAsync(
        MemoryDevice disk, string index, DeviceOperationKind kind, int count, int bytes)
    {
        int seen = 0;
        DeviceFault Stop(DeviceOperation operation)
        {
            if (operation.Kind == kind && operation.File is not "store")
                seen++;
            bool changes = operation.Kind is not (DeviceOperationKind.Read or DeviceOperationKind.Open or DeviceOperationKind.Lock);
            bool isLast = seen == count && operation.Kind == kind;
            return seen < count || !changes ? default : new(DeviceFaultKind.ShortWrite, isLast ? bytes : 0);
        }

        HashSet<byte> acknowledged = [];
        string running = index + "-running";
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(new FaultyDevice(disk, Stop), running, Options, Cancel);
        for (byte number = 1; number <= 4; number++)
        {
            try
            {
                await store.PutSliverAsync(Bytes.Key(number), PayloadOf(number), Cancel);
                await store.FlushAsync(Cancel);
                acknowledged.Add(number);
            }
            catch (StoreUnwritableException)
            {
                // The simulated crash has happened.
                break;
            }
        }
        TemporaryFolder.Copy(running, index);
        return (acknowledged, seen);
    }

    private static byte[] PayloadOf(byte number) => Bytes.Random(number, 400);
}
