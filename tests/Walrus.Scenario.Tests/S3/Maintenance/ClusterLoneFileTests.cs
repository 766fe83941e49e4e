using Npgsql;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class ClusterLoneFileTests(Networks networks)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Lone_files_wait_in_PostgreSQL_and_their_space_is_freed_after_packing()
    {
        string connection = await networks.Postgres.CreateDatabaseAsync(networks.NewName());
        await using WalrusNetwork network = await StartAsync(connection);
        await using var database = NpgsqlDataSource.Create(connection);
        await using NpgsqlCommand waiting = database.CreateCommand("SELECT count(data) FROM walrus_s3.extent");
        await using NpgsqlCommand vacuums = database.CreateCommand("SELECT pg_stat_get_vacuum_count('walrus_s3.extent'::regclass)");
        TestBucket bucket = await TestBucket.CreateAsync(network);
        byte[] content = TestBucket.Bytes(200_000);
        await bucket.PutAsync("first", content);
        bucket.Service<ExtentVacuum>().CountPacked(ExtentVacuum.BytesBetweenRuns - 1);
        Assert.Equal(1L, await waiting.ExecuteScalarAsync(Cancel));
        Assert.Equal(0L, await vacuums.ExecuteScalarAsync(Cancel));

        for (int file = 0; file < 70; file++)
            await bucket.PutAsync($"{file}", content);

        await Until("the table is vacuumed", async () => await vacuums.ExecuteScalarAsync(Cancel) is 1L);
        await bucket.AssertHoldsAsync("first", content);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_process_stops_counting_the_files_that_another_has_packed()
    {
        await using WalrusNetwork network = await StartAsync(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await network.Services(0).Job("s3_maintenance").StopAsync(Cancel);
        StoreBudget budget = bucket.Service<StoreBudget>();
        await budget.MeasureAsync();

        // These bytes are counted here, but the database no longer has them.
        new StoreBudget.Admission(budget, InlineBytes: 40 << 20, IsInline: true, Units: 0).CountAsStored();

        await Until("the count is corrected", () => !budget.IsHalfFullOfLoneFiles);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Small_puts_do_not_wake_the_packer_however_much_waits()
    {
        await using WalrusNetwork network = await StartAsync(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("first", [1]);
        await network.Services(0).Job("s3_maintenance").StopAsync(Cancel);
        await network.Services(0).Job("s3_packing").StopAsync(Cancel);
        StoreBudget budget = bucket.Service<StoreBudget>();
        new StoreBudget.Admission(budget, InlineBytes: 35 << 20, IsInline: true, Units: 0).CountAsStored();
        Task woken = budget.NextFullPack;

        for (int file = 0; file < 20; file++)
            await bucket.PutAsync($"{file}", TestBucket.Bytes(1000));

        Assert.False(woken.IsCompleted);
        new StoreBudget.Admission(budget, InlineBytes: 1 << 20, IsInline: true, Units: 0).CountAsStored();
        await woken.WaitAsync(Cancel);
    }

    private static Task<WalrusNetwork> StartAsync(string connection) => WalrusNetwork.StartAsync(new()
    {
        Nodes = 4,
        Shards = 10,
        NodeCapacity = 4L << 30,
        S3Connection = connection,
        S3Settings = new() { InlinesLoneFiles = true },
    });
}
