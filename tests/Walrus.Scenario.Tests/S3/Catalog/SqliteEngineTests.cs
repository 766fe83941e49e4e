using Walrus.S3.Catalog;

namespace Walrus.S3.Tests.Catalog;

public sealed class SqliteEngineTests
{
    [Fact]
    public async Task The_write_ahead_log_is_long_only_while_the_disk_has_room()
    {
        using TemporaryFolder folder = new();
        using SqliteEngine engine = new(folder.Path) { RoomForLongLog = 0 };
        await WriteAsync("CREATE TABLE file (bytes BLOB)");

        Assert.InRange(await MeasureLogAfterAsync(megabytes: 12), 12 << 20, 16 << 20);
        engine.RoomForLongLog = long.MaxValue;
        Assert.InRange(await MeasureLogAfterAsync(megabytes: 12), 0, 8 << 20);

        async Task<long> MeasureLogAfterAsync(int megabytes)
        {
            for (int row = 0; row < megabytes; row++)
                await WriteAsync($"INSERT INTO file VALUES (zeroblob({1 << 20}))");
            return new FileInfo($"{SqliteEngine.FileIn(folder.Path)}-wal").Length;
        }

        async Task WriteAsync(string sql)
        {
            await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
            await db.RunScriptAsync(sql);
            await db.CommitAsync();
        }
    }
}
