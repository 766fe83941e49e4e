using System.Diagnostics;
using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Snapshots;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>The workload that the second process runs until it reaches its kill point and kills itself.</summary>
internal static class KillPointWriter
{
    public const int RewrittenBlobs = 240;
    private const int Rounds = 8;

    // Two records fill a segment, so the workload also creates new segments.
    public static readonly EmbeddedStoreOptions StoreOptions = new() { SegmentBytes = 1300 };
    public static readonly EmbeddedStoreOptions RewritingOptions = new() { SegmentBytes = 64 << 10, RewriteBytesPerSecond = long.MaxValue };
    public static readonly LocalJournalOptions JournalOptions = new() { SegmentBytes = 900 };

    public static async Task RunAsync(string folder, KillPoint point)
    {
        int seen = 0;
        bool counts = point.Subject != "rewriting";
        DeviceFault Look(DeviceOperation operation)
        {
            if (counts && operation.Kind == point.Kind && Interlocked.Increment(ref seen) == point.Count)
            {
                Process.GetCurrentProcess().Kill();
                throw new UnreachableException();
            }
            return default;
        }

        var device = new FaultyDevice(new LocalDevice(folder), Look);
        await (point.Subject switch
        {
            "store" => WriteStoreAsync(device, folder),
            "rewriting" => RewriteStoreAsync(device, folder, () => counts = true),
            "journal" => WriteJournalAsync(device),
            _ => WriteSnapshotsAsync(device),
        });
    }

    public static bool LivesOn(int i) => i % 20 == 0;

    public static SliverKey KeyOf(int i) => Bytes.Key((byte)i, i >> 8);

    public static byte[] PayloadOf(int i) => Bytes.Random(i, 400);

    private static async Task WriteStoreAsync(FaultyDevice device, string folder)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, Path.Combine(folder, "index"), StoreOptions);
        for (int i = 0; i < Rounds; i++)
        {
            await store.PutTogetherAsync(
                [Bytes.Key(1, i), Bytes.Key(1, i, Axis.Secondary)], key => key.Axis == Axis.Primary ? PayloadOf(i) : [1]);
            await store.FlushAsync();
            Console.WriteLine($"{i}");
        }
    }

    /// <summary>Keeps every twentieth blob, so that live records are scattered over mostly deleted segments.</summary>
    private static async Task RewriteStoreAsync(FaultyDevice device, string folder, Action onRewriting)
    {
        await using EmbeddedSliverStore store =
            await EmbeddedSliverStore.OpenAsync(device, Path.Combine(folder, "index"), RewritingOptions);
        for (int i = 0; i < RewrittenBlobs; i++)
        {
            // A put that includes metadata is written as a bundle.
            await store.PutTogetherAsync([KeyOf(i)], _ => Bytes.Random(i, 1000), i % 3 == 0 ? null : [1]);
            await store.SetEndAsync(KeyOf(i).Blob, new Epoch(LivesOn(i) ? 9u : 2u));
        }
        await store.DeleteExpiredAsync(new Epoch(2));
        await store.FlushAsync();
        Console.WriteLine("0");
        onRewriting();
        await store.RewriteAsync(CancellationToken.None);
        Console.WriteLine("1");
    }

    private static async Task WriteJournalAsync(FaultyDevice device)
    {
        await using var journal = new LocalLedgerJournal(device, JournalOptions);
        long head = await journal.AcquireWriterAsync();
        while (head < Rounds)
        {
            int i = (int)head;
            head = await journal.AppendAsync(head, [PayloadOf(i)]);
            Console.WriteLine($"{i}");
        }
    }

    private static async Task WriteSnapshotsAsync(FaultyDevice device)
    {
        var snapshots = new LocalLedgerSnapshots(device);
        for (int i = 0; i < Rounds; i++)
        {
            await snapshots.WriteAsync(i, [PayloadOf(i)]);
            Console.WriteLine($"{i}");
        }
    }
}
