using Walrus.Core.Identifiers;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.Hosting.Start;

/// <summary>Checks the decision's invariants for every combination of its inputs.</summary>
public sealed class StartDecisionTests
{
    private static readonly NetworkId Own = NetworkId.Parse($"0x{new string('1', 64)}");
    private static readonly NetworkId Other = NetworkId.Parse($"0x{new string('2', 64)}");
    private static readonly DateTimeOffset Restore = new(2030, 1, 2, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Before = Restore.AddDays(-1), After = Restore.AddDays(1);
    private static readonly CatalogVersion Copied = new(LastId: 9, Snapshot: 2, IsSettled: true, LastChange: 5);

    private static readonly Func<StartEvidence, StartEvidence>[][] Choices =
    [
        [static e => e with { LedgerWasRestored = true }],
        [static e => e with { TakesOver = true }, static e => e with { TookOver = true }],
        [static e => e with { IsGracePending = true, DisksWereReplaced = true }],
        [static e => e with { IsCluster = true }, static e => e with { CommitteeOrders = true }, static e => e with { Follows = true }],
        [
            static e => e with { Network = null }, static e => e with { Network = null, KeysOfNetwork = "keys" },
            static e => e with { Restored = Restore }, static e => e with { Restored = Restore, LastRestore = Restore },
        ],
        [static e => e with { NamesDatabase = ("one", "one") }, static e => e with { NamesDatabase = ("one", "two") }],
        [static e => e with { Takeovers = [Restore] }],
        [
            static e => e with { Traces = [Trace(Own, After)] },
            static e => e with { Traces = [Trace(Other, After)] },
            static e => e with { Traces = [Trace(Own, After) with { IsAhead = e.Network is not null }] },
            static e => e with { Traces = [Old(e)] },
            static e => e with { Traces = [Old(e) with { IsOfAnotherFolder = e.Network is not null }] },
            static e => e with { Traces = [Old(e) with { IsLocked = e.Network is not null }] },
            static e => e with { Traces = [Old(e) with { RemoteUser = e.Network is null ? null : "A server" }] },
        ],
        [
            static e => e with { Copies = [new("a copy", After, "entry")] },
            static e => e with { Copies = [new("a copy", After, "entry") { IsAhead = true }] },
            static e => e with { Copies = [new("a copy", Before, "entry") { IsAhead = true }] },
            static e => e with { Copies = [new("a copy", After, "entry") { IsAhead = true, IsDiscarded = true }] },
            static e => WithCopiedNames(e),
            static e => WithCopiedNames(e) with { Names = Copied },
            static e => WithCopiedNames(e) with { Names = Copied with { LastChange = 4 } },
            static e => WithCopiedNames(e) with { Names = Copied with { LastId = 1 }, AreNamesRestored = true },
        ],
    ];

    private static readonly (StartEvidence Evidence, StartPlan Plan)[] Starts =
    [
        .. Choices
            .Aggregate(
                (IEnumerable<StartEvidence>)[new StartEvidence("here", "recover", Restore) { Network = Own, OpensSlivers = true }],
                static (all, choices) => all.SelectMany(evidence => choices.Select(choose => choose(evidence)).Append(evidence)))
            .Select(static evidence => (evidence, StartDecision.Decide(evidence))),
    ];

    [Fact]
    public void A_refusal_has_a_message_and_no_change() => Check(
        static (_, plan) => plan.Kind == StartKind.Refuse,
        static (_, plan) => plan is { Refusal: not null, Changes: [], Discards: [] });

    [Fact]
    public void A_network_is_founded_only_if_nothing_belongs_to_another() => Check(
        static (_, plan) => plan.Kind == StartKind.Found,
        static (evidence, _) => evidence is { Network: null, Traces: [], Copies: [], KeysOfNetwork: null });

    [Fact]
    public void No_flag_accepts_the_data_of_another_network_or_a_running_server() => Check(
        static (evidence, _) => evidence is { Network: not null, Traces: [var found] }
            && (found.Trace.Last!.Network == Other || found.IsLocked || found.RemoteUser is not null),
        static (_, plan) => plan.Kind == StartKind.Refuse);

    [Fact]
    public void Lost_blocks_need_a_restore_or_the_flag_and_reach_the_nodes() => Check(
        static (evidence, plan) => plan.Refusal is null && evidence.Ahead.Any(),
        static (evidence, plan) => (evidence.LedgerWasRestored || evidence.IsRestoreNew) && plan.Kind == StartKind.ContinueAfterRestore
            && plan.Changes.Contains(StartChange.NoteGrace) && plan.Changes.Contains(StartChange.RewindBookmarks));

    [Fact]
    public void Every_restore_gets_a_later_time_which_is_remembered() => Check(
        static (evidence, plan) => plan.Refusal is null && evidence.Network is not null
            && (evidence.LedgerWasRestored || evidence.IsRestoreNew),
        static (evidence, plan) => plan.LastRestore > (evidence.LastRestore ?? Before)
            && plan.Changes.Contains(StartChange.RememberRestore));

    [Fact]
    public void Copies_are_discarded_only_on_purpose() => Check(
        static (_, plan) => plan.Discards is not [],
        static (evidence, plan) => evidence.LedgerWasRestored || evidence is { IsCluster: true, IsRestoreNew: true }
            || (evidence.AreNamesRestored && plan.Discards is ["names log 1"]));

    [Fact]
    public void Newer_names_are_set_aside_and_never_overwritten() => Check(
        static (evidence, plan) => plan.Refusal is null && evidence is { CommitteeOrders: false, Names: { } names } && names != Copied,
        static (_, plan) => plan.Discards.Contains("names log 1"));

    [Fact]
    public void S3_compares_a_database_that_the_start_could_not_read() => Check(
        static (evidence, plan) => plan.Refusal is null && evidence is { Names: null, Copies: [{ Names: not null }] },
        static (evidence, plan) => evidence.LedgerWasRestored || plan.CopiedNames == Copied);

    [Fact]
    public void A_newer_copy_is_never_ignored() => Check(
        static (evidence, plan) =>
            plan.Refusal is null && evidence is { CommitteeOrders: false, Copies: [{ IsAhead: true, IsDiscarded: false }] },
        static (_, plan) => plan.Discards.Contains("entry") && plan.Changes.Contains(StartChange.DiscardCopies));

    [Fact]
    public void The_slivers_of_another_folder_need_consent() => Check(
        static (evidence, plan) => plan.Refusal is null && evidence.Traces is [{ IsOfAnotherFolder: true }],
        static (evidence, plan) => evidence.TookOver || plan.Changes.Contains(StartChange.RememberTakeover));

    [Fact]
    public void The_flags_that_are_advised_for_an_absent_disk_are_enough() => Check(
        static (evidence, plan) => plan.Refusal?.Contains("missed the last restore", StringComparison.Ordinal) == true
            && evidence is { CommitteeOrders: false, NamesDatabase: null, Traces: [] or [{ IsLocked: false, RemoteUser: null }] },
        static (evidence, plan) => StartDecision.FindRefusal(evidence with
        {
            LedgerWasRestored = true,
            TakesOver = evidence.TakesOver || plan.Refusal!.Contains("--take-over", StringComparison.Ordinal),
        }) is null);

    [Fact]
    public void An_ordinary_start_changes_nothing() => Check(
        static (evidence, _) => evidence is
        {
            Network: not null, LedgerWasRestored: false, IsGracePending: false, IsRestoreNew: false, NamesDatabase: null, Takeovers: [],
            Traces: [], Copies: [] or [{ IsAhead: false }],
        } && (evidence.Names ?? Copied) == Copied,
        static (_, plan) => plan is { Kind: StartKind.Continue, Changes: [] });

    private static TraceEvidence Trace(NetworkId network, DateTimeOffset time)
    {
        BlockHeader last = new(
            network, 7, default, (ulong)time.ToUnixTimeMilliseconds(), new Epoch(1), default, default, default, default, null);
        return new TraceEvidence(new LedgerTrace("the slivers", last) { Folder = "store" });
    }

    private static StartEvidence WithCopiedNames(StartEvidence evidence) =>
        evidence with { Copies = [new("a copy", After, "entry") { Names = new(new("log", 1, 0), 1, After) { Version = Copied } }] };

    private static TraceEvidence Old(StartEvidence evidence) =>
        Trace(Own, Before) with { IsAhead = evidence.Network is not null, PredatesRestore = evidence.Network is not null };

    private static void Check(Func<StartEvidence, StartPlan, bool> applies, Func<StartEvidence, StartPlan, bool> holds)
    {
        (StartEvidence Evidence, StartPlan Plan)[] selected = Array.FindAll(Starts, start => applies(start.Evidence, start.Plan));
        Assert.NotEmpty(selected);
        Assert.Empty(selected.Where(start => !holds(start.Evidence, start.Plan)).Take(1));
    }
}
