using CsCheck;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Fees;

public sealed class FeePropertyTests
{
    private static readonly Gen<RandomOperation> Operations = Gen.Select(
        Gen.Int[0, RandomOperation.Kinds - 1], Gen.Int[0, 1000], Gen.Int[0, 1000], Gen.Int[0, 1000],
        (kind, first, second, third) => new RandomOperation(kind, first, second, third));

    [Fact, Scenario]
    public void Random_transactions_pay_their_fees_and_preserve_the_invariants() => Operations.Array[120].ForAll(Run, iter: 10);

    private static void Run(RandomOperation[] operations)
    {
        TestLedger ledger = FeeBench.Open();
        for (int i = 0; i < operations.Length; i++)
        {
            Ed25519Account account = ledger.Actors[i % ledger.Actors.Count];
            Step(ledger, ledger.Sign(account, operations[i].CommandsFor(ledger, account)));
            Assert.Empty(LedgerInvariants.Check(ledger.Machine));
            if (i % 20 == 19)
                ledger.NextEpoch();
        }

        ledger.CheckReplay();
    }

    private static void Step(TestLedger ledger, SignedTransaction signed)
    {
        (Bid bid, ulong supply) = (ledger.BidOf(signed), ledger.Machine.Supply);

        TransactionOutcome outcome = ledger.Outcome(signed);

        if (outcome.Effects is not { } effects)
            Assert.Equal(supply, ledger.Machine.Supply);
        else if (effects.Status.IsOk)
            Assert.True(supply - ledger.Machine.Supply >= bid.Fee);
        else
            Assert.Equal((Lane.Paid, bid.Fee, bid.Fee), (bid.Lane, effects.Cost.Other, supply - ledger.Machine.Supply));
    }
}
