using CsCheck;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

/// <summary>
/// Checks that the journal and the state grow by a bounded amount under attack. The attacker holds a quarter of all WAL and submits several
/// times the target load. It spreads its WAL over the day, and bids all of the rest in the last hour.
/// </summary>
public sealed class GrowthTests
{
    private const ulong LastingBid = Genesis.Supply / 4 / 100_000;

    public enum Flood
    {
        Junk,
        Attributes,
        Nodes,
        Mixed,
    }

    [Theory, Scenario]
    [InlineData(Flood.Junk)]
    [InlineData(Flood.Attributes)]
    [InlineData(Flood.Nodes)]
    [InlineData(Flood.Mixed)]
    public void Journal_and_state_growth_stays_within_twice_the_minimum_targets(Flood flood) => Gen.Int.ForAll(
        seed =>
        {
            TestLedger ledger = FeeBench.Open();
            ledger.Adopt(Lowest(GovernedParameter.TargetUnitsPerDay), Lowest(GovernedParameter.TargetStateBytesPerDay));
            RunDay(ledger, flood, new Random(seed), longestPauseMs: 100_000);
        },
        iter: 1);

    [Theory]
    [Suite(Suite.Simulations)]
    [InlineData(Flood.Junk)]
    [InlineData(Flood.Mixed)]
    public void Journal_and_state_growth_stays_within_twice_the_default_targets(Flood flood) =>
        Gen.Int.ForAll(seed => RunDay(FeeBench.Open(), flood, new Random(seed), longestPauseMs: 8000), iter: 1);

    private static void RunDay(TestLedger ledger, Flood flood, Random random, int longestPauseMs)
    {
        LedgerMachine machine = ledger.Machine;
        ObjectId blob = ledger.Register(FeeBench.Stranger, root: 1).Id;
        (long journal, long stateBefore) = (0, SizeOf(machine.State));
        SignedTransaction[] waiting = [];
        for (ulong end = ledger.NowMs + FeeBench.DayMs; ledger.NowMs < end; ledger.NowMs += (ulong)random.Next(longestPauseMs))
        {
            ulong bid = end - ledger.NowMs > FeeBench.DayMs / 24 ? LastingBid : ulong.MaxValue;
            if (waiting.Length == 0 || waiting[0].Transaction.MaxFee != bid)
                waiting = ledger.SignAll(FeeBench.Stranger, bid, [Next(), Next()]);
            Block block = machine.Produce(waiting, ledger.NowMs).Block;
            waiting = waiting[block.Transactions.Length..];
            journal += BcsFormat.ToBytes(block).Length;
        }

        long state = SizeOf(machine.State) - stateBefore;
        (long journalTarget, long stateTarget) = ((long)machine.Fees.Units.TargetPerDay, (long)machine.Fees.State.TargetPerDay);
        TestContext.Current.TestOutputHelper!.WriteLine($"{flood}: journal {journal} of {journalTarget}, state {state} of {stateTarget}");
        Assert.InRange(journal, flood == Flood.Junk ? journalTarget / 2 : 0, 2 * journalTarget);
        Assert.InRange(state, flood == Flood.Junk ? 0 : stateTarget / 4, 2 * stateTarget);
        Assert.Empty(LedgerInvariants.Check(machine));

        Command[] Next() => (flood == Flood.Mixed ? (Flood)random.Next(3) : flood) switch
        {
            Flood.Junk => [FeeBench.Junk(120_000)],
            Flood.Attributes => [new SetAttribute(blob, $"{random.NextInt64()}", new string('x', random.Next(10_000, 120_000)))],
            _ => [.. Enumerable.Range(0, 4).Select(_ => Node(machine, $"{random.NextInt64()}"))],
        };
    }

    private static RegisterNode Node(LedgerMachine machine, string name) => new(
        Make.Profile(name) with { Metadata = NodeMetadata.Empty with { Description = new string('x', 16_000) } },
        Make.Key(9), FakeBls.Prove(FeeBench.Stranger.Address, Make.Key(9), machine.Epoch.Value), 0, new NodeVotes(1, 1, 1, 1));

    private static long SizeOf(LedgerState state) => StateFormat.Write(state).Sum(static frame => (long)frame.Length);

    private static GovernedChange.SetParameter Lowest(GovernedParameter parameter) => new(parameter, GovernedParameters.Of(parameter).Min);
}
