using Microsoft.Extensions.Time.Testing;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Catalog;

public sealed class SqliteEngineTests
{
    [Fact]
    public async Task The_write_ahead_log_is_long_only_while_the_disk_has_room()
    {
        using TemporaryFolder folder = new();
        using SqliteEngine engine = new(folder.Path) { RoomForLongLog = 0 };
        await WriteAsync(engine, "CREATE TABLE file (bytes BLOB)");

        Assert.InRange(await MeasureLogAfterAsync(megabytes: 12), 12 << 20, 16 << 20);
        engine.RoomForLongLog = long.MaxValue;
        Assert.InRange(await MeasureLogAfterAsync(megabytes: 12), 0, 8 << 20);

        async Task<long> MeasureLogAfterAsync(int megabytes)
        {
            for (int row = 0; row < megabytes; row++)
                await WriteAsync(engine, $"INSERT INTO file VALUES (zeroblob({1 << 20}))");
            return new FileInfo($"{SqliteEngine.FileIn(folder.Path)}-wal").Length;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Free_pages_stay_during_a_stream_until_it_pauses_or_the_disk_is_short_of_room(bool pauses)
    {
        using TemporaryFolder folder = new();
        FakeTimeProvider time = new();
        using SqliteEngine engine = new(folder.Path) { RoomForLongLog = 0, FreePages = new FreePages(time) };
        await WriteAsync(engine, $"CREATE TABLE file (bytes BLOB); INSERT INTO file VALUES (zeroblob({1 << 20}))");
        await WriteAsync(engine, "DELETE FROM file");
        Assert.InRange(await CountPagesAsync(), 256, 300);

        if (pauses)
            time.Advance(TimeSpan.FromSeconds(10));
        else
            engine.RoomForLongLog = long.MaxValue;
        Assert.Equal(pauses, engine.FreePages.AreDue);
        await WriteAsync(engine, "INSERT INTO file VALUES (zeroblob(1))");

        Assert.InRange(await CountPagesAsync(), 1, 5);

        async Task<long> CountPagesAsync()
        {
            await using SqlSession db = await engine.BeginAsync(SessionKind.Read);
            return (await db.QueryAsync("SELECT page_count FROM pragma_page_count", static row => row.GetInt64(0)))[0];
        }
    }

    [Fact]
    public void A_stream_keeps_a_bounded_number_of_free_pages_and_a_full_disk_returns_them_in_small_steps()
    {
        FreePages pages = new(new FakeTimeProvider());

        Assert.Equal(0, pages.CountReturned(free: 5000, hasRoom: true));
        Assert.Equal(300_000 - 8192, pages.CountReturned(free: 300_000, hasRoom: true));
        Assert.Equal(256, pages.CountReturned(free: 8192, hasRoom: false));
        Assert.Equal(1000 + 256, pages.CountReturned(free: 8192 - 256 + 1000, hasRoom: false));
        Assert.Equal(256, new FreePages(new FakeTimeProvider()).CountReturned(free: 300_000, hasRoom: false));
    }

    private static async Task WriteAsync(SqliteEngine engine, string sql)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        await db.RunScriptAsync(sql);
        await db.CommitAsync();
    }
}
