using System.Buffers;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Committees;
using Walrus.Client.Health;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Hosting.Health;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Node.Healing;
using Walrus.Node.Services;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests that a process reports when the network's rules are older or newer than its release.</summary>
public sealed class ReleaseProblemTests
{
    private static readonly WalrusNetworkOptions Options = new() { Nodes = 4, Shards = 12 };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Independent_operators_are_shown_the_next_step_for_adopting_the_new_rules()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { Operators = 4, WithoutNewRules = true });
        Assert.Null(await FindOutdatedAsync(network, isDevelopment: true));
        await StateAsync(network, "1.1", network.Nodes.Take(2));
        Assert.Contains("Upgrade node-2, node-3 to release 1.1, then run", await FindOutdatedAsync(network), StringComparison.Ordinal);

        await StateAsync(network, "1.1", network.Nodes.Skip(2));
        Assert.Contains("Run `walrus node enable-feature OpenNetwork", await FindOutdatedAsync(network), StringComparison.Ordinal);

        TransactionEffects proposed = await ProposeAsync(network, Feature.OpenNetwork);
        ObjectId proposal = proposed.Events.Select(static item => item.Body).OfType<ChangeProposed>().Single().ProposalId;
        Assert.Contains($"`walrus node vote {proposal}", await FindOutdatedAsync(network), StringComparison.Ordinal);

        foreach (WalrusTestNode node in network.Nodes)
            await node.SubmitAsync(new VoteOnChange(node.Id, proposal, Support: true));
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Null(await FindOutdatedAsync(network));

        await StateAsync(network, "1.2", network.Nodes.Take(3));
        Assert.Matches("Upgrade node-3 first.*`walrus node adopt-rules --keys DIR`", await FindOutdatedAsync(network));
    }

    [Fact]
    public async Task A_sole_operator_is_not_warned_about_outdated_rules()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options);
        Assert.Null(await FindOutdatedAsync(network));
    }

    [Fact]
    public async Task A_process_stops_following_at_a_block_from_a_later_release_but_still_serves_slivers()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options);
        StoredBlob blob = await network.Client.StoreAsync("kept"u8.ToArray());
        await network.AssertAvailableAsync(blob.BlobId);
        await StateAsync(network, "7.2", network.Nodes);
        await Assert.ThrowsAsync<LedgerRefusedException>(() => ProposeAsync(network, (Feature)900));
        await using MemoryLedgerJournal journal = await CopyAsLaterReleaseAsync(network.Journal);
        NetworkClock clock = new(TimeProvider.System, network.Services(0).GetRequiredService<NetworkClock>().GetUtcNow());
        using LedgerReplica replica = new(journal, new LedgerFounding(network.LedgerGenesis, new BlsAggregateVerifier()), clock);

        await replica.StartAsync(Cancel);
        IOException behind = await Assert.ThrowsAsync<IOException>(() => replica.CatchUpAsync(Cancel));
        await replica.ExecuteTask!;
        ulong height = replica.Read(static machine => machine.Head.Height);
        Assert.Matches($"cannot execute block {height + 1}: .* Upgrade to release 7.2.$", behind.Message);
        Assert.False(replica.HasFailed);
        await Assert.ThrowsAsync<LedgerBehindException>(() => replica.RequireCaughtUpAsync(Cancel));

        ActiveProblem problem = Assert.Single(await FindProblemsAsync(network.Services(0), replica));
        Assert.Equal(new ActiveProblem(Problems.UpgradeRequired, behind.Message), problem);
        byte[] sliver = await ReadSliverAsync(network, network.Ledger, blob.BlobId);
        Assert.NotEmpty(sliver);
        Assert.Equal(sliver, await ReadSliverAsync(network, replica, blob.BlobId));
    }

    /// <summary>Reads a sliver from the first node, using this replica of the ledger.</summary>
    private static async Task<byte[]> ReadSliverAsync(WalrusNetwork network, LedgerReplica replica, BlobId blob)
    {
        IServiceProvider services = network.Services(0);
        LocalNode local = services.GetRequiredService<LocalNodes>().All[0];
        CommitteeSnapshot committee = services.GetRequiredService<CommitteeDirectory>().Current;
        SliverPairIndex pair = committee.PairsOf(committee.Members.Single(member => member.Name == local.Name), blob).First();
        StorageNodeService node = ActivatorUtilities.CreateInstance<StorageNodeService>(
            services, local, replica, services.GetRequiredService<NodeHealers>().For(local), TimeProvider.System);
        using IMemoryOwner<byte> sliver = await node.GetSliverAsync(blob, pair, Axis.Primary, Cancel);
        return sliver.Memory.ToArray();
    }

    private static async Task StateAsync(WalrusNetwork network, string release, IEnumerable<WalrusTestNode> nodes)
    {
        NodeMetadata metadata = NodeMetadata.Empty with { Extra = BlobAttributes.Empty.With("walrus.release", release) };
        foreach (WalrusTestNode node in nodes)
        {
            NodeProfile profile = network.Ledger.Read(machine => machine.FindNode(node.Id)!.Profile);
            await node.SubmitAsync(new ChangeNodeProfile(node.Id, profile with { Metadata = metadata }));
        }
    }

    private static Task<TransactionEffects> ProposeAsync(WalrusNetwork network, Feature feature) =>
        network.Nodes[0].SubmitAsync(new ProposeChange(network.Nodes[0].Id, new GovernedChange.Activate(feature), new Epoch(0)));

    /// <summary>
    /// Copies the journal and alters the proposal's block, because a later release would have accepted it and emitted other events.
    /// </summary>
    private static async Task<MemoryLedgerJournal> CopyAsLaterReleaseAsync(ILedgerJournal original)
    {
        MemoryLedgerJournal copy = new();
        await copy.AcquireWriterAsync(Cancel);
        await foreach (JournalRecord record in original.ReadAsync(0, Cancel))
        {
            JournalEntry entry = BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span);
            if (entry is JournalEntry.Appended { Block: var block } && HasProposal(block))
                entry = new JournalEntry.Appended(block with { Header = block.Header with { EventRoot = block.Header.Previous } });
            await copy.AppendAsync(record.Position, [BcsFormat.ToBytes(entry)], Cancel);
        }

        return copy;

        static bool HasProposal(Block block) => block.Transactions.Any(static signed => signed.Transaction.Commands is [ProposeChange]);
    }

    private static async Task<string?> FindOutdatedAsync(WalrusNetwork network, bool isDevelopment = false)
    {
        IServiceProvider services = network.Services(0);
        HealthRegistry registry = CreateBoard(services);
        NetworkProblems problems =
            ActivatorUtilities.CreateInstance<NetworkProblems>(services, registry, new LocalNodes([]), new DevelopmentMode(isDevelopment));
        await problems.ProbeAsync(skipsGrace: false, Cancel);
        return registry.Check().FirstOrDefault(static active => active.Problem.Name == "rules_outdated")?.Reason;
    }

    private static async Task<IReadOnlyList<ActiveProblem>> FindProblemsAsync(IServiceProvider services, LedgerReplica replica)
    {
        HealthRegistry registry = CreateBoard(services);
        ProcessParts parts = services.GetRequiredService<ProcessParts>() with { Nodes = [], Gateway = null, S3 = null };
        await ActivatorUtilities.CreateInstance<ProcessProblems>(services, registry, replica, parts).StartAsync(Cancel);
        return registry.Check();
    }

    private static HealthRegistry CreateBoard(IServiceProvider services) =>
        new(new ProblemTests.HurriedTime(), services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
}
