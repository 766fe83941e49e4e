using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>
/// Measures what accounts pay for storage and fees: the decrease in the balance, minus the WAL that the ledger's events show as
/// transferred, staked, deposited or burned. This class is not thread-safe.
/// </summary>
internal sealed class SpendingMeter(LedgerReplica replica, LedgerHistory history)
{
    private const int PageSize = 1000;

    // This limit is exceeded between two measurements only while a process is catching up.
    private const ulong MaxEvents = 1_000_000;

    private readonly Dictionary<Address, Sample> _samples = [];

    private sealed record Sample(ulong Balance, ulong NextEvent);

    /// <summary>Returns the FROST that the account has spent since the previous call, or 0 if that is unknown.</summary>
    public async Task<double> MeasureAsync(Address account, CancellationToken cancellationToken)
    {
        Sample now = replica.Read(machine => new Sample(machine.FindAccount(account)?.Balance ?? 0, machine.NextEventPosition));
        Sample before = _samples.GetValueOrDefault(account, now);
        _samples[account] = now;
        if (now.Balance >= before.Balance || now.NextEvent - before.NextEvent > MaxEvents)
            return 0;

        try
        {
            Int128 moved = await SumMovedOutAsync(account, before.NextEvent, now.NextEvent, cancellationToken);
            return (double)Int128.Max(0, before.Balance - now.Balance - moved);
        }
        catch (Exception ex) when (ex is EventsNotKeptException or EventsUnreadableException)
        {
            // Without the events, transfers cannot be distinguished from payments. The health checks report a damaged event log.
            return 0;
        }
    }

    private async Task<Int128> SumMovedOutAsync(Address account, ulong from, ulong end, CancellationToken cancellationToken)
    {
        Int128 moved = 0;
        while (from < end && await history.ReadAsync(from, PageSize, cancellationToken) is [.., var last] page)
        {
            foreach (LedgerEvent item in page.TakeWhile(item => item.Position < end))
                moved += MovedOut(account, item.Body);
            from = last.Position + 1;
        }

        return moved;
    }

    /// <summary>
    /// Returns the amount that an event moved out of the account, which is negative for an incoming transfer. Funding a shared blob is
    /// excluded, because it pays for storage and so counts as spending.
    /// </summary>
    private Int128 MovedOut(Address account, EventBody body) => body switch
    {
        WalTransferred transfer when transfer.Sender == transfer.Recipient => 0,
        WalTransferred transfer when transfer.Sender == account => transfer.Amount,
        WalTransferred transfer when transfer.Recipient == account => -(Int128)transfer.Amount,
        WalBurned burn when burn.Holder == account => burn.Amount,
        WalStaked stake when replica.Read(machine => machine.FindObject(stake.ObjectId)?.Owner) == account => stake.Amount,
        CommissionAdded gift when gift.Sender == account => gift.Amount,
        ReadsDeposited deposit when deposit.Reader == account => deposit.Amount,
        SubsidyPoolFunded gift when gift.Sender == account => gift.Amount,
        SubsidyAdded gift when gift.Sender == account => gift.Amounts.Aggregate(Int128.Zero, static (sum, amount) => sum + amount),
        _ => 0,
    };
}
