using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Grains.Consensus;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Testing;

namespace Walrus.Grains.Tests.Consensus;

/// <summary>Four operators with 4, 3, 3 and 3 shards. Any one may fail, and two halt the ledger.</summary>
public sealed class OperatorsTests
{
    private static readonly WalrusNetworkOptions Four = new() { Nodes = 4, Shards = 13, Operators = 4 };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_ledger_outlives_its_founder_halts_without_a_quorum_and_resumes()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four, Cancellation);
        (WalrusTestOperator founder, WalrusTestOperator second, WalrusTestOperator third) =
            (network.Operators[0], network.Operators[1], network.Operators[2]);
        string before = await StoreAsync(founder, "before");

        await founder.StopAsync();
        string after = await StoreAsync(second, "after");
        Assert.Equal("before", await ReadAsync(third, before));

        third.IsCutOff = true;
        Task<string> waiting = StoreAsync(second, "during");
        await Until("the ledger has stalled", () => Status(network, second).IsStalled);
        Assert.Equal(2, second.Ledger.Read(static machine => machine.Events(0, int.MaxValue).Count(item => item.Body is BlobRegistered)));
        Assert.Equal("after", await ReadAsync(second, after));

        await founder.StartAsync();
        // That store gives up if the founder is slow to return.
        if (await Record.ExceptionAsync(() => waiting) is { } refusal)
            Assert.StartsWith("503 ", refusal.Message, StringComparison.Ordinal);
        else
            Assert.Equal("during", await ReadAsync(second, await waiting));
        string resumed = await StoreAsync(second, "resumed");

        third.IsCutOff = false;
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
    public async Task A_faulty_operator_cannot_censor_fork_or_cost_a_reward(OperatorFaults faults)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four, Cancellation);
        string blob = await StoreAsync(network.Operators[0], "paid for");
        // The faulty one has the turn, unless that is the first operator, whose gateway moves the clock.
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
        ObjectId culprit = Genesis.NodeId(NetworkId.Of(network.Genesis), faulty.Index);
        Assert.True(settled.Applied);
        Assert.All(settled.Members.Where(member => member.Node != culprit), static member => Assert.Empty(member.Unproven));
        WalrusTestOperator[] honest = [.. network.Operators.Where(each => each != faulty)];
        ObjectId[] accused = [.. honest.SelectMany(each => Status(network, each).DoubleVotes).Select(static vote => vote.Id).Distinct()];
        Assert.Equal(faults.HasFlag(OperatorFaults.VotesTwice) ? [culprit] : [], accused);
        Assert.Equal(accused.Length > 0, honest.Any(each =>
            network.Services(each.Index).GetRequiredService<HealthBoard>().Check().Any(
                static active => active.Problem.Name == "double_vote")));
    }

    [Fact]
    public async Task A_vote_hands_the_ordering_to_the_committee_with_the_clock_and_the_blobs()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Four with { StartsWithOneOrderer = true }, Cancellation);
        string blob = await StoreAsync(network.Operators[0], "kept");
        List<ObjectId> nodes = [.. Enumerable.Range(0, 4).Select(index => Genesis.NodeId(NetworkId.Of(network.Genesis), index))];
        await JointVote.AdoptAsync(nodes, new GovernedChange.SetParameter(GovernedParameter.CommitteeOrdering, 1), SubmitAsync);

        await network.Clock.AdvanceEpochsAsync(2, Cancellation);
        await WaitAsync(network.Operators[1], "has moved its clock", static machine => machine.ClockOffsetMs > 0);
        await network.Operators[0].StopAsync();

        Assert.Equal("new", await ReadAsync(network.Operators[3], await StoreAsync(network.Operators[2], "new")));
        Assert.Equal("kept", await ReadAsync(network.Operators[1], blob));

        Task<TransactionEffects> SubmitAsync(ObjectId node, Command command)
        {
            IServiceProvider process = network.Services(nodes.IndexOf(node));
            return process.GetRequiredService<AccountSubmitters>().For(process.GetRequiredService<Nodes.LocalNodes>().All[0].Account)
                .SubmitAsync(new TransactionBuilder().Add(command), Cancellation);
        }
    }

    [Fact]
    public async Task A_cluster_that_switches_votes_in_each_process_and_keeps_one_journal()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 13, Silos = 2 }, Cancellation);
        List<ObjectId> nodes = [.. Enumerable.Range(0, 4).Select(index => Genesis.NodeId(NetworkId.Of(network.Genesis), index))];
        await JointVote.AdoptAsync(nodes, new GovernedChange.SetParameter(GovernedParameter.CommitteeOrdering, 1), (node, command) =>
            network.SubmitterOf(network.Keys.Account($"node-{nodes.IndexOf(node)}")).SubmitAsync(new TransactionBuilder().Add(command)));
        await network.Clock.AdvanceEpochsAsync(2, Cancellation);

        StoredBlob blob = await network.Client.StoreAsync("decided"u8.ToArray(), epochs: 5);
        await network.Clock.AdvanceEpochsAsync(1, Cancellation);

        await network.AssertAvailableAsync(blob.BlobId);
        Assert.NotEmpty(network.Services(1).GetRequiredService<ConsensusWatch>().Describe()!.RecentBlocks);
    }

    private static ConsensusBody Status(WalrusNetwork network, WalrusTestOperator at) =>
        network.Services(at.Index).GetRequiredService<ConsensusWatch>().Describe()!;

    private static async Task<string> StoreAsync(WalrusTestOperator at, string text)
    {
        using HttpClient http = at.CreateHttpClient();
        using StringContent content = new(text);
        using HttpResponseMessage response = await http.PutAsync("/v1/blobs?epochs=5", content, Cancellation);
        string body = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.True(response.IsSuccessStatusCode, $"{(int)response.StatusCode} {body}");
        return (string)System.Text.Json.Nodes.JsonNode.Parse(body)!["newlyCreated"]!["blobObject"]!["blobId"]!;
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
}
