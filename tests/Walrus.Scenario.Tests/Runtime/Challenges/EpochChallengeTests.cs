using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Auditing;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Development;
using Walrus.Grains.Epochs;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Tests that nodes prove in every epoch that they hold the data.</summary>
public sealed class EpochChallengeTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nodes_that_hold_their_data_are_paid_and_a_wiped_node_is_not()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 2, Seed = 71 });
        IReadOnlyList<StoredBlob> blobs = await NodeMonitor.StoreAsync(network, 1, 5_000, 60_000, 200_000);

        await network.Clock.AdvanceEpochsAsync(1, Test);
        ChallengeSettled first = Settlements.Of(network).Single();
        Assert.True(first.Applied);
        Assert.All(first.Members, static member => Assert.Empty(member.Unproven));

        // The challenge pauses reads between nodes. Wipe the node during that pause, so that the node cannot recover its slivers from the
        // others.
        ulong pauseMs = network.Ledger.Read(static machine => machine.ChallengeSchedule)!.PauseMs(0);
        await network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)pauseMs) - network.Clock.Read().Now, Test);
        await network.Nodes[3].Store.DropAllAsync(Test);
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(13), Test);
        await Until(
            "the wiped node has proven nothing",
            () => network.Ledger.Read(static machine => machine.CountUnproven("node-3")) == network.Nodes[3].Weight);
        Assert.Equal(0, network.Ledger.Read(static machine => machine.CountUnproven("node-4")));
        ChallengeAuditReport report = await AuditAsync(network);
        await network.Clock.AdvanceEpochsAsync(1, Test);
        ChallengeSettled second = Settlements.Of(network).Last();
        Assert.True(second.Applied);
        ChallengeOutcome failed = Assert.Single(second.Members, static member => !member.Unproven.IsEmpty);
        Assert.Equal(network.Nodes[3].Id, failed.Node);
        Assert.All(failed.Unproven, static shard => Assert.Equal(UnprovenReason.NotCommitted, shard.Reason));
        Assert.Equal(second.Applied, report.Applied);
        Assert.Equal(
            failed.Unproven.Select(static unproven => unproven.Shard),
            report.Shards.Where(static finding => !finding.IsPaid).Select(static finding => finding.Shard));
        foreach (StoredBlob blob in blobs)
            await NodeMonitor.EventuallyHoldsAsync(network, 3, blob.BlobId);
    }

    [Fact]
    public async Task The_clock_waits_for_a_process_that_is_slow_to_open_the_round()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Seed = 73 });
        await NodeMonitor.StoreAsync(network, 300);
        JobRunner supplier = network.Services(0).GetRequiredService<JobRegistry>().RunnerOf<PreimageSupplier>();
        ChallengePace pace = network.Services(0).GetRequiredService<ChallengePace>();
        Assert.True(pace.OpensHere);
        await supplier.StopAsync(Test);
        await ((PreimageSupplier)supplier.Job).StopAsync(Test);
        Assert.False(pace.OpensHere);
        pace.OpensHere = true;

        Task advancing = network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the round has its nonces", () => network.Ledger.Read(static machine => machine.RunningRound?.Nonces.Count == 4));
        WalrusTestTime waiting = network.Clock.Read();
        // This is longer than the clock would wait for another process.
        await Assert.ThrowsAsync<TimeoutException>(() => advancing.WaitAsync(TimeSpan.FromSeconds(7), Test));
        Assert.Equal(waiting, network.Clock.Read());

        await supplier.StartAsync(Test);
        await advancing;
        Assert.All(Settlements.Of(network).Single().Members, static member => Assert.Empty(member.Unproven));
    }

    [Fact]
    public async Task Dishonest_nodes_are_detected_and_honest_nodes_are_paid()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 1, Seed = 72 });
        await NodeMonitor.StoreAsync(network, 300, 70_000);
        await network.Nodes[1].InjectAsync(new NodeFault(NodeFaultKind.AnswerWrongly));
        await network.Nodes[4].InjectAsync(new NodeFault(NodeFaultKind.StaySilent));
        await network.Nodes[7].InjectAsync(new NodeFault(NodeFaultKind.DisputeAll));

        await network.Clock.AdvanceEpochsAsync(1, Test);
        ChallengeSettled settled = Assert.Single(Settlements.Of(network));
        Assert.True(settled.Applied);
        Dictionary<ObjectId, UnprovenReason> unpaid = settled.Members
            .Where(static member => !member.Unproven.IsEmpty).ToDictionary(
                static member => member.Node, static member => member.Unproven[0].Reason);
        Assert.Equal(new Dictionary<ObjectId, UnprovenReason>
        {
            [network.Nodes[1].Id] = UnprovenReason.Refuted,
            [network.Nodes[4].Id] = UnprovenReason.NotCommitted,
        }, unpaid);
    }

    [Fact]
    public async Task Rehearsal_reports_the_shards_that_would_fail()
    {
        Assert.True(AdminToken.TryCreate("a-token-of-this-test", out AdminToken? token));
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 1, Seed = 73, AdminToken = token });
        network.Gateway.DefaultRequestHeaders.Authorization = new("Bearer", "a-token-of-this-test");
        StoredBlob blob = (await NodeMonitor.StoreAsync(network, 40_000))[0];
        Assert.Equal((1, 0, 0), await RehearseAsync(network, 2));
        // Stop the peers, so that the node cannot recover from them.
        await Task.WhenAll(new[] { 0, 1, 3 }.Select(index => network.Nodes[index].StopAsync()));
        await network.Nodes[2].InjectAsync(new NodeFault(NodeFaultKind.DropSlivers));
        Assert.Empty(network.Nodes[2].Store.ListSlivers(blob.BlobId));
        Assert.Equal((1, network.Nodes[2].Weight, 1), await RehearseAsync(network, 2));
    }

    private static async Task<(int Blobs, int Failing, int Lacking)> RehearseAsync(WalrusNetwork network, int node)
    {
        using HttpResponseMessage answer =
            await network.Gateway.PostAsync(new Uri($"/admin/v1/nodes/{node}/rehearse", UriKind.Relative), content: null, Test);
        string body = await answer.Content.ReadAsStringAsync(Test);
        Assert.True(answer.IsSuccessStatusCode, body);
        using JsonDocument report = JsonDocument.Parse(body);
        return (
            report.RootElement.GetProperty("blobs").GetInt32(), report.RootElement.GetProperty("failing").GetArrayLength(),
            report.RootElement.GetProperty("lacking").GetArrayLength());
    }

    /// <summary>Downloads the challenge's transcript from the gateway before the epoch ends, and audits it.</summary>
    private static async Task<ChallengeAuditReport> AuditAsync(WalrusNetwork network)
    {
        await using Stream json =
            await network.Gateway.GetStreamAsync(new Uri($"/v1/challenges/{network.Clock.Read().Epoch}", UriKind.Relative), Test);
        return ChallengeAudit.Verify(ChallengeTranscript.Read(json));
    }
}
