using System.Data.Common;
using Npgsql;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Catalog;

public sealed class OutageTests(Networks networks)
{
    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Unreachable_database_causes_SlowDown_until_it_recovers()
    {
        NpgsqlConnectionStringBuilder connection = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        TestLink link = new(connection.Port);
        connection.Port = link.Port;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, S3Connection = connection.ConnectionString });
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);

        foreach (LinkState fault in new[] { LinkState.Resetting, LinkState.Silent })
        {
            link.State = fault;
            await AssertSlowDownAsync();
            Assert.Contains("s3_database_down", bucket.Problems());
            link.State = LinkState.Open;

            // The pool may still hold connections from the outage.
            for (int retries = 0; (await bucket.SendAsync("HEAD key")).Status == 503; retries++)
                Assert.InRange(retries, 0, 20);
            await bucket.AssertHoldsAsync("key", [1]);
        }

        await link.DisposeAsync();
        await AssertSlowDownAsync();

        async Task AssertSlowDownAsync() => Assert.All(
            await Task.WhenAll(
                new[] { "PUT key", "DELETE key", "GET key", "GET ", "GET /_walrus/health" }.Select(line => bucket.SendAsync(line))),
            static reply => reply.Is("503 SlowDown"));
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Write_is_not_acknowledged_while_the_synchronous_standby_is_down()
    {
        await using PostgresServer postgres = new();
        NpgsqlConnectionStringBuilder connection = new(await postgres.CreateDatabaseAsync("names")) { CommandTimeout = 3 };

        // This setting would hide the warning about a commit that the standby lacks.
        connection.Options = "-c client_min_messages=error";
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, S3Connection = connection.ConnectionString });
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        await using var admin = NpgsqlDataSource.Create(connection);
        await admin.CreateCommand("ALTER SYSTEM SET synchronous_standby_names = 'away'").ExecuteNonQueryAsync();
        await admin.CreateCommand("SELECT pg_reload_conf()").ExecuteNonQueryAsync();

        // The server takes a moment to apply the setting.
        for (int tries = 0; (await bucket.SendAsync("PUT other", [2])).Status == 200; tries++)
            Assert.InRange(tries, 0, 200);

        // This delete changes nothing, but a successful response would confirm state that the standby lacks.
        (await bucket.SendAsync("DELETE missing")).Is("503 SlowDown");
        Assert.Contains("s3_database_read_only", bucket.Problems());
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_frozen_gateway_loses_the_write_lock_and_its_transaction()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Postgres);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await using SqlSession frozen = await bucket.Service<ISqlEngine>().BeginAsync(SessionKind.Write);
        await frozen.RunScriptAsync("SET LOCAL walrus.knows_settings = 'on'; DELETE FROM bucket");

        await bucket.PutAsync("key", [1]);

        await Assert.ThrowsAnyAsync<DbException>(frozen.CommitAsync);
        await bucket.AssertHoldsAsync("key", [1]);
    }

    [Fact]
    public async Task Queued_write_is_dropped_when_its_client_cancels()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        CatalogDatabase names = bucket.Service<CatalogDatabase>();
        using CancellationTokenSource client = new();
        TaskCompletionSource stall = new();

        Task earlier = names.WriteAsync(_ => stall.Task, CancellationToken.None);
        Task waiting = names.WriteAsync(async db => await db.DeleteBucketAsync(await db.GetBucketAsync(bucket.Name)), client.Token);
        await client.CancelAsync();
        stall.SetResult();

        await earlier;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        (await bucket.SendAsync("HEAD ")).Is("200");
    }

    [Fact]
    public async Task Upload_to_a_full_disk_fails_and_keeps_the_old_value()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => db.RunScriptAsync("PRAGMA max_page_count = 1"), CancellationToken.None);

        (await bucket.SendAsync("PUT key", TestBucket.Bytes(60_000))).Is("503 SlowDown");

        await bucket.AssertHoldsAsync("key", [1]);
        await bucket.DeleteAsync("key");
    }
}
