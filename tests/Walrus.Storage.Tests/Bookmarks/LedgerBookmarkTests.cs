using Walrus.Storage.Bookmarks;

namespace Walrus.Storage.Tests.Bookmarks;

public sealed class LedgerBookmarkTests
{
    [Theory]
    [InlineData("local")]
    [InlineData("memory")]
    public async Task A_read_returns_the_last_written_value(string kind)
    {
        using TemporaryFolder folder = new();
        ILedgerBookmark bookmark = kind == "local" ? new LocalLedgerBookmark(folder.Path) : new MemoryLedgerBookmark();
        Assert.Null(await bookmark.ReadAsync());
        for (byte place = 1; place <= 3; place++)
        {
            await bookmark.WriteAsync(new[] { place });
            Assert.Equal([place], (await bookmark.ReadAsync())!.Value.ToArray());
        }

        await bookmark.WriteAsync(default);
        Assert.True((await bookmark.ReadAsync())!.Value.IsEmpty);
    }

    [Fact]
    public async Task A_bookmark_can_be_read_and_updated_after_a_restart()
    {
        using TemporaryFolder folder = new();
        await new LocalLedgerBookmark(folder.Path).WriteAsync(new byte[] { 1 });
        await new LocalLedgerBookmark(folder.Path).WriteAsync(new byte[] { 2 });
        Assert.Equal([2], (await new LocalLedgerBookmark(folder.Path).ReadAsync())!.Value.ToArray());
    }

    [Fact]
    public async Task A_torn_write_keeps_the_previous_value()
    {
        using TemporaryFolder folder = new();
        LocalLedgerBookmark bookmark = new(folder.Path);
        await bookmark.WriteAsync(new byte[] { 1, 1 });
        await bookmark.WriteAsync(new byte[] { 2, 2 });
        string newest = Directory.GetFiles(folder.Path, "ledger-*").Single(file => File.ReadAllBytes(file)[^1] == 2);
        File.WriteAllBytes(newest, File.ReadAllBytes(newest)[..^1]);
        Assert.Equal([1, 1], (await new LocalLedgerBookmark(folder.Path).ReadAsync())!.Value.ToArray());
    }

    [Fact]
    public async Task Reading_a_missing_bookmark_does_not_create_its_folder()
    {
        using TemporaryFolder folder = new();
        string store = Path.Combine(folder.Path, "node-0");
        Assert.Null(await new LocalLedgerBookmark(store).ReadAsync());
        Assert.False(Directory.Exists(store));
    }
}
