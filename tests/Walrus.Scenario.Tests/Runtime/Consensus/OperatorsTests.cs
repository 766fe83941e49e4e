using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Consensus;

/// <summary>
/// The tests use four operators with 4, 3, 3 and 3 shards. The ledger survives the loss of any one, and halts if two fail.
/// </summary>
public sealed class OperatorsTests
{
    private static readonly WalrusNetworkOptions Four = new() { Nodes = 4, Shards = 13, Operators = 4 };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ledger_runs_without_its_founder_and_halts_only_while_it_lacks_a_quorum()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four, Cancellation);
        (WalrusTestOperator founder, WalrusTestOperator second, WalrusTestOperator third) =
            (network.Operators[0], network.Operators[1], network.Operators[2]);
        string before = await StoreAsync(founder, "before");

        await founder.StopAsync();
        string after = await StoreAsync(second, "after");
        Assert.Equal("before", await ReadAsync(third, before));

        third.IsCutOff = true;
        Assert.Contains("node-0 does not respond, node-2 does not respond", await RefuseStoreAsync(second), StringComparison.Ordinal);
        long asked = Stopwatch.GetTimestamp();
        Assert.Contains("only 6 of 13 shards can vote", await RefuseStoreAsync(second), StringComparison.Ordinal);
        Timing.Report("a refusal during a known halt", Stopwatch.GetElapsedTime(asked), TimeSpan.FromSeconds(5));
        Assert.Equal(2, second.Ledger.Read(static machine => machine.Events(0, int.MaxValue).Count(item => item.Body is BlobRegistered)));
        Assert.Equal("after", await ReadAsync(second, after));

        // Two operators together can confirm that no block was decided without them, but a single operator cannot.
        BlobId unknown = new(new byte[32]);
        await Until("the blob is not found", async () => await QueryAsync(second, $"/v1/blobs/{unknown}") == HttpStatusCode.NotFound);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await QueryAsync(third, $"/v1/blobs/{unknown}"));

        await founder.StartAsync();
        await Until("the ledger runs again", () => second.Ledger.Contact!.Halt is null);
        string resumed = await StoreAsync(second, "resumed");

        foreach (string path in new[] { $"/v1/blobs/{resumed}", "/v1/blobs/by-object-id/0x5", "/v1/ledger/objects/0x5" })
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await QueryAsync(third, path));
        third.IsCutOff = false;
        Assert.NotEqual(HttpStatusCode.NotFound, await QueryAsync(third, $"/v1/blobs/{resumed}"));
        await AssertOneLedgerAsync(network);
        Assert.Equal("resumed", await ReadAsync(third, resumed));
        Assert.Equal("after", await ReadAsync(founder, after));
        Assert.Empty(Status(network, second).DoubleVotes);
    }

    [Theory]
    [Suite(Suite.Operators)]
    [InlineData(OperatorFaults.None)]
    [InlineData(OperatorFaults.DatesAhead)]
    [InlineData(OperatorFaults.VotesTwice | OperatorFaults.ProposesInvalidBlocks)]
    [InlineData(OperatorFaults.VotesTwice | OperatorFaults.DatesBehind)]
    public async Task Faulty_operator_cannot_disrupt_the_ledger_or_the_rewards_of_honest_nodes(OperatorFaults faults)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four, Cancellation);
        string blob = await StoreAsync(network.Operators[0], "paid for");
        // Corrupt the current proposer, unless it is the first operator, whose gateway advances the clock.
        WalrusTestOperator faulty = network.Operators[Math.Max(1, Status(network, network.Operators[0]).Proposer[^1] - '0')];
        faulty.Censor(network.Services(0).GetRequiredService<ProcessAccount>().Account.Address.ToString());
        faulty.Corrupt(faults);

        ObjectId owned = network.Ledger.Read(machine => machine.FindBlob(BlobId.Parse(blob))!.Objects.Keys.Single());
        Task extending = network.Services(0).GetRequiredService<AccountSubmitters>().Operator
            .SubmitAsync(new TransactionBuilder().Add(new ExtendBlob(owned, 1)), Cancellation);
        Timing.Report("a censored extension", await Until("it is decided", () => extending.IsCompleted), TimeSpan.FromSeconds(60));
        await extending;
        await network.Clock.AdvanceEpochsAsync(1, Cancellation);

        await AssertOneLedgerAsync(network);
        Assert.Equal("paid for", await ReadAsync(network.Operators[0], blob));
        ChallengeSettled settled = network.Ledger.Read(static machine =>
            machine.Events(0, int.MaxValue).Select(static item => item.Body).OfType<ChallengeSettled>().Single());
        ObjectId culprit = Genesis.NodeId(NetworkId.Of(network.LedgerGenesis), faulty.Index);
        Assert.True(settled.Applied);
        Assert.All(settled.Members.Where(member => member.Node != culprit), static member => Assert.Empty(member.Unproven));
        WalrusTestOperator[] honest = [.. network.Operators.Where(each => each != faulty)];
        ObjectId[] accused = [.. honest.SelectMany(each => Status(network, each).DoubleVotes).Select(static vote => vote.Id).Distinct()];
        Assert.Equal(faults.HasFlag(OperatorFaults.VotesTwice) ? [culprit] : [], accused);
        Assert.Equal(accused.Length > 0, honest.Any(each =>
            network.Services(each.Index).GetRequiredService<HealthRegistry>().Check().Any(
                static active => active.Problem.Name == "double_vote")));
    }

    /// <summary>In a four-minute epoch, a round has 2.4 seconds to open, and the proposer timeout is two seconds.</summary>
    [Fact]
    [Suite(Suite.Operators)]
    public async Task A_challenge_opens_although_the_next_proposer_is_down()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four with { Epoch = TimeSpan.FromMinutes(4) }, Cancellation);
        WalrusTestOperator first = network.Operators[0];
        await StoreAsync(first, "asked for");
        ChallengeSchedule schedule = first.Ledger.Read(static machine => machine.ChallengeSchedule!);
        DateTimeOffset pause = DateTimeOffset.FromUnixTimeMilliseconds((long)schedule.PauseMs(0));
        await network.Clock.AdvanceAsync(pause.AddSeconds(-6) - network.Clock.Read().Now, Cancellation);

        WalrusTestOperator absent = network.Operators[Status(network, first).Proposer[^1] - '0'];
        WalrusTestOperator witness = network.Operators.First(each => each != absent);
        absent.IsCutOff = true;
        await WaitAsync(witness, "has seen the challenge", machine =>
            MissedChallenges.IsHeld(machine) || machine.Head.Header.TimestampMs >= schedule.OpenUntilMs(schedule.Rounds - 1));

        ChallengeRound? opened =
            witness.Ledger.Read(static machine => machine.Challenge.Rounds.FirstOrDefault(round => round.Opening is not null));
        Assert.NotNull(opened);
        TimeSpan took = TimeSpan.FromMilliseconds(opened.Opening!.AtMs - schedule.RevealMs(0));
        Timing.Report("the opening of a challenge", took, TimeSpan.FromMilliseconds(schedule.OpenUntilMs(0) - schedule.RevealMs(0)));
    }

    [Fact]
    public async Task Voting_for_committee_ordering_preserves_the_clock_and_the_blobs()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four with { StartsWithOneOrderer = true }, Cancellation);
        string blob = await StoreAsync(network.Operators[0], "kept");
        List<ObjectId> nodes = [.. Enumerable.Range(0, 4).Select(index => Genesis.NodeId(NetworkId.Of(network.LedgerGenesis), index))];
        await JointVote.AdoptAsync(nodes, new GovernedChange.SetParameter(GovernedParameter.CommitteeOrdering, 1), SubmitAsync);

        await network.Clock.AdvanceEpochsAsync(2, Cancellation);
        await WaitAsync(network.Operators[1], "has moved its clock", static machine => machine.ClockOffsetMs > 0);
        await network.Operators[0].StopAsync();

        Assert.Equal("new", await ReadAsync(network.Operators[3], await StoreAsync(network.Operators[2], "new")));
        Assert.Equal("kept", await ReadAsync(network.Operators[1], blob));

        Task<TransactionEffects> SubmitAsync(ObjectId node, Command command)
        {
            IServiceProvider process = network.Services(nodes.IndexOf(node));
            return process.GetRequiredService<AccountSubmitters>().For(process.GetRequiredService<LocalNodes>().All[0].Account)
                .SubmitAsync(new TransactionBuilder().Add(command), Cancellation);
        }
    }

    [Fact]
    public async Task Cluster_with_two_processes_keeps_working_after_switching_to_committee_ordering()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 13, Silos = 2 }, Cancellation);
        await SwitchToCommitteeAsync(network);

        StoredBlob blob = await network.Client.StoreAsync("decided"u8.ToArray(), epochs: 5);
        await network.Clock.AdvanceEpochsAsync(1, Cancellation);

        await network.AssertAvailableAsync(blob.BlobId);
        Assert.NotEmpty(network.Services(1).GetRequiredService<ConsensusMonitor>().Describe()!.RecentBlocks);
    }

    [Fact]
    public async Task Request_during_the_switch_to_consensus_waits_for_the_local_voters()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 13 }, Cancellation);
        await SwitchToCommitteeAsync(network);
        await network.Client.StoreAsync("decided"u8.ToArray(), epochs: 5);

        LocalVoters voters = ActivatorUtilities.CreateInstance<LocalVoters>(network.Services(0));
        RecordingTime time = new();
        using CommitteeContact contact =
            ActivatorUtilities.CreateInstance<CommitteeContact>(network.Services(0), voters, new NetworkClock(time));

        Task confirming = contact.ConfirmAsync(Cancellation);

        // Querying the members would start a timer at once.
        Assert.Empty(time.WaitsMs);
        Assert.False(confirming.IsCompleted);
        await voters.LoadAsync(isFirstHeight: false, Cancellation);
        network.Ledger.Read(machine =>
        {
            voters.Follow(machine);
            return true;
        });
        await confirming;
        Assert.True(contact.IsConfirmed);
    }

    [Fact]
    public async Task A_request_waits_for_members_that_have_not_loaded_their_signing_records()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four, Cancellation);
        await StoreAsync(network.Operators[0], "decided");
        IServiceProvider services = network.Services(0);
        StartingMembers members = new(services.GetRequiredService<IStorageNodeConnector>()) { EarlyAnswers = 24 };
        StorageNodeClients clients = new(members, new RedStuffParameters(network.LedgerGenesis.Shards), TimeProvider.System);
        CommitteeProbe probe = ActivatorUtilities.CreateInstance<CommitteeProbe>(services, clients);
        RecordingTime time = new();
        using CommitteeContact contact = ActivatorUtilities.CreateInstance<CommitteeContact>(services, probe, new NetworkClock(time));

        await contact.ConfirmAsync(Cancellation);

        Assert.True(contact.IsConfirmed);
        Assert.True(members.Answers > members.EarlyAnswers);

        // The delays double up to 200 ms. Each round also waits 700 ms for a quorum.
        Assert.Equal([10, 20, 40, 80, 160, 200, 700], time.WaitsMs.Distinct().Order());
    }

    private static async Task SwitchToCommitteeAsync(WalrusNetwork network)
    {
        List<ObjectId> nodes = [.. Enumerable.Range(0, 4).Select(index => Genesis.NodeId(NetworkId.Of(network.LedgerGenesis), index))];
        await JointVote.AdoptAsync(nodes, new GovernedChange.SetParameter(GovernedParameter.CommitteeOrdering, 1), (node, command) =>
            network.SubmitterOf(network.Keys.Account($"node-{nodes.IndexOf(node)}")).SubmitAsync(new TransactionBuilder().Add(command)));
        await network.Clock.AdvanceEpochsAsync(2, Cancellation);
    }

    private static ConsensusBody Status(WalrusNetwork network, WalrusTestOperator at) =>
        network.Services(at.Index).GetRequiredService<ConsensusMonitor>().Describe()!;

    private static async Task<string> StoreAsync(WalrusTestOperator at, string text)
    {
        using HttpClient http = at.CreateHttpClient();
        using StringContent content = new(text);
        using HttpResponseMessage response = await http.PutAsync("/v1/blobs?epochs=5", content, Cancellation);
        string body = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.True(response.IsSuccessStatusCode, $"{(int)response.StatusCode} {body}");
        return (string)JsonNode.Parse(body)!["newlyCreated"]!["blobObject"]!["blobId"]!;
    }

    private static async Task<string> RefuseStoreAsync(WalrusTestOperator at)
    {
        using HttpClient http = at.CreateHttpClient();
        WalrusRequestException refusal =
            await Assert.ThrowsAsync<WalrusRequestException>(() => new WalrusTestClient(http).StoreAsync(new byte[10]));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refusal.Code);
        return refusal.Body;
    }

    private static async Task<HttpStatusCode> QueryAsync(WalrusTestOperator at, string path)
    {
        using HttpClient http = at.CreateHttpClient();
        using HttpResponseMessage response = await http.GetAsync(path, Cancellation);
        return response.StatusCode;
    }

    private static async Task<string> ReadAsync(WalrusTestOperator at, string blob)
    {
        await WaitAsync(at, "has certified the blob", machine => machine.FindBlob(BlobId.Parse(blob))?.CertifiedPosition is not null);
        using HttpClient http = at.CreateHttpClient();
        return await http.GetStringAsync($"/v1/blobs/{blob}", Cancellation);
    }

    private static Task<TimeSpan> WaitAsync(WalrusTestOperator at, string reason, Func<LedgerMachine, bool> holds) =>
        Until($"operator {at.Index} {reason}", () => at.Ledger.Read(holds));

    private static async Task AssertOneLedgerAsync(WalrusNetwork network)
    {
        ulong height = network.Operators.Max(static each => each.Ledger.Read(static machine => machine.Head.Height));
        foreach (WalrusTestOperator each in network.Operators)
            await WaitAsync(each, $"has block {height}", machine => machine.Head.Height >= height);
        Assert.NotNull(Assert.Single(network.Operators.Select(each => each.Ledger.Headers.Find(height)).Distinct()));
        await network.AssertConservedAsync();
    }

    private sealed class RecordingTime : TimeProvider
    {
        public ConcurrentBag<int> WaitsMs { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != Timeout.InfiniteTimeSpan)
                WaitsMs.Add((int)dueTime.TotalMilliseconds);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    /// <summary>Rewrites the first health responses to say that the member is not voting yet.</summary>
    private sealed class StartingMembers(IStorageNodeConnector inner) : IStorageNodeConnector
    {
        private int _answers;

        public int EarlyAnswers { get; init; }

        public int Answers => _answers;

        public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Rewriter(this, inner.HandlerFor(nodeUrl));

        private sealed class Rewriter(StartingMembers members, HttpMessageHandler inner) : DelegatingHandler(inner)
        {
            protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
            {
                HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
                if (Interlocked.Increment(ref members._answers) > members.EarlyAnswers)
                    return response;
                JsonNode body = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellationToken))!;
                JsonObject health = body["success"]!["data"]!.AsObject();
                health.Remove("votedHeight");
                health["problems"] = new JsonArray(Problems.NotVoting.Name);
                response.Content = new StringContent(body.ToJsonString(), response.Content.Headers.ContentType);
                return response;
            }
        }
    }
}
