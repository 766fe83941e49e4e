using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>The storage work that an order or an endowment pays for.</summary>
/// <param name="End">The epoch until which all blobs must be stored.</param>
/// <param name="Unstored">The blobs that have no shared copy yet.</param>
/// <param name="Cost">The remaining cost of the work, in FROST.</param>
/// <param name="Budget">The maximum cost of collecting the payment, in wei.</param>
internal sealed record Job(Epoch End, BlobId[] Unstored, BigInteger Cost, BigInteger Budget);

/// <summary>
/// Decides what an order or an endowment needs next, based only on the chain and the ledger. The same logic therefore starts new work and
/// resumes the work of a killed process. Money that is already spent is ignored, so started work gets finished.
/// </summary>
internal sealed class Planner(
    KeeperSettings settings, LedgerReplica replica, NetworkClock clock, ProcessAccount gateway, KeeperBlobs blobs, RenewalService renewals,
    PaymentCosts costs)
{
    // The number of encoded bytes per second that even a slow network can store.
    private const ulong StoredPerSecond = 8 << 20;

    private const string TooLittle = "it does not pay for more storage and the gas";

    public Market ReadMarket(ChainView view) =>
        replica.Read(machine => Market.Of(machine, view, clock.GetUnixMilliseconds() / 1000, gateway.Account.Address, costs));

    /// <summary>Plans an order. A job is returned only while the order is being stored.</summary>
    public (OrderReport Report, Job? Job) Plan(OrderEntry order, Market market)
    {
        Order terms = order.Terms;
        if (order.IsClosed || order.State == OrderState.Settled)
            return Without(OrderProgress.Settled);
        if (order.State == OrderState.Refunded || market.Chain.Time > terms.Deadline)
            return Without(OrderProgress.Expired);
        if (FindFlaw(order, terms.Root, terms.Token) is { } flaw)
            return Without(OrderProgress.Declined, flaw);
        if (market.Chain.Client.IsFrozen)
            return Without(OrderProgress.Declined, "the light client is frozen");
        if (market.EndFor(terms.Until) is not { } end)
            return Without(OrderProgress.Declined, "its date is further ahead than the network can prove");

        SharedBlob[] copies = blobs.FindCopies(order.Blobs);
        BlobId[] unstored = [.. order.Blobs.Except(copies.Select(static copy => copy.Blob.BlobId))];
        ulong size = unstored.Aggregate(0UL, (sum, blob) => sum + market.SizeOf(order.Staged.GetValueOrDefault(blob)));
        ulong stored = copies.Aggregate(0UL, (sum, copy) => sum + market.SizeOf((long)copy.Blob.Size));
        if (size + stored > terms.Size)
            return Without(OrderProgress.Declined, TooSmall(terms.Size, size + stored));

        BigInteger cost = market.CostOfExtending(copies, end)
            + (unstored.Length == 0 ? 0 : market.CostOfStoring(terms.Size - stored, unstored.Length, end.Value - market.Epoch.Value));
        TokenPrice price = settings.Prices.Find(terms.Token)!;
        if (price.Of(cost, market.GasCost) is var least && terms.Amount < least)
            return Without(OrderProgress.Declined, $"it pays {terms.Amount}, but storage and gas cost {least}");
        ulong margin = market.Margin + (unstored.Length > 0 ? (terms.Size - stored) / StoredPerSecond : 0);
        bool hasBegun = copies.Select(static copy => copy.Blob).Any(blobs.KeyOf(order.Id).IsOn);
        if ((unstored.Length > 0 || cost > 0) && !hasBegun && terms.Deadline < market.Chain.Time + margin)
            return Without(OrderProgress.Declined, $"less than {margin} s are left until its deadline");

        BlobId[] missing = order.Tree is null ? [.. order.Blobs] : [.. unstored.Where(blob => !order.Staged.ContainsKey(blob))];
        order.IsWatched |= missing.Length == 0;
        return missing.Length > 0
            ? (new OrderReport(order.Id, terms, OrderProgress.AwaitingUpload, missing), null)
            : (new OrderReport(order.Id, terms, OrderProgress.Storing, []), new Job(end, unstored, cost, price.ToWei(terms.Amount)));

        (OrderReport, Job?) Without(OrderProgress progress, string? reason = null) => (new(order.Id, terms, progress, [], reason), null);
    }

    /// <summary>
    /// Plans an endowment. A job is returned if the paid time ends within a quarter of the maximum lifetime and a renewal pays enough.
    /// </summary>
    public (EndowmentReport Report, Job? Job) Plan(EndowmentEntry entry, Endowment terms, Market market)
    {
        (EndowmentReport report, SharedBlob[] copies) = Inspect(entry, terms, market);
        if (report is not { Obstacle: null, StoredUntil: { } present })
            return (report, null);

        ulong window = market.SecondsOf(market.Keeping.Window);
        if (terms.PaidUntil > market.DateOf(present) + window && FindOwedEnd(entry, terms, copies, present, market) is null)
            return (report with { Obstacle = "its blobs end long before its paid date; an order can close the gap" }, null);

        Credit credit = CreditOf(entry, report, market);
        if (market.Chain.Client.IsFrozen)
            return (WithoutClaim(report, credit, market), null);

        bool isDue = terms.PaidUntil <= market.Now + window && !(present > renewals.LatestEndToRenew);
        // Gas may get cheaper, so postpone an unprofitable claim until payment is being forfeited or credit no longer renews the blobs.
        bool isLate = terms.PaidUntil <= market.Now || market.EpochsUntil(present) <= Math.Max(market.Keeping.Window / 2, 1);
        Job? job = isDue ? PlanClaim(terms, copies, present, market, acceptsLoss: isLate && credit.CoversStorage) : null;
        bool willPay = WillClaimPay(credit, market), willCoverGas = WillLateClaimCoverGas(credit, market);
        bool expectsClaim = job is not null || (willCoverGas && !isLate);
        if (isDue && (!expectsClaim || FindClaimObstacle(market) is not null))
            return (WithoutClaim(report, credit, market), job);

        // Tell the owner that the rate is too low before the renewal is due.
        if (job is null && !willPay && !willCoverGas)
            return (WithoutClaim(report, credit, market) with { Obstacle = null, ClaimObstacle = null }, null);

        ulong funded = credit.CoversStorage ? terms.FundedUntil(market.Now) : 0;
        return (report with { LastsUntil = Math.Max(report.LastsUntil, funded), IsAtLoss = !willPay }, job);
    }

    /// <summary>
    /// Returns the end epoch to which an endowment's blobs should be extended without a claim, or null if no extension is needed.
    /// </summary>
    public Epoch? FindEndWithoutClaim(EndowmentEntry entry, Market market)
    {
        if (entry.Terms is not { } terms)
            return null;
        (EndowmentReport report, SharedBlob[] copies) = Inspect(entry, terms, market);
        if (report is not { Obstacle: null, StoredUntil: { } present })
            return null;
        return FindOwedEnd(entry, terms, copies, present, market)
            ?? FindAdvancedEnd(CreditOf(entry, report, market), present, market);
    }

    public static string TooSmall(ulong declared, ulong actual) => $"it declares {declared} encoded bytes, but has at least {actual}";

    /// <summary>Reports the stored blobs, and any obstacle that does not depend on prices.</summary>
    private (EndowmentReport Report, SharedBlob[] Copies) Inspect(EndowmentEntry entry, Endowment terms, Market market)
    {
        SharedBlob[] copies = blobs.FindCopies(entry.Blobs);
        Epoch? stored = entry.Tree?.Blobs.Length == copies.Length ? copies.Min(static copy => copy.Blob.End) : null;
        string? obstacle = FindFlaw(entry, terms.Root, terms.Token)
            ?? FindRisk(terms, market)
            ?? (stored is null ? "not all of its blobs are stored; an order stores them" : null);
        EndowmentReport report = new(entry.Id, terms, stored, obstacle)
        {
            LastsUntil = market.SafeDate(stored ?? market.Epoch),
            GuaranteedUntil = stored is { } end ? market.SafeDate(end) : null,
            Stored = (copies.Length, copies.Aggregate(0UL, (sum, copy) => sum + market.SizeOf((long)copy.Blob.Size))),
            LacksBlobs = copies.Length < entry.Blobs.Count,
            CostPerEpoch = copies.Aggregate(BigInteger.Zero, (sum, copy) => sum + market.CostOfKeeping(copy.Blob.Storage.Size, 1)),
        };
        return (report, copies);
    }

    /// <summary>Reports how long an endowment's blobs stay stored if the keeper renews them on credit and never claims payment.</summary>
    private EndowmentReport WithoutClaim(EndowmentReport report, Credit credit, Market market)
    {
        ulong stored = market.DateOf(report.StoredUntil!.Value);
        ulong end = credit.FindEnd(stored) ?? 0;
        bool isCutShort = credit.CoversStorage && Math.Max(end, stored) < report.Terms.FundedUntilIfUnclaimed;
        string? claimObstacle = isCutShort ? FindClaimObstacle(market) : null;
        return report with
        {
            LastsUntil = Math.Max(report.LastsUntil, end),
            Forfeited = end >= market.Now ? credit.ForfeitedBy(market.Now) : 0,
            ClaimObstacle = claimObstacle,
            AwaitsOperator = claimObstacle is not null,
            IsStrandedByGas = isCutShort && claimObstacle is null && end > 0 && report.Terms.Balance >= credit.Limit,
            Shortfall = isCutShort || !credit.CoversStorage ? claimObstacle ?? TooLittle : null,
            Obstacle = end > stored ? null : claimObstacle ?? TooLittle,
        };
    }

    /// <summary>Returns whether the next regular claim would cover its storage and gas at current prices.</summary>
    private bool WillClaimPay(Credit credit, Market market)
    {
        Endowment terms = credit.Terms;
        ulong seconds = Math.Min(market.SecondsOf(market.EpochsPerRenewal), terms.FundedUntilIfUnclaimed - terms.PaidUntil);
        BigInteger storage = credit.StorageCost * market.EpochsIn(seconds) + credit.FeeCost;
        BigInteger gas = settings.Prices.Find(terms.Token)!.Of(frost: 0, market.GasCost);
        return terms.RatePerDay * seconds / Endowment.Day >= storage + gas;
    }

    /// <summary>
    /// Returns whether the longest possible claim would cover its gas and the rate would cover a renewal's storage, each considered
    /// separately.
    /// </summary>
    private bool WillLateClaimCoverGas(Credit credit, Market market)
    {
        Endowment terms = credit.Terms;
        BigInteger storage = credit.StorageCost * (market.EpochsPerRenewal + 1) + credit.FeeCost;
        BigInteger gas = settings.Prices.Find(terms.Token)!.Of(frost: 0, market.GasCost);
        return terms.PriceOf(market.SecondsOf(market.EpochsPerRenewal)) >= storage
            && BigInteger.Min(terms.PriceOf(market.Lifetime), terms.Balance) >= gas;
    }

    /// <summary>Returns the reason why the keeper cannot send any claim, regardless of how much it would pay.</summary>
    private string? FindClaimObstacle(Market market) =>
        market.Obstacle ?? (market.Chain.GasPrice > settings.Sending.MaxFee ? "gas costs more than --evm-max-fee" : null);

    /// <summary>
    /// Plans a claim. A claim that covers its gas is cheaper than renewing on credit. If it also covers its storage, the loss is at most
    /// the gas.
    /// </summary>
    private Job? PlanClaim(Endowment terms, SharedBlob[] copies, Epoch present, Market market, bool acceptsLoss)
    {
        TokenPrice price = settings.Prices.Find(terms.Token)!;
        Epoch funded = market.EndWithin(terms.FundedUntil(market.Now));
        // If buying more storage is unprofitable, a claim for the existing storage may still be profitable.
        foreach (Epoch end in (Epoch[])[funded > present ? funded : present, present])
        {
            BigInteger cost = market.CostOfExtending(copies, end), pay = terms.PayFor(market.SafeDate(end), market.Now);
            // Require a new epoch, or the keeper would claim repeatedly for the few seconds since the previous claim.
            bool isNew = market.SafeDate(end) >= Math.Max(terms.PaidUntil, market.Now) + market.SecondsOf(1) / 2;
            BigInteger storage = price.Of(cost, wei: 0), gas = price.Of(frost: 0, market.GasCost);
            if (isNew && pay > 0 && pay >= (acceptsLoss ? BigInteger.Max(storage, gas) : storage + gas))
                return new Job(end, [], cost, price.ToWei(pay));
        }

        return null;
    }

    /// <summary>
    /// Returns the end epoch that has been paid for but not yet bought, or null if there is none. Anyone can claim on the keeper's behalf
    /// using their own longer-lived copy. The keeper must then extend its copies to match, or they would expire before the next renewal.
    /// </summary>
    private Epoch? FindOwedEnd(EndowmentEntry entry, Endowment terms, SharedBlob[] copies, Epoch present, Market market)
    {
        ulong to = Math.Min(terms.PaidUntil, market.Now + market.Lifetime);
        if (market.ClocksDiffer || market.EndFor(to) is not { } end)
            return null;
        BigInteger cost = settings.Prices.Find(terms.Token)!.Of(market.CostOfExtending(copies, end), wei: 0);
        return entry.ListPaidTimes().Any(CoversCost) ? end : null;

        bool CoversCost(PaidTime paid)
        {
            ulong from = Math.Max(paid.From, market.SafeDate(present));
            return to >= from + market.SecondsOf(2) && paid.RatePerDay * (to - from) / Endowment.Day >= cost;
        }
    }

    /// <summary>
    /// Returns the end epoch to buy on credit. Credit starts when a claim is overdue, and buys only a few epochs at a time because the
    /// owner may replace the keeper.
    /// </summary>
    private static Epoch? FindAdvancedEnd(Credit credit, Epoch present, Market market)
    {
        uint least = Math.Max(market.Keeping.Window * 3 / 4, 1);
        if (market.EpochsUntil(present) > least || credit.FindEnd(market.DateOf(present)) is not { } date)
            return null;
        return market.EndWithin(Math.Min(date, market.Now + market.SecondsOf(market.Keeping.Window)));
    }

    /// <summary>
    /// Calculates how much storage the keeper buys for an endowment on credit. The limit is the gas cost of one claim, so it grows when gas
    /// is expensive, and an attacker pays about as much to create an endowment. While the keeper cannot send claims, which an attacker
    /// cannot cause, even the largest endowment is renewed for a quarter of the maximum lifetime.
    /// </summary>
    private Credit CreditOf(EndowmentEntry entry, EndowmentReport report, Market market)
    {
        TokenPrice price = settings.Prices.Find(report.Terms.Token)!;
        BigInteger gasPrice = market.Chain.GasPrice, maxFee = settings.Sending.MaxFee;
        BigInteger gasCost = gasPrice > maxFee ? market.GasCost / gasPrice * maxFee : market.GasCost;
        return new Credit(
            report.Terms,
            market.EpochMs,
            StorageCost: price.Of(report.CostPerEpoch, wei: 0),
            FeeCost: price.Of((BigInteger)market.Keeping.RenewalFee * entry.Blobs.Count, wei: 0),
            Limit: price.Of(frost: 0, gasCost),
            MinEpochs: FindClaimObstacle(market) is null ? 0 : market.Keeping.Window)
        {
            Paid = entry.ListPaidTimes().FirstOrDefault(),
        };
    }

    private string? FindFlaw(Entry entry, Bytes32 root, Walrus.Evm.Abi.EvmAddress token) =>
        entry.Flaw
        ?? (settings.Prices.Find(token) is null ? $"the keeper does not accept the token {token.ToTokenName()}"
        : entry.Tree is { } tree && tree.Root != root ? "its root is not that of its contents"
        : blobs.ExplainRefusal(entry.Blobs, isNew: entry is OrderEntry));

    /// <summary>
    /// Checks that the owner cannot redirect the payment after the keeper has bought the storage. Returns the risk, or null.
    /// </summary>
    private string? FindRisk(Endowment terms, Market market) =>
        terms.KeeperAt(market.Now) != settings.Key.Address ? "this keeper has not taken over yet, or has been replaced"
        : terms.KeeperAt(market.Now + market.Margin) != settings.Key.Address ? "another keeper is about to take over"
        : terms.Notice < market.Margin ? $"its notice period is under {market.Margin} s"
        : null;
}
