using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>Tests that nodes keep their release and their availability up to date on the ledger.</summary>
public sealed class NodeStatementTests
{
    private static readonly WalrusNetworkOptions Options = new() { Nodes = 4, Shards = 12, WithoutNewRules = true };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nodes_announce_their_release_once_and_preserve_the_rest_of_their_profile()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { Silos = 2, StatesReleases = true });
        await Until("all nodes have stated", () => network.Ledger.Read(static machine => machine.LaggingMembers().Count == 0));

        WalrusTestNode node = network.Nodes[1];
        NodeMetadata own = new("image", "project", "description", BlobAttributes.Empty.With("city", "Oslo"));
        await node.SubmitAsync(new ChangeNodeProfile(node.Id, ProfileOf(network, 1) with { Metadata = own }));
        await Until("it has stated again", () => HasStated(network, 1));
        Assert.Equal(own with { Extra = own.Extra.With("walrus.release", $"{Release.Current}") }, ProfileOf(network, 1).Metadata);

        await network.RestartSiloAsync(1);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(4 + 2, CountProfileChanges(network));
    }

    [Theory, InlineData(1), InlineData(2)]
    public async Task An_older_network_of_one_operator_adopts_the_new_rules_automatically(int silos)
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(Options with { Silos = silos, StatesReleases = true, OpenNetwork = true });
        // A development network never adopts the first, and the second would rule out a downgrade.
        Feature[] left = [Feature.KeptShards, Feature.OneBlockStores];
        await Until("all nodes have voted", () => network.Ledger.Read(machine => machine.MissingRules().Except(left)
            .All(feature => machine.FindProposal(feature)?.NodeVotes.Count == Options.Nodes)));
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Feature[] active = network.Ledger.Read(static machine => Features.NewRules.Where(machine.IsActive).ToArray());
        Assert.Equal(left, Features.NewRules.Except(active));
    }

    [Fact]
    public async Task Announcing_a_release_does_not_overwrite_a_concurrent_profile_change()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options);
        WalrusTestNode node = network.Nodes[0];
        NodeProfile changed = ProfileOf(network, 0) with { Metadata = NodeMetadata.Empty with { Description = "new" } };
        Overtaken orderer = new(
            network.Services(0).GetRequiredService<ILedgerOrderer>(), () => node.SubmitAsync(new ChangeNodeProfile(node.Id, changed)));

        using JobRunner statements = await StartAsync(network, orderer);
        await Until("it has stated", () => HasStated(network, 0));
        Assert.Equal("new", ProfileOf(network, 0).Metadata.Description);
        await statements.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_node_announces_a_release_only_after_its_whole_cluster_runs_it()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { Silos = 2 });
        OldSilos metadata = new(network.Services(0).GetRequiredService<ISiloMetadataCache>());
        ClusterRelease cluster = new(network.Services(0).GetRequiredService<ISiloStatusOracle>(), metadata);

        using JobRunner statements = await StartAsync(network, cluster);
        await Until("it has looked twice", () => metadata.Questions >= 2);
        Assert.False(HasStated(network, 0));
        metadata.AreUpgraded = true;
        await Until("it has stated", () => HasStated(network, 0));
        await statements.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_dropped_node_rejoins_the_committee_automatically_after_a_restart()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(Options with { WithoutNewRules = false, OpenNetwork = true, StatesReleases = true });
        WalrusTestNode node = network.Nodes[3];
        await node.StopAsync();
        await network.Clock.AdvanceEpochsAsync(6, Cancel);
        Assert.Equal(0, node.Weight);

        await node.StartAsync();
        await network.Holder.PayAsync(network.Holder.Address, 1);
        await Until("it is a candidate", () => network.Ledger.Read(machine => machine.StakeOf(node.Id) > 0));
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(3, node.Weight);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task Nodes_of_a_new_network_do_not_announce_the_release_that_its_rules_imply()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { WithoutNewRules = false, StatesReleases = true });
        await Until("all count as current", () => network.Ledger.Read(static machine => machine.LaggingMembers(Release.Current) is []));
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(0, CountProfileChanges(network));
    }

    private static NodeProfile ProfileOf(WalrusNetwork network, int node) =>
        network.Ledger.Read(machine => machine.FindNode(network.Nodes[node].Id)!.Profile);

    private static bool HasStated(WalrusNetwork network, int node) => Release.StatedIn(ProfileOf(network, node)) == Release.Current;

    private static int CountProfileChanges(WalrusNetwork network) =>
        network.Ledger.Read(static machine => machine.Events(0, int.MaxValue).Count(static item => item.Body is NodeProfileChanged));

    /// <summary>Starts the <c>NodeStatements</c> job for the first node, with one dependency replaced.</summary>
    private static async Task<JobRunner> StartAsync(WalrusNetwork network, object replaced)
    {
        IServiceProvider services = network.Services(0);
        LocalNode first = services.GetRequiredService<LocalNodes>().All[0];
        JobRunner statements = services.CreateRunner(ActivatorUtilities.CreateInstance<NodeStatements>(services, first, replaced, true));
        await statements.StartAsync(Cancel);
        return statements;
    }

    /// <summary>An orderer that runs a callback before it forwards the first submission.</summary>
    private sealed class Overtaken(ILedgerOrderer orderer, Func<Task> overtake) : ILedgerOrderer
    {
        private readonly Lazy<Task> _overtaken = new(overtake);

        public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
        {
            await _overtaken.Value;
            return await orderer.SubmitAsync(submission);
        }

        public Task StartAsync(CancellationToken cancellation) => orderer.StartAsync(cancellation);

        public Task<long> AdvanceClockAsync(TimeSpan by) => orderer.AdvanceClockAsync(by);
    }

    /// <summary>Simulates silos that do not report a release until they are upgraded.</summary>
    private sealed class OldSilos(ISiloMetadataCache upgraded) : ISiloMetadataCache
    {
        private int _questions;

        public int Questions => Volatile.Read(ref _questions);

        public bool AreUpgraded { get; set; }

        public SiloMetadata GetSiloMetadata(SiloAddress siloAddress)
        {
            Interlocked.Increment(ref _questions);
            return AreUpgraded ? upgraded.GetSiloMetadata(siloAddress) : SiloMetadata.Empty;
        }
    }
}
