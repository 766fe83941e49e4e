using System.Data.Common;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Npgsql;
using Walrus.S3.Addressing;
using Walrus.S3.Buckets;
using Walrus.S3.Names;
using Walrus.Servers;
using Walrus.Testing;

namespace Walrus.S3.Tests.Names;

public sealed class OutageTests(Networks networks)
{
    [Fact]
    public async Task A_silent_resetting_or_refusing_database_gives_SlowDown_until_it_is_back()
    {
        NpgsqlConnectionStringBuilder connection = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName())) { Timeout = 4, CommandTimeout = 4 };
        TestLink link = new(connection.Port);
        connection.Port = link.Port;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, S3Connection = connection.ConnectionString });
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);

        foreach (LinkState fault in new[] { LinkState.Resetting, LinkState.Silent })
        {
            link.State = fault;
            await AssertSlowDownAsync();
            link.State = LinkState.Open;

            // The keeper may still be waiting on a connection from the outage.
            for (int retries = 0; (await bucket.SendAsync("HEAD key")).Status == 503; retries++)
                Assert.InRange(retries, 0, 20);
            await bucket.AssertHoldsAsync("key", [1]);
        }

        await link.DisposeAsync();
        await AssertSlowDownAsync();

        async Task AssertSlowDownAsync() => Assert.All(
            await Task.WhenAll(new[] { "PUT key", "DELETE key", "GET key", "GET ", "GET /_walrus/health" }.Select(line => bucket.SendAsync(line))),
            static reply => reply.Is("503 SlowDown"));
    }

    [Fact]
    public async Task A_frozen_gateway_loses_the_write_lock_and_its_transaction()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Postgres);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await using SqlSession frozen = await bucket.Service<ISqlEngine>().BeginAsync(writes: true);
        await frozen.ExecuteAsync("DELETE FROM bucket");

        await bucket.PutAsync("key", [1]);

        await Assert.ThrowsAnyAsync<DbException>(() => frozen.ExecuteAsync("COMMIT"));
        await bucket.AssertHoldsAsync("key", [1]);
    }

    [Fact]
    public async Task A_waiting_write_is_dropped_when_its_client_gives_up()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        NameDatabase names = bucket.Service<NameDatabase>();
        using CancellationTokenSource client = new();
        DefaultHttpContext http = new() { RequestAborted = client.Token };
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/";
        TaskCompletionSource stall = new();

        Task earlier = names.WriteAsync(_ => stall.Task);
        Task waiting = names.WriteAsync(new S3Request(http, []), async db => await db.DeleteBucketAsync(await db.GetBucketAsync(bucket.Name)));
        await client.CancelAsync();
        stall.SetResult();

        await earlier;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        (await bucket.SendAsync("HEAD ")).Is("200");
    }

    [Fact]
    public async Task A_full_disk_refuses_the_store_and_keeps_the_old_value()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        await bucket.Service<NameDatabase>().WriteAsync(static db => db.RunScriptAsync("PRAGMA max_page_count = 1"));

        (await bucket.SendAsync("PUT key", TestBucket.Bytes(60_000))).Is("503 SlowDown");

        await bucket.AssertHoldsAsync("key", [1]);
        await bucket.DeleteAsync("key");
    }
}
