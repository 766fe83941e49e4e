using System.Net;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>Tests a cluster against PostgreSQL's default limit of 100 connections, and against a database that stops responding.</summary>
[Suite(Suite.Partitions)]
[Collection(Trial.OneAtATime)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class DatabaseCampaign
{
    private const int PoolSize = 10, Dead = (int)SiloStatus.Dead;

    [Fact]
    public async Task Ten_processes_stay_within_the_connection_limit_and_dead_sessions_are_closed()
    {
        await using Trial trial = await Trial.StartAsync(new HostPlan(Nodes: 8, Shards: 16));
        HostCluster cluster = trial.Cluster;
        long[] sessions = await Task.WhenAll(cluster.Members.Select(cluster.Database.CountSessionsAsync));
        Trial.Note($"sessions of each process: {string.Join(' ', sessions)}");
        Assert.All(sessions, static count => Assert.InRange(count, 1, PoolSize));

        TestHost node = cluster.Nodes[^1];
        await HostNetwork.CutAsync(node, cluster.Network.Hosts);
        TimeSpan ended = await Until("its sessions have ended", async () => await cluster.Database.CountSessionsAsync(node) == 0);
        Timing.Report("the end of the sessions of a silent host", ended, TimeSpan.FromSeconds(25));
        await trial.UntilReportedAsync(cluster.Gateways[0], "nodes_down");
        // Wait until the node is declared dead. If it held the orderer's entry in the grain directory, the orderer moves at that time.
        await trial.UntilAsync("it is declared dead", async () =>
            (await cluster.Database.QueryAsync<int>($"SELECT status FROM silo WHERE address = '{node.Address}'")).Contains(Dead));
        await trial.UntilServedAsync(trial.Load.Now, cluster.Gateways, RequestKind.StoreBlob);
        TestHost orderer = await OrdererCampaign.CutOrdererAsync(trial, OrdererCampaign.CutFromAllAsync, TimeSpan.FromSeconds(40));

        await trial.FinishAsync(node, orderer);
        Assert.DoesNotContain(cluster.Database.Service.Log, static line => line.Text.Contains("FATAL:  sorry", StringComparison.Ordinal));
        Assert.DoesNotContain(cluster.Log, static line => line.Text.Contains("database_connections", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_gateway_that_loses_the_database_does_not_delay_the_other_gateway()
    {
        await using Trial trial = await Trial.StartAsync();
        (TestHost cut, TestHost other) = (trial.Cluster.Gateways[0], trial.Cluster.Gateways[1]);
        TimeSpan start = trial.Load.Now;
        await HostNetwork.CutAsync(cut, trial.Cluster.Database.Host);
        await trial.UntilReportedAsync(cut, "membership_unreadable");
        await Trial.HoldAsync(
            TimeSpan.FromSeconds(30), () => trial.UntilServedAsync(trial.Load.Now, [other], Enum.GetValues<RequestKind>()));

        foreach (RequestKind kind in Enum.GetValues<RequestKind>())
            trial.ReportPause("the other gateway has no database", kind, other, start, TimeSpan.FromSeconds(20));
        await trial.FinishAsync();
        Assert.DoesNotContain(trial.Load.Requests, static request => request.Status == 0);
    }

    [Fact]
    public async Task Blob_reads_succeed_and_S3_fails_fast_if_the_database_is_down_during_a_challenge()
    {
        // Short epochs have challenges only if the allowed clock skew is small.
        GenesisParameter skew = new(GovernedParameter.ChallengeSkewMillis, 250);
        await using Trial trial = await Trial.StartAsync(
            new HostPlan(Epoch: "160s"), genesis => genesis with { Parameters = genesis.Parameters.Insert(0, skew) });
        HostCluster cluster = trial.Cluster;
        string blob = trial.Load.Blobs.First();
        ChallengeSchedule schedule = await FindNextChallengeAsync(trial, BlobId.Parse(blob));
        await trial.UntilAsync("the challenge is near", () => Task.FromResult(TimeLeft(schedule) < TimeSpan.FromSeconds(15)));

        await HostNetwork.CutAsync(cluster.Database.Host, cluster.Members);
        TimeSpan cut = trial.Load.Now;
        Uri url = new(cluster.UrlOf(cluster.Gateways[0]), $"/v1/blobs/{blob}");
        List<(TimeSpan Ahead, TimeSpan Took)> reads = [];
        await Trial.HoldAsync(TimeSpan.FromSeconds(60), async () =>
        {
            TimeSpan ahead = TimeLeft(schedule), start = trial.Load.Now;
            Assert.Equal(HttpStatusCode.OK, (await trial.GetAsync(url)).Status);
            reads.Add((ahead, trial.Load.Now - start));
        });

        // The cluster has the keys of all members, so a challenge round that comes due does not block reads.
        (TimeSpan Ahead, TimeSpan Took)[] paused = [.. reads.Where(static read => read.Took > TimeSpan.FromSeconds(1))];
        Assert.Contains(reads, static read => read.Ahead.Duration() < TimeSpan.FromSeconds(2));
        Assert.True(paused.Length < reads.Count / 4, $"{paused.Length} of {reads.Count} reads paused.");
        Timing.Report("reads that paused in a challenge without a database", paused.Length, target: 0);
        Request[] s3 = [.. trial.Load.Requests
            .Where(request => request.Kind is RequestKind.S3Read or RequestKind.S3Write && request.Start > cut)];
        Assert.All(s3, static request => Assert.Equal(HttpStatusCode.ServiceUnavailable, request.Status));
        Timing.Report("S3's slowest refusal without a database", s3.Max(static request => request.Took), TimeSpan.FromSeconds(5));
        await trial.FinishAsync();
    }

    private static TimeSpan TimeLeft(ChallengeSchedule schedule) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)schedule.PauseMs(0)) - TimeProvider.System.GetUtcNow();

    /// <summary>Follows the ledger until an epoch in which the blob is eligible for a challenge, and returns the schedule.</summary>
    private static async Task<ChallengeSchedule> FindNextChallengeAsync(Trial trial, BlobId blob)
    {
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(trial.Cluster.GenesisFile));
        await using PostgresLedgerJournal journal = new(trial.Cluster.Database.AdminConnectionString);
        LedgerFounding founding = new(genesis, new BlsAggregateVerifier());
        using LedgerReplica replica = new(journal, founding, new NetworkClock(TimeProvider.System));
        await replica.StartAsync(CancellationToken.None);
        await replica.CatchUpAsync();
        ChallengeSchedule? schedule = null;
        await Until("a challenge for the blob is ahead", limit: TimeSpan.FromMinutes(8), holds: () =>
        {
            schedule = replica.Read(machine => machine.IsEligible(blob) ? machine.ChallengeSchedule : null);
            return schedule is not null && TimeLeft(schedule) > TimeSpan.FromSeconds(20);
        });
        await replica.StopAsync(CancellationToken.None);
        return schedule!;
    }
}
