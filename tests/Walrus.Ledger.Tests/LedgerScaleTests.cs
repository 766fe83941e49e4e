using CsCheck;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests;

/// <summary>
/// Runs random transactions: 10,000 in the regular suite and 200,000 in the simulation suite. WAL must be conserved after each one, and all
/// invariants are checked periodically. A replica that executes the blocks, and is restored from a snapshot once per run, must reach the
/// same state.
/// </summary>
public sealed class LedgerScaleTests
{
    private const int TransactionsPerRun = 2000;
    private const int BetweenEpochs = 150;
    private const int BetweenChecks = 200;
    private const int BetweenComparisons = 1000;

    private static readonly Gen<RandomOperation> Operations = Gen.Select(
        Gen.Int[0, RandomOperation.Kinds - 1], Gen.Int[0, 1000], Gen.Int[0, 1000], Gen.Int[0, 1000],
        (kind, first, second, third) => new RandomOperation(kind, first, second, third));

    [Fact, Scenario]
    public void WAL_is_conserved_and_replicas_agree() => Sample(runs: 5);

    [Fact]
    [Suite(Suite.Simulations)]
    public void WAL_is_conserved_and_replicas_agree_in_a_hundred_runs() => Sample(runs: 100);

    private static void Sample(int runs) =>
        Gen.Select(Operations.Array[TransactionsPerRun], Gen.Int[1, TransactionsPerRun]).ForAll(Run, iter: runs);

    private static void Run(RandomOperation[] operations, int snapshotAt)
    {
        // The capacity is small enough that space occasionally runs out.
        TestLedger ledger = new(shards: 10, capacity: 60_000_000);
        LedgerMachine replica = Make.Machine(ledger.Machine.Genesis);
        Ed25519Account[] accounts = [ledger.Developer, ledger.Treasury, ledger.NodeAccounts[0]];
        for (int done = 1; done <= operations.Length; done++)
        {
            RandomOperation operation = operations[done - 1];
            Step(ledger, operation, accounts[operation.Second % accounts.Length]);
            if (done % BetweenEpochs == 0)
                ledger.NextEpoch();
            if (done % BetweenChecks == 0)
                Assert.Empty(LedgerInvariants.Check(ledger.Machine));
            if (done == snapshotAt)
                replica = Restored(Follow(replica, ledger));
            if (done % BetweenComparisons == 0)
                Assert.Equal(ledger.Machine.StateHash(), Follow(replica, ledger).StateHash());
        }

        Assert.Equal(ledger.Machine.StateHash(), Follow(replica, ledger).StateHash());
        Assert.Equal(ledger.Machine.Head, replica.Head);
    }

    /// <summary>Produces a block with one transaction, and sometimes with a second transaction from another account.</summary>
    private static void Step(TestLedger ledger, RandomOperation operation, Ed25519Account account)
    {
        SignedTransaction transaction = ledger.Sign(account, operation.CommandsFor(ledger, account));
        if (operation.Third % 10 == 0)
        {
            // Check the state after the first transaction, before the second one runs.
            Assert.Empty(LedgerInvariants.Conservation(ledger.Machine.Prepare([transaction], ledger.NowMs).Draft.State));
            Ed25519Account other = account == ledger.Treasury ? ledger.Developer : ledger.Treasury;
            ledger.Produce(transaction, ledger.Sign(other, operation.CommandsFor(ledger, other)));
        }
        else
        {
            ledger.Produce(transaction);
        }

        Assert.Empty(LedgerInvariants.Conservation(ledger.Machine.State));
    }

    private static LedgerMachine Follow(LedgerMachine replica, TestLedger ledger)
    {
        for (int next = (int)replica.Head.Height; next < ledger.Blocks.Count; next++)
            replica.Apply(ledger.Blocks[next]);
        return replica;
    }

    private static LedgerMachine Restored(LedgerMachine machine)
    {
        LedgerSnapshot snapshot = machine.BeginSnapshot();
        LedgerMachine restored = Make.Restored(machine.Genesis, snapshot);
        machine.EndSnapshot();
        Assert.Equal(machine.StateHash(), restored.StateHash());
        Assert.Equal(machine.Head, restored.Head);
        return restored;
    }
}
