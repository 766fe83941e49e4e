using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

public sealed class SizedChallengeTests
{
    private const ulong S3Blob = 26_500_000;
    private const ulong LargestBlob = 101UL * 201 * 65_534;

    // The fixed part of a deadline, which is five seconds plus the lookup time for sixteen windows.
    private const ulong FixedMs = 6600;

    // A node with 76 shards holds 29,975,312 bytes of S3Blob. A hard disk reads them in 519.8 ms with 32 seeks, and the deadline allows
    // twice that time.
    private const ulong S3DeadlineMs = FixedMs + 1039;

    // The time per window is set to its minimum, so that the deadlines depend only on the read time.
    private static readonly Genesis Old = Make.Genesis(nodes: 4, shards: 301, TestLedger.DayMs, capacity: 1UL << 40)
        .With(GovernedParameter.ChallengeCommitMicros, 10)
        .With(GovernedParameter.ChallengeRounds, 3);

    private static readonly ChallengeBudget Budget =
        new(new ChallengeSchedule(new ChallengeSettings(301, TestLedger.DayMs) { BytesPerSecond = 150_000_000 }, 0), weight: 76);

    [Theory]
    [InlineData("owned")]
    [InlineData("shared")]
    [InlineData("burned")]
    [InlineData("pooled")]
    [InlineData("event")]
    public void The_deadline_depends_on_the_blob_size_for_every_kind_of_object(string fate)
    {
        ChallengeBench bench = new(Old.WithNewRules());
        TestLedger ledger = bench.Ledger;
        if (fate == "pooled")
            StorePooled(ledger);
        else if (fate == "event")
            StoreEventBlob(bench);
        else if (Store(ledger) is var blob && fate != "owned")
            ledger.Ok(ledger.Developer, fate == "shared" ? new ShareBlob(blob.Id) : new BurnBlob(blob.Id));

        Assert.Equal(new RoundPlan(16, S3DeadlineMs), Hold(bench));

        ledger.CheckReplay();
        LedgerMachine restored = Make.Restored(bench.Machine.Genesis, bench.Machine.BeginSnapshot());
        Assert.Equal(S3DeadlineMs, restored.PlanRehearsal(default).AllowedMs);
    }

    [Fact]
    public void The_round_deadline_accounts_for_a_blob_that_was_shared_in_the_opening_block()
    {
        ChallengeBench bench = new(Old.WithNewRules());
        TestLedger ledger = bench.Ledger;
        BlobObject blob = Store(ledger);
        Reveal(bench);

        ledger.Produce(ledger.Sign(ledger.Developer, new ShareBlob(blob.Id)), ledger.Sign(ledger.Treasury, bench.Opening(0)));

        Assert.Equal(S3DeadlineMs, PlanOf(bench).AllowedMs);
    }

    [Fact]
    public void Opening_a_round_must_be_the_only_command_in_its_transaction()
    {
        ChallengeBench bench = new(Old.WithNewRules());
        Store(bench.Ledger);
        Reveal(bench);

        bench.Ledger.Aborts(Reason.EWrongChallengeStep, bench.Ledger.Treasury, bench.Opening(0), new BurnWal(1));
    }

    [Fact]
    public void A_genesis_can_lower_the_assumed_disk_speed_without_breaking_old_clients()
    {
        Genesis genesis = Old.WithNewRules().WithNodesPerDisk(4);
        ChallengeBench bench = new(genesis);
        Store(bench.Ledger);

        Assert.Equal(Old.Parameters, genesis.Parameters);
        Assert.Equal(FixedMs + 4158, Hold(bench).AllowedMs);
        Assert.Throws<LedgerException>(() => Make.Machine(genesis.WithNodesPerDisk(2)));
    }

    [Fact]
    public void The_old_challenge_and_repair_rules_apply_until_their_features_are_adopted()
    {
        ChallengeBench bench = new(Old.With(Feature.AssuredRenewals));
        TestLedger ledger = bench.Ledger;
        ObjectId node = ledger.NodeId(0);
        GovernedChange[] settings =
        [
            new GovernedChange.SetParameter(GovernedParameter.ChallengeBytesPerSecond, 300_000_000),
            new GovernedChange.SetParameter(GovernedParameter.RepairEpochs, 5),
        ];
        ledger.Ok(ledger.Developer, new BurnBlob(Store(ledger).Id));
        Assert.All(settings, setting => bench.Aborts(Reason.EUnknownParameter, node, new ProposeChange(node, setting, default)));
        ledger.LeavesOut(Reason.EUnknownCommand, ledger.Sign(ledger.NodeAccounts[0], new DeclareRepair(node, bench.Machine.Epoch)));
        Assert.Equal(5000UL + 48, Hold(bench).AllowedMs);

        ledger.Adopt(new GovernedChange.Activate(Feature.SizedChallenges), new GovernedChange.Activate(Feature.DeclaredRepairs));
        ledger.Adopt(settings);

        // The blob was burned before the feature was adopted, so it is assumed to have the maximum size.
        Assert.Equal(FixedMs + 24_407, Hold(bench).AllowedMs);
        bench.Ok(node, new DeclareRepair(node, bench.Machine.Epoch));
        Assert.Equal(bench.Machine.Epoch.Plus(5), bench.Machine.FindNode(node)!.Repair!.Until);
        ledger.CheckReplay();
    }

    [Theory]
    [InlineData(0, 1000, 1024, 189_946)]
    [InlineData(0, S3Blob, 283, 300_000)]
    [InlineData(0, LargestBlob, 16, 786_042)]
    [InlineData(2, 1000, 151, 300_000)]
    public void The_sample_shrinks_to_fit_five_minutes_but_keeps_sixteen_windows(int round, ulong size, int windows, ulong allowedMs) =>
        Assert.Equal(new RoundPlan(windows, allowedMs), Budget.Fit(round, Enumerable.Repeat<ulong[]>([size], 1024)));

    [Fact]
    public void The_sample_is_cut_off_at_the_first_window_that_is_too_large_to_read_in_time() =>
        Assert.Equal(new RoundPlan(1, 6139), Budget.Fit(0, [[S3Blob], Enumerable.Repeat(S3Blob, int.MaxValue), [1]]));

    [Fact]
    public void The_round_plan_is_empty_if_the_first_window_with_blobs_is_too_large() =>
        Assert.Equal(new RoundPlan(0, 0), Budget.Fit(0, [[], Enumerable.Repeat(S3Blob, int.MaxValue)]));

    [Fact]
    public void The_last_round_allows_time_for_one_seek_per_sliver()
    {
        ChallengeSettings hourly = new(301, 3_600_000) { BytesPerSecond = 150_000_000 };
        ChallengeBudget budget = new(new ChallengeSchedule(hourly, 0), weight: 76);

        Assert.Equal(9, budget.Fit(2, Enumerable.Repeat(Enumerable.Repeat(1000UL, 6), 16)).Windows);
    }

    [Fact]
    public void No_node_is_penalized_when_no_blob_can_be_read_within_the_round()
    {
        ChallengeBench bench = new(Old.WithNewRules().WithNodesPerDisk(100));
        BlobObject blob = Store(bench.Ledger, LargestBlob);
        Reveal(bench);

        bench.Ledger.Ok(bench.Ledger.Treasury, bench.Opening(0));

        Assert.Equal(new RoundPlan(0, 0), PlanOf(bench));
        bench.Aborts(Reason.EWrongChallengeStep, bench.Ledger.NodeId(0), bench.Answers(bench.Ledger.NodeId(0), 0));
        bench.Ledger.Ok(bench.Ledger.Developer, new DeleteBlob(blob.Id));
        Assert.Empty(bench.Machine.ChallengedBlobs(0)!);
        Assert.False(bench.Settle()!.Applied);
    }

    private static BlobObject Store(TestLedger ledger, ulong size = S3Blob) =>
        ledger.Certify(ledger.Developer, ledger.Register(ledger.Developer, root: 1, deletable: true, epochs: 20, size));

    private static void StorePooled(TestLedger ledger)
    {
        ObjectId pool = ledger.CreatePool(ledger.Developer, 200_000_000, epochs: 9).Id;
        ledger.CertifyPooled(ledger.Developer, ledger.RegisterPooled(ledger.Developer, pool, root: 1, size: S3Blob), pool);
    }

    private static void StoreEventBlob(ChallengeBench bench)
    {
        foreach (ObjectId node in bench.Committee.Members.Select(static member => member.Node))
            bench.Ok(node, new AttestEventBlob(node, Make.Blob(1, S3Blob), Make.Bytes(1), S3Blob, 1, 1, bench.Machine.Epoch));
    }

    private static void Reveal(ChallengeBench bench)
    {
        bench.PauseFor(0);
        foreach (ObjectId node in bench.Committee.Members.Select(static member => member.Node))
            bench.Ok(node, bench.Nonce(node, 0));
    }

    private static RoundPlan Hold(ChallengeBench bench)
    {
        bench.Hold(0);
        return PlanOf(bench);
    }

    private static RoundPlan PlanOf(ChallengeBench bench)
    {
        ChallengeOpening opening = bench.Machine.Challenge.FindRound(0)!.Opening!;
        return new RoundPlan(opening.Windows, opening.CommitByMs - opening.AtMs);
    }
}
