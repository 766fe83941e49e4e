using System.Numerics;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary>The endowment that a command operates on, with its state on the chain at the time <c>Now</c>.</summary>
internal sealed record ChosenEndowment(EscrowContract Escrow, BigInteger Id, Endowment Terms, ulong Now, bool IsFrozen)
{
    public bool IsWithdrawable => IsFrozen || Terms.IsClosedAt(Now);

    /// <summary>Whether the paid-until date has passed, so that the chain no longer shows that the blobs are stored.</summary>
    public bool IsOverdue => Terms.PaidUntil < Now;

    private string State =>
        IsWithdrawable ? "withdrawable"
        : Terms.ClosesAt > 0 ? "closing"
        : Terms.Balance.IsZero ? "empty"
        : IsOverdue ? "overdue"
        : "funded";

    public static async Task<ChosenEndowment> ReadAsync(
        EvmSession session, EscrowContract escrow, BigInteger id, string block = Chain.Latest)
    {
        Endowment terms = await escrow.FindEndowmentAsync(id, block, session.Cancellation)
            ?? throw new CommandFailedException($"The escrow has no open endowment {id}.", "Check its number.");
        ulong now = await session.GetTimeAsync();
        LightClientContract client = await escrow.GetLightClientAsync(session.Cancellation);
        return new ChosenEndowment(escrow, id, terms, now, (await client.GetStatusAsync(now, session.Cancellation)).IsFrozen);
    }

    /// <summary>
    /// Reports the endowment that a transaction created or changed. Read errors are only warnings, because a failure could lead the user to
    /// pay again.
    /// </summary>
    public static async Task<FieldReport> ReportAsync(
        EvmSession session, EscrowContract escrow, Receipt receipt, BigInteger? changed, bool isPayment = false)
    {
        BigInteger id = changed ?? AbiReader.NumberOf(escrow.EventOf(receipt, EscrowContract.Endowed).Topics[1]);
        session.Console.Error.WriteLine($"Endowment {id} was {(changed is null ? "created" : "updated")} in block {receipt.Block}.");
        FieldReport report = new FieldReport().Add("transaction", Hex.Of(receipt.Hash)).Add("escrow", $"{escrow.Address}");
        try
        {
            ChosenEndowment read = await session.RetryAsync(() => ReadAsync(session, escrow, id, Hex.OfNumber(receipt.Block)));
            return read.AddTo(report, session.Console, plan: null, isPayment);
        }
        catch (Exception ex) when (ex is ChainException or CommandFailedException or OperationCanceledException)
        {
            session.Console.Error.WriteLine(
                $"Warning: it cannot be read yet. {ex.Message} Do not repeat the command; run `walrus evm status --endowment {id}`.");
            return report.Add("endowment", $"{id}");
        }
    }

    public void RequireOwner(EvmAddress account)
    {
        if (account != Terms.Owner)
            throw new CommandFailedException($"Endowment {Id} belongs to {Terms.Owner}.", "Nothing was spent. Use its owner's key.");
    }

    /// <summary>Rejects a deposit that could not buy any storage.</summary>
    public void RequireFundable(KeeperEndowmentBody? plan)
    {
        if (Terms.ClosesAt > 0)
            throw new CommandFailedException($"The owner of endowment {Id} has requested a withdrawal.", "Nothing was spent.");
        if (plan is { IsStored: false })
            throw new CommandFailedException(
                $"Not all blobs of endowment {Id} are stored.", "Nothing was spent. Run `walrus evm order` for them first.");
    }

    /// <summary>
    /// Returns whether the keeper's plan is up to date. The plan is based on a final block, so it may not reflect a recent payment.
    /// </summary>
    public bool Matches(KeeperEndowmentBody plan) =>
        Money.FindAmount(plan.PlannedBalance) == Terms.Balance && Money.FindAmount(plan.PlannedRatePerDay) == Terms.RatePerDay;

    /// <summary>
    /// Adds the endowment's details to a report. The end date comes from the keeper's plan if that plan is up to date. Otherwise it is
    /// estimated from the balance, unless the keeper's claims are overdue, in which case the paid date is shown. Right after a payment, the
    /// estimate is used even if claims are overdue, because an earlier date could lead the user to pay again.
    /// </summary>
    public FieldReport AddTo(FieldReport report, CommandConsole console, KeeperEndowmentBody? plan, bool isPayment = false)
    {
        bool awaitsKeeper = isPayment || (plan is not null && !Matches(plan));
        KeeperEndowmentBody? current = awaitsKeeper ? null : plan;
        bool countsBalance = !IsFrozen && Terms.ClosesAt == 0 && (awaitsKeeper || !IsOverdue);
        ulong funded = Terms.FundedUntil(Now);
        ulong lasts = current?.LastsUntil ?? (countsBalance ? funded : Terms.PaidUntil);
        if (awaitsKeeper && countsBalance)
            console.Error.WriteLine(
                $"Warning: the keeper has not confirmed {EvmSession.Date(funded)} yet, and higher prices can bring that date forward. "
                + $"Check `walrus evm status --endowment {Id}` once the block is final, and regularly afterwards.");
        return report
            .Add("endowment", $"{Id}")
            .Add("endowmentState", State)
            .Add("owner", $"{Terms.Owner}")
            .Add("keeper", $"{Terms.Keeper}")
            .Add("nextKeeper", Terms.NextKeeper.IsZero ? null : $"{Terms.NextKeeper}")
            .Add("nextKeeperFrom", DateIfSet(Terms.NextKeeperFrom))
            .Add("token", Terms.Token.ToTokenName())
            .Add("balance", $"{Terms.Balance}")
            .Add("ratePerDay", $"{Terms.RatePerDay}")
            .Add("paidUntil", DateIfSet(Terms.PaidUntil))
            .Add("fundedUntil", EvmSession.Date(funded))
            .Add("lastsUntil", EvmSession.Date(lasts == 0 ? Now : lasts))
            .Add("lastsUntilSource", current is null ? "chain" : "keeper")
            .Add("guaranteedUntil", DateIfSet(plan?.GuaranteedUntil ?? 0))
            .Add("fundedUntilIfUnclaimed", Terms.PaidUntil == 0 ? null : EvmSession.Date(Terms.FundedUntilIfUnclaimed))
            .Add("obstacle", current?.Obstacle)
            .Add("lapsesAt", DateIfSet(Terms.LapsesAt ?? 0))
            .Add("closesAt", DateIfSet(Terms.ClosesAt));
    }

    private static string? DateIfSet(ulong seconds) => seconds == 0 ? null : EvmSession.Date(seconds);
}
