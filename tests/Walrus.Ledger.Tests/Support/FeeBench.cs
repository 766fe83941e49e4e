using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Support;

/// <summary>Helpers for ledgers that the committee orders, with an attacker (<c>Stranger</c>) who holds a quarter of all WAL.</summary>
internal static class FeeBench
{
    public const ulong DayMs = 86_400_000;

    public static readonly GenesisParameter ByCommittee = new(GovernedParameter.CommitteeOrdering, 1);
    public static readonly Ed25519Account Stranger = Make.Account(666);

    /// <summary>Creates a ledger that will charge fees once <c>OpenNetwork</c> is activated.</summary>
    public static TestLedger Closed()
    {
        TestLedger ledger = new(Make.Genesis(epochMs: DayMs, capacity: 1UL << 50) with { Parameters = [ByCommittee] });
        ledger.FundStranger();
        return ledger;
    }

    public static TestLedger Open()
    {
        TestLedger ledger = Closed();
        ledger.SwitchOnOpenNetwork();
        return ledger;
    }

    public static void FundStranger(this TestLedger ledger) =>
        ledger.Ok(ledger.Developer, new TransferWal(Stranger.Address, Genesis.Supply / 4));

    public static Ed25519Account Funded(this TestLedger ledger, ulong number, ulong frost)
    {
        Ed25519Account account = Make.Account(number);
        ledger.Ok(ledger.Developer, new TransferWal(account.Address, frost));
        return account;
    }

    /// <summary>Creates a command of about this size that aborts.</summary>
    public static Command Junk(int bytes) => new RemoveAttribute(Make.Id(9), new string('x', bytes));

    /// <summary>Signs transactions with the account's next nonces and the given maximum fee.</summary>
    public static SignedTransaction[] SignAll(this TestLedger ledger, Ed25519Account account, ulong? maxFee, IEnumerable<Command[]> all)
    {
        LedgerMachine machine = ledger.Machine;
        ulong nonce = machine.FindAccount(account.Address)?.Nonce ?? 0;
        return [.. all.Select(commands =>
            account.Sign(new Transaction(machine.Network, account.Address, nonce++, machine.Epoch.Plus(1), commands, maxFee)))];
    }

    public static SignedTransaction Offer(this TestLedger ledger, Ed25519Account account, ulong maxFee, params Command[] commands) =>
        ledger.SignAll(account, maxFee, [commands])[0];

    /// <summary>Creates two transactions that nearly fill a block, leaving less than 100 units for other paying transactions.</summary>
    public static SignedTransaction[] Filling(this TestLedger ledger) =>
        ledger.SignAll(Stranger, ulong.MaxValue, Enumerable.Repeat<Command[]>([Junk((int)BlockBudget.PaidUnits / 2 - 320)], 2));

    /// <summary>Fills blocks until even the smallest transaction costs more than the default maximum fee.</summary>
    public static void Outbid(this TestLedger ledger)
    {
        while (!ledger.BidOf(ledger.Sign(ledger.Developer)).IsUnderpriced)
            Assert.Equal(2, ledger.Produce(ledger.Filling()).Block.Transactions.Length);
    }

    public static Bid BidOf(this TestLedger ledger, SignedTransaction signed) => ledger.Machine.BidOf(signed.Transaction);

    public static BlobObject Store(this TestLedger ledger, Ed25519Account owner, ulong root, uint epochs) =>
        ledger.Certify(owner, ledger.Register(owner, root, deletable: true, epochs));

    /// <summary>Creates certified, deletable blobs with these roots, owned by the attacker. Block budgets must not be active yet.</summary>
    public static List<ObjectId> StoreAll(this TestLedger ledger, IEnumerable<ulong> roots, uint epochs)
    {
        List<ObjectId> stored = [];
        foreach (ulong[] batch in roots.Chunk(4096))
        {
            ProducedBlock registered = ledger.Produce(ledger.SignAll(
                Stranger, maxFee: null, batch.Chunk(32).Select(some => some.SelectMany((root, i) => Registration(root, i)).ToArray())));
            ObjectId[] blobs = [.. registered.Outcomes.SelectMany(static outcome => outcome.Effects!.Created)];
            IEnumerable<Command> certifications = blobs.Select(id => ledger.Certification(ledger.Machine.FindBlobObject(id)!));
            ledger.Produce(ledger.SignAll(Stranger, maxFee: null, certifications.Chunk(TransactionLimits.MaxCommands)));
            stored.AddRange(blobs);
        }

        return stored;

        Command[] Registration(ulong root, int index) =>
        [
            new ReserveSpace(100_000, epochs),
            new RegisterBlob(ObjectArgument.Created((ushort)(2 * index)), Make.Blob(root, 1000), Make.Bytes(root), 1000, 1, true),
        ];
    }

    /// <summary>Asserts that the block omits the transaction for this reason, and that the sender's account is unchanged.</summary>
    public static TransactionOutcome LeavesOut(this TestLedger ledger, string reason, SignedTransaction signed)
    {
        Account? before = ledger.Machine.FindAccount(signed.Transaction.Sender);
        TransactionOutcome outcome = ledger.Outcome(signed);
        Assert.Equal(reason, outcome.RefusalReason);
        Assert.Equal(before, ledger.Machine.FindAccount(signed.Transaction.Sender));
        return outcome;
    }

    /// <summary>Asserts that the invariants hold, and that a replica that executes the blocks reaches the same state.</summary>
    public static void CheckReplay(this TestLedger ledger)
    {
        Assert.Empty(LedgerInvariants.Check(ledger.Machine));
        LedgerMachine replica = Make.Machine(ledger.Machine.Genesis);
        foreach (Block block in ledger.Blocks)
            replica.Apply(BcsFormat.FromBytes<Block>(BcsFormat.ToBytes(block)));
        Assert.Equal(ledger.Machine.StateHash(), replica.StateHash());
    }
}
