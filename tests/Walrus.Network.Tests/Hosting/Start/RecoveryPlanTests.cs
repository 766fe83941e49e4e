using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Network.Tests.Hosting.Start;

public sealed class RecoveryPlanTests
{
    private static readonly StoredJournal Empty = new(Head: 0, Last: null, Digests: []);

    [Fact]
    public void The_longest_copy_on_a_disk_is_continued_from_the_memory_of_another_host()
    {
        RecoveryPlan plan = Plan(Empty, Host("node-0", (0, 40)), Host("node-1", (0, 50)), Host("gateway", (45, 53)));

        plan.RequirePossible(discardsNewer: false);

        Assert.Equal(["node-1", "gateway"], plan.Steps.Select(static step => step.Host.Host));
        Assert.Equal(new RecoveredLedger(Block: 52, RestoredEntries: 53, LostBlocks: 0), plan.Ledger);
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public void A_pruned_copy_gives_its_snapshot_to_a_journal_that_lacks_its_first_block(long head, bool isReplaced)
    {
        HostAnswer host = Host("node-0", (0, 50));
        HeldRecords pruned = host.Records[0] with { First = 30 };

        RecoveryPlan plan = Plan(new StoredJournal(head, Block(head - 1), []), host with { Records = [pruned] });

        Assert.Equal(49UL, plan.Ledger!.Block);
        Assert.Equal(isReplaced, plan.Describe().Any(static line => line.Contains("signed snapshot", StringComparison.Ordinal)));
        Assert.Equal([0, 30, 49], new long[] { 0, 1, 29, 30, 49, 50 }.Where(pruned.Has));
    }

    [Fact]
    public void Records_that_share_none_with_the_journal_are_lost_only_with_consent()
    {
        RecoveryPlan plan = Plan(new StoredJournal(45, Block(44), []), Host("gateway", (45, 53)) with { Members = ["node-0"] });

        ClusterException refusal = Assert.Throws<ClusterException>(() => plan.RequirePossible(discardsNewer: false));

        Assert.Matches("ends at block 44.*block 52.*Start node-0.*--discard-newer", refusal.Message);
        plan.RequirePossible(discardsNewer: true);
        Assert.Equal(new RecoveredLedger(Block: 44, RestoredEntries: 0, LostBlocks: 8), plan.Ledger);
    }

    [Fact]
    public void An_empty_database_without_any_copy_is_refused_even_with_consent() => Assert.Contains(
        "no host that has answered has a copy",
        Assert.Throws<ClusterException>(() => Plan(Empty, Host("gateway", (45, 53))).RequirePossible(discardsNewer: true)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Copies_that_diverge_are_refused_and_each_side_is_named()
    {
        StoredJournal journal = new(Head: 30, Block(29), [new RecordDigest(29, "fork")]);
        HostAnswer first = Host("node-0", (0, 50)) with { Digests = [new RecordDigest(29, "main")] };
        RecoveryPlan plan = Plan(journal, first, first with { Host = "node-1" });

        ClusterException refusal = Assert.Throws<ClusterException>(() => plan.RequirePossible(discardsNewer: true));

        Assert.Contains("entry 29 is one in the database, and another in node-0, node-1.", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(29, RecoveryPlan.ListPositionsToCompare(plan.Hosts, journal.Head));
    }

    [Fact]
    public void The_plan_names_the_hosts_that_have_not_answered()
    {
        RecoveryPlan plan = Plan(Empty, Host("node-2", (0, 50)) with { Members = ["node-10", "node-2", "node-3", "gateway-0:31415"] });

        Assert.Contains(
            "Warning: These hosts have not answered, and may have newer data: node-3, node-10, gateway-0:31415.", plan.Describe());
    }

    [Fact]
    public void Silence_does_not_pass_for_a_complete_database()
    {
        HostAnswer node = Host("node-0", (0, 50)), gateway = Host("gateway", (45, 50)) with { Mark = "{}" };

        Plan(Empty, node, gateway).RequireCertain();
        Plan(Empty, node with { Loss = "It is empty.", Members = ["node-1"] }).RequireCertain();

        Assert.Contains("No S3 process has answered", Refuse(node), StringComparison.Ordinal);
        Assert.Contains("may know of a loss: node-1.", Refuse(node with { Members = ["node-1"] }, gateway), StringComparison.Ordinal);
        Assert.Contains("It is down.", Refuse(node, gateway with { Doubt = "It is down." }), StringComparison.Ordinal);

        static string Refuse(params HostAnswer[] hosts) => Assert.Throws<ClusterException>(Plan(Empty, hosts).RequireCertain).Message;
    }

    private static RecoveryPlan Plan(StoredJournal journal, params HostAnswer[] hosts) => new(hosts, journal, Previous: null);

    private static HostAnswer Host(string name, (long From, long End) records) => new(Call: "", Run: name, name)
    {
        Nodes = [],
        Members = [],
        UsesJournal = true,
        Records = [new HeldRecords(records.From, records.End, BcsFormat.ToBytes(Block(records.End - 1)))],
        Digests = [],
        Followed = BcsFormat.ToBytes(Block(records.End - 1)),
    };

    /// <summary>Every block changes the blobs.</summary>
    private static BlockHeader Block(long height) => new(
        NetworkId.Parse($"0x{new string('1', 64)}"), (ulong)height, default, TimestampMs: 0, new Epoch(1), default, default,
        new Bytes32([.. Enumerable.Repeat((byte)height, 32)]), default, NextCommitteeHash: null);
}
