using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Files;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests a cluster that has lost its database, its hosts and its secret.</summary>
[Needs(Tool.Postgres)]
public sealed class ClusterRestoreTests(PostgresServer postgres) : IDisposable
{
    private const int Gateway = HostedCluster.Nodes;

    private readonly TemporaryFolder _elsewhere = new();

    private TargetOperator Commands => new(_elsewhere.Of("target"), _elsewhere.Of("backup.key"));

    public void Dispose() => _elsewhere.Dispose();

    [Fact]
    public async Task The_target_and_its_key_bring_the_cluster_back_on_other_hosts()
    {
        await using HostedCluster old = await CreateAsync();
        await old.StartAllAsync();
        using S3Users users = new(old.DataOf(Gateway));
        await users.CreateBucketAsync();
        await users.PutBothSizesAsync("report");
        await users.PutLockedAsync("contract", S3Users.Large);
        await users.ChangeSettingsAsync();
        await (Commands with { Settings = old.SettingsOf(Gateway) }).BackUpAsync(old.ArgumentsOf(Gateway));
        await old.StopAllAsync();

        await using HostedCluster next = await CreateAsync();
        Dictionary<string, string> settings = next.SettingsOf(Gateway);
        settings.Remove("Walrus:ClusterSecret");
        (await Commands.TryRestoreAsync(next.ArgumentsOf(Gateway))).WasRefused("Set ConnectionStrings__walrusdb to an empty database");
        await (Commands with { Settings = settings, Meanwhile = server => StartNodesAsync(next, server) })
            .RestoreAsync(next.ArgumentsOf(Gateway));

        await next.StartAsync(Gateway);
        users.MoveTo(new Uri(new S3Probe(next.DataOf(Gateway)).Variables["AWS_ENDPOINT_URL"]));
        await users.VerifyAsync();
        await Until("every host has ended its hold", () => !IsHolding(next[0]) && !IsHolding(next[1]));
        await next[Gateway].Services.GetRequiredService<ClockDriver>().AdvanceEpochsAsync(2);
        NetworkStatusBody status = await next[Gateway].Gateway.WaitForAsync(
            "the challenge counts", static status => status.LastChallenge?.Epoch == status.Epoch - 1);
        Assert.Equal(HostedCluster.Nodes, status.LastChallenge!.Passed);
    }

    private static bool IsHolding(HostedServer host) => host.Services.GetRequiredService<RestoreHold>().IsOn;

    private static async Task StartNodesAsync(HostedCluster cluster, HostedServer gateway)
    {
        string line = await File.ReadAllTextAsync(new DataFolder(cluster.DataOf(Gateway)).RestoredSecret);
        cluster.Secret = line.Trim().Split('=', 2)[1].Trim('\'');
        await cluster.StartAsync(0, "--node-name", "node-0");
        Assert.True(IsHolding(cluster[0]));
        await gateway.Gateway.WaitForAsync("the absent node is named", static status => status.Processes
            .SelectMany(static process => process.Problems)
            .Any(static problem => problem.Reason?.EndsWith("--node-name: node-1.", StringComparison.Ordinal) == true));
        using S3Users reader = new(cluster.DataOf(Gateway));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await reader.FindAsync("report-large"));
        await cluster.StartAsync(1, "--node-name", "node-1");
    }

    private async Task<HostedCluster> CreateAsync() => new(await postgres.CreateDatabaseAsync($"burnt_{Guid.NewGuid():N}"), gateways: 1);
}
