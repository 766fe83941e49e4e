using System.Net;
using Walrus.Cluster.Tests.Hosts;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Networks;
using Walrus.Servers.Hosts;
using Walrus.Storage.Journals;

namespace Walrus.Cluster.Tests.Partitions;

/// <summary>A stock PostgreSQL, with its 100 connections, that is full or falls silent.</summary>
[Trait("Category", "Campaign")]
public sealed class DatabaseCampaign
{
    private const int PoolSize = 10;

    [Fact]
    public async Task Ten_processes_fit_and_the_database_ends_dead_sessions()
    {
        await using Trial trial = await Trial.StartAsync(new HostPlan(Nodes: 8, Shards: 16));
        HostCluster cluster = trial.Cluster;
        long[] sessions = await Task.WhenAll(cluster.Members.Select(cluster.Database.CountSessionsAsync));
        Trial.Note($"sessions of each process: {string.Join(' ', sessions)}");
        Assert.All(sessions, static count => Assert.InRange(count, 1, PoolSize));

        TestHost node = cluster.Nodes[^1];
        await HostNetwork.CutAsync(node, cluster.Network.Hosts);
        await trial.UntilAsync(
            "its sessions have ended", TimeSpan.FromSeconds(25), async () => await cluster.Database.CountSessionsAsync(node) == 0);
        await trial.UntilReportedAsync(cluster.Gateways[0], "nodes_down", TimeSpan.FromSeconds(60));
        // The orderer moves if the node held its entry in the actors' directory.
        await Trial.LastAsync(TimeSpan.FromSeconds(10));
        TestHost orderer = await OrdererCampaign.CutOrdererAsync(trial, OrdererCampaign.CutFromAllAsync, TimeSpan.FromSeconds(40));

        await trial.FinishAsync(node, orderer);
        Assert.DoesNotContain(cluster.Database.Service.Log, static line => line.Text.Contains("FATAL:  sorry", StringComparison.Ordinal));
        Assert.DoesNotContain(cluster.Log, static line => line.Text.Contains("database_connections", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_gateway_without_the_database_refuses_writes_and_delays_no_other()
    {
        await using Trial trial = await Trial.StartAsync();
        (TestHost cut, TestHost other) = (trial.Cluster.Gateways[0], trial.Cluster.Gateways[1]);
        TimeSpan start = trial.Load.Now;
        await HostNetwork.CutAsync(cut, trial.Cluster.Database.Host);
        await trial.UntilReportedAsync(cut, "membership_unreadable", TimeSpan.FromSeconds(30));
        await Trial.LastAsync(TimeSpan.FromSeconds(30));

        foreach (RequestKind kind in Enum.GetValues<RequestKind>())
            Assert.InRange(trial.Load.LongestGap(kind, other, start), TimeSpan.Zero, TimeSpan.FromSeconds(20));
        await trial.FinishAsync();
        Assert.DoesNotContain(trial.Load.Requests, static request => request.Status == 0);
    }

    [Fact]
    public async Task Silence_during_a_challenge_pauses_blob_reads_once_and_S3_refuses_quickly()
    {
        // Short epochs have challenges only if the clocks are close.
        GenesisParameter skew = new(GovernedParameter.ChallengeSkewMillis, 250);
        await using Trial trial = await Trial.StartAsync(
            new HostPlan(Epoch: "160s"), genesis => genesis with { Parameters = genesis.Parameters.Insert(0, skew) });
        HostCluster cluster = trial.Cluster;
        string blob = trial.Load.Blobs.First();
        ChallengeSchedule schedule = await FindNextChallengeAsync(trial, BlobId.Parse(blob));
        await Trial.LastAsync(Until(schedule.PauseMs(0)) - TimeSpan.FromSeconds(15));

        await HostNetwork.CutAsync(cluster.Database.Host, cluster.Members);
        TimeSpan cut = trial.Load.Now;
        List<(ulong StartMs, TimeSpan Took)> reads = [];
        for (Uri url = new(cluster.UrlOf(cluster.Gateways[0]), $"/v1/blobs/{blob}"); trial.Load.Now - cut < TimeSpan.FromSeconds(60);)
        {
            (ulong startMs, TimeSpan start) = ((ulong)TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), trial.Load.Now);
            Assert.Equal(HttpStatusCode.OK, (await trial.GetAsync(url)).Status);
            reads.Add((startMs, trial.Load.Now - start));
            await Trial.LastAsync(TimeSpan.FromMilliseconds(250));
        }

        // In this network, a round that is not opened takes 2.1 s.
        (ulong pausedMs, TimeSpan pause) = Assert.Single(reads, static read => read.Took > TimeSpan.FromSeconds(2));
        Trial.Note($"blob reads paused once, for {pause.TotalSeconds:0.0} s");
        Assert.InRange(pausedMs, schedule.PauseMs(0) - 1000, schedule.PauseMs(0) + 1000);
        Request[] s3 = [.. trial.Load.Requests
            .Where(request => request.Kind is RequestKind.S3Read or RequestKind.S3Write && request.Start > cut)];
        Trial.Note($"S3 answered {s3.Length} requests, the slowest in {s3.Max(static request => request.Took).TotalSeconds:0.0} s");
        Assert.All(s3, static request => Assert.True(
            request.Status == HttpStatusCode.ServiceUnavailable && request.Took <= TimeSpan.FromSeconds(5), $"{request}"));
        await trial.FinishAsync();
    }

    private static TimeSpan Until(ulong instantMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)instantMs) - TimeProvider.System.GetUtcNow();

    /// <summary>Follows the ledger until the epoch in which a challenge may ask for the blob.</summary>
    private static async Task<ChallengeSchedule> FindNextChallengeAsync(Trial trial, BlobId blob)
    {
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(trial.Cluster.GenesisFile));
        await using PostgresLedgerJournal journal = new(trial.Cluster.Database.AdminConnectionString);
        LedgerFounding founding = new(genesis, new BlsAggregateVerifier());
        using LedgerReplica replica = new(journal, founding, new NetworkClock(TimeProvider.System));
        await replica.StartAsync(CancellationToken.None);
        await replica.CatchUpAsync();
        ChallengeSchedule? schedule = null;
        await trial.UntilAsync("a challenge for the blob is ahead", TimeSpan.FromMinutes(8), () =>
        {
            schedule = replica.Read(machine => machine.IsEligible(blob) ? machine.ChallengeSchedule : null);
            return Task.FromResult(schedule is not null && Until(schedule.PauseMs(0)) > TimeSpan.FromSeconds(20));
        });
        await replica.StopAsync(CancellationToken.None);
        return schedule!;
    }
}
