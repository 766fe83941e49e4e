using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Accounts;

/// <summary>Refills S3's account from the founder's treasury, in installments, up to a cap for each calendar year.</summary>
/// <remarks>
/// Installments are recorded only on the ledger, so the cap applies across restarts and processes. Each installment also sends 1 FROST to a
/// receipt address, which is derived from the treasury's key, the year and the installment's number. An installment has been paid if its
/// receipt address exists on the ledger. Nobody else can predict or remove these addresses.
/// </remarks>
internal sealed partial class AccountRefill(
    SpendingDependencies parts, LedgerReplica replica, AccountSubmitters submitters, ILogger<AccountRefill> logger)
{
    public const int InstallmentWal = 1000;

    private const ulong Installment = InstallmentWal * SpendingDependencies.Wal;
    private const int MaxLostRaces = 5, ForecastYears = 10;

    // `walrus node add` needs 100,000 WAL in the treasury. The extra WAL pays for receipts and ordinary fees.
    private const ulong TreasuryReserve = 100_001 * SpendingDependencies.Wal;

    // Caches the number of installments paid this year, so that their receipts are not looked up again.
    private volatile Tally _known = new(Year: 0, Paid: 0);

    /// <summary>
    /// The reason why refills are enabled but cannot be paid, or null if there is no problem. The message is safe to show publicly.
    /// </summary>
    public string? Obstacle => replica.Read(ReadAllowance) switch
    {
        { PerYear: 0 } => null,
        { Left: 0 } used => $"Its refills for {used.Now.Year} are used up. Raise --s3-refill above {used.PerYear * InstallmentWal}.",
        { Funded: 0 } => $"It cannot be refilled, because the treasury cannot spare {InstallmentWal} WAL.",
        _ => null,
    };

    private byte[] ReceiptKey => field ??= SHA256.HashData(parts.Treasury!.SignBytes("walrus-cloud/refill-receipts/1"u8));

    /// <summary>Brings an account up to this balance, or as close as the cap and the treasury allow.</summary>
    /// <exception cref="LedgerRefusedException">The ledger refused the transfer.</exception>
    /// <exception cref="LedgerSilentException">The outcome of the transfer is unknown. It is safe to retry.</exception>
    public async Task TopUpAsync(Address account, ulong balance, CancellationToken cancellationToken)
    {
        int lostRaces = 0;
        while (replica.Read(machine => Plan(machine, account, balance)) is { } refill)
        {
            try
            {
                // The nonce was read together with the plan, so the ledger rejects this transfer if another process refilled first.
                await submitters.For(parts.Treasury!).SubmitWithNonceAsync(refill.Commands, refill.Nonce, cancellationToken);
                LogRefilled(refill.Installments * InstallmentWal, account, refill.LeftAfter * InstallmentWal);
            }
            catch (LedgerRefusedException ex) when (ex.Reason == Reason.EWrongNonce && ++lostRaces < MaxLostRaces)
            {
                await replica.RequireCaughtUpAsync(cancellationToken);
            }
        }
    }

    /// <summary>
    /// Returns when a balance will run out at this rate, including all refills until then, or null if it lasts ten years.
    /// </summary>
    public DateTimeOffset? RunsOut(ulong balance, double frostPerDay)
    {
        Allowance allowance = replica.Read(ReadAllowance);
        (DateTimeOffset from, double funds) = (allowance.Now, balance);
        double treasury = (double)allowance.Funded * Installment;
        for (int year = 0; year <= ForecastYears; year++)
        {
            DateTimeOffset newYear = new(from.Year + 1, 1, 1, 0, 0, 0, TimeSpan.Zero);
            double cost = (newYear - from).TotalDays * frostPerDay;
            double cap = (double)(year == 0 ? allowance.Left : allowance.PerYear) * Installment;
            double available = funds + Math.Min(cap, treasury);
            if (cost > available)
                return from.AddDays(available / frostPerDay);
            treasury -= Math.Max(cost - funds, 0);
            (from, funds) = (newYear, Math.Max(funds - cost, 0));
        }

        return null;
    }

    private Refill? Plan(LedgerMachine machine, Address account, ulong wanted)
    {
        ulong balance = machine.FindAccount(account)?.Balance ?? 0;
        if (balance >= wanted)
            return null;
        Allowance allowance = ReadAllowance(machine);
        int missing = (int)Math.Min((wanted - balance - 1) / Installment + 1, TransactionLimits.MaxCommands - 1);
        int installments = Math.Min(missing, Math.Min(allowance.Left, allowance.Funded));
        if (installments == 0)
            return null;

        TransactionBuilder commands = new TransactionBuilder().Add(new TransferWal(account, (ulong)installments * Installment));
        foreach (int number in Enumerable.Range(allowance.Paid, installments))
            commands.Add(new TransferWal(ReceiptOf(allowance.Now.Year, number), 1));
        return new Refill(commands, machine.FindAccount(parts.Treasury!.Address)!.Nonce, installments, allowance.Left - installments);
    }

    private Allowance ReadAllowance(LedgerMachine machine)
    {
        DateTimeOffset now = EpochDeadlines.At(machine.Head.Header.TimestampMs);
        // Refills are off by default when the committee orders the ledger, because storage is then bought from other operators.
        int cap = parts.RefillWalPerYear ?? (machine.OrdersByCommittee ? 0 : SpendingDependencies.DefaultRefillWalPerYear);
        if (parts.Treasury is not { } treasury || cap == 0)
            return new Allowance(now, PerYear: 0, Paid: 0, Funded: 0);
        ulong funds = machine.FindAccount(treasury.Address)?.Balance ?? 0;
        ulong spare = funds - Math.Min(funds, TreasuryReserve);
        return new Allowance(now, cap / InstallmentWal, CountPaid(machine, now.Year), (int)(spare / Installment));
    }

    private int CountPaid(LedgerMachine machine, int year)
    {
        Tally known = _known;
        int paid = known.Year == year ? known.Paid : 0;
        while (machine.FindAccount(ReceiptOf(year, paid)) is not null)
            paid++;
        _known = new Tally(year, paid);
        return paid;
    }

    private Address ReceiptOf(int year, int number) =>
        new(HMACSHA256.HashData(ReceiptKey, Encoding.ASCII.GetBytes($"{year}/{number}")));

    [LoggerMessage(1, LogLevel.Warning, "Moved {Wal} WAL from the treasury to the S3 account {Account}. {Left} WAL remain for this year.")]
    private partial void LogRefilled(int wal, Address account, int left);

    private sealed record Tally(int Year, int Paid);

    private sealed record Refill(TransactionBuilder Commands, ulong Nonce, int Installments, int LeftAfter);

    /// <summary>
    /// The yearly cap, the amount paid this year and the amount that the treasury can spare, all measured in installments.
    /// </summary>
    private sealed record Allowance(DateTimeOffset Now, int PerYear, int Paid, int Funded)
    {
        public int Left => Math.Max(PerYear - Paid, 0);
    }
}
