using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Accounting;

public sealed class TokenTests
{
    private readonly TestLedger _ledger = new();

    [Fact]
    public void The_initial_supply_matches_the_specification()
    {
        VectorCase vector = Vectors.Case("token", "supply");
        Assert.Equal(Genesis.Supply, vector.Expect.U64("initialSupply"));
        Assert.Equal(vector.Expect.U64("initialSupply"), _ledger.Machine.Supply);
    }

    [Fact]
    public void Burning_lowers_the_supply()
    {
        VectorCase vector = Vectors.Case("token", "burn-1000-wal");
        _ledger.Ok(_ledger.Developer, new BurnWal(vector.Given.U64("amount")));
        Assert.Equal(vector.Expect.U64("supply"), _ledger.Machine.Supply);
        Assert.Empty(LedgerInvariants.Check(_ledger.Machine));
    }

    [Fact]
    public void Overdrafts_and_zero_amounts_are_rejected()
    {
        ulong all = _ledger.Balance(_ledger.Developer);
        _ledger.Aborts(Reason.EInsufficientBalance, _ledger.Developer, new TransferWal(Make.Address(5), all + 1));
        _ledger.Aborts(Reason.EInvalidAmount, _ledger.Developer, new TransferWal(Make.Address(5), 0));
        _ledger.Aborts(Reason.EInvalidAmount, _ledger.Developer, new BurnWal(0));
        _ledger.Ok(_ledger.Developer, new TransferWal(Make.Address(5), all));
        Assert.Equal(Reason.EInsufficientBalance, _ledger.Outcome(_ledger.Sign(_ledger.Developer, new BurnWal(1))).RefusalReason);
    }

    [Fact]
    public void A_transfer_to_the_same_account_keeps_the_balance() =>
        Assert.Equal(_ledger.Balance(_ledger.Developer), AfterSelfTransfer());

    private ulong AfterSelfTransfer()
    {
        _ledger.Ok(_ledger.Developer, new TransferWal(_ledger.Developer.Address, 1000));
        return _ledger.Balance(_ledger.Developer);
    }
}
