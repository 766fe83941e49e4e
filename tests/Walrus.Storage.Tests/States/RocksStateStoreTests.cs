using Walrus.Ledger.Stores;
using Walrus.Storage.States;

namespace Walrus.Storage.Tests.States;

public sealed class RocksStateStoreTests : IDisposable
{
    private const int Count = 10_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-state-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory, Scenario]
    [InlineData(0, Count)]
    [InlineData(7, 23)]
    [InlineData(7, 24)]
    [InlineData(5, 5)]
    [InlineData(2990, 4010)]
    public void A_scan_returns_the_keys_in_its_range_in_ascending_or_descending_order(int first, int end)
    {
        using RocksStateStore store = Fill();
        store.Write([new(Key(3000), null, Key(4000)), new(Key(3500), [])]);
        byte[][] expected = [.. Enumerable.Range(first, end - first).Where(static i => i is < 3000 or 3500 or >= 4000).Select(Key)];
        Assert.Equal(expected, store.Scan(Key(first), Key(end), descending: false).Select(static entry => entry.Key));
        Assert.Equal(expected, store.Scan(Key(first), Key(end), descending: true).Select(static entry => entry.Key).Reverse());
    }

    [Fact]
    public void A_view_does_not_see_later_writes()
    {
        using RocksStateStore store = Fill();
        using IStateView view = store.OpenView();
        store.Write([new(Key(1), null), new(Key(2), [])]);
        store.Flush(wait: true);
        Assert.Null(store.Find(Key(1)));
        Assert.Empty(store.Find(Key(2))!);
        Assert.Equal(Key(2), view.Find(Key(2)));
        Assert.Equal(Count, view.Scan([], [0xFF], descending: false).Count());
    }

    [Fact, Scenario]
    public void Writes_are_persisted_only_by_a_flush()
    {
        using (RocksStateStore store = Fill())
        {
            for (int i = 0; store.UnflushedBytes < RocksStateStore.FlushBytes; i++)
                store.Write([new(Key(i), new byte[100])]);
            store.Write([new(Key(0), new byte[40 << 20])]);
            store.Write([new(Key(1), [])]);
        }

        using RocksStateStore again = new(_folder);
        Assert.Equal(Key(0), again.Find(Key(0)));
    }

    [Fact]
    public void Corruption_throws_instead_of_appearing_as_a_missing_key_or_a_short_scan()
    {
        Fill().Dispose();
        string file = Assert.Single(Directory.GetFiles(_folder, "*.sst"));
        byte[] bytes = File.ReadAllBytes(file);
        bytes[bytes.Length / 3] ^= 1;
        File.WriteAllBytes(file, bytes);
        using RocksStateStore store = new(_folder);
        Func<object>[] reads =
        [
            () => Enumerable.Range(0, Count).All(i => store.Find(Key(i)) is not null),
            () => store.Scan([], [0xFF], descending: false).Count(),
            () => store.Scan([], [0xFF], descending: true).Count(),
        ];
        Assert.All(reads, static read => Assert.True(Assert.Throws<StateStoreException>(read).NeedsRebuild));
    }

    [Fact]
    public void A_closed_store_throws()
    {
        using RocksStateStore store = Fill();
        using IStateView view = store.OpenView();
        store.Dispose();
        Assert.False(Assert.Throws<StateStoreException>(() => view.Find(Key(1))).NeedsRebuild);
    }

    private static byte[] Key(int number) => [(byte)(number >> 16), (byte)(number >> 8), (byte)number];

    private RocksStateStore Fill()
    {
        RocksStateStore store = new(_folder);
        store.Write([.. Enumerable.Range(0, Count).Select(static i => new StateChange(Key(i), Key(i)))]);
        store.Flush(wait: true);
        return store;
    }
}
