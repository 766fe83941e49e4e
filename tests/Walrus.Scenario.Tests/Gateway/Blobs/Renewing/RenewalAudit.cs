using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger;
using Walrus.Ledger.Events;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Gateway.Blobs.Renewing;

/// <summary>A blob of one storage unit and its history. A blob without a payer has its own funds.</summary>
internal sealed class WatchedBlob(ObjectId id, RenewalPayer? payer)
{
    public ObjectId Id => id;

    public RenewalPayer? Payer => payer;

    /// <summary>The latest end epoch that its payer has requested.</summary>
    public Epoch AskedUntil { get; set; }

    public ulong Funds { get; set; }

    public ulong SpentInSpike { get; set; }

    /// <summary>When the outlook's current warning started, and whether a price jump caused it.</summary>
    public (Epoch Since, bool IsSudden)? Warning { get; set; }
}

/// <summary>Checks the renewal guarantees against the ledger's events and balances at the end of each simulated day.</summary>
internal sealed class RenewalAudit(TestLedger ledger, List<WatchedBlob> blobs)
{
    private const ulong DaysInFiveYears = 1826;

    private ulong _nextEvent = ledger.Machine.NextEventPosition;
    private ulong _yesterdaysPrice = ledger.Machine.Prices.Storage;

    /// <summary>How often each situation occurred, so that a run cannot pass by avoiding them.</summary>
    public SortedDictionary<string, int> Seen { get; } = new(StringComparer.Ordinal);

    private LedgerMachine Machine => ledger.Machine;

    public void Count(string situation, bool hasHappened) =>
        Seen[situation] = Seen.GetValueOrDefault(situation) + (hasHappened ? 1 : 0);

    public void CheckDay(ulong usualPrice)
    {
        ILookup<ObjectId, StorageExtended> extensions = Machine.Events(_nextEvent, int.MaxValue)
            .Select(static item => item.Body)
            .OfType<StorageExtended>()
            .ToLookup(static extension => extension.ObjectId);
        _nextEvent = Machine.NextEventPosition;
        foreach (WatchedBlob blob in blobs)
        {
            CheckPayments(blob, [.. extensions[Machine.FindBlobObject(blob.Id)!.Id]], usualPrice);
            if (ledger.EpochsLeft(blob.Id) == 0)
                CheckExpiry(blob, usualPrice);
            else if (IsAnnounced(blob))
                blob.Warning ??= (Machine.Epoch, Machine.Prices.Storage > _yesterdaysPrice);
            else
                blob.Warning = null;
        }

        blobs.RemoveAll(blob => ledger.EpochsLeft(blob.Id) == 0);
        _yesterdaysPrice = Machine.Prices.Storage;
    }

    private void CheckPayments(WatchedBlob blob, StorageExtended[] extensions, ulong usualPrice)
    {
        ulong storage = extensions.Aggregate(0UL, static (sum, extension) => sum + extension.Cost);
        ulong withFees = storage + TestLedger.RenewalFee * (ulong)extensions.Length;
        bool isSpike = Machine.Prices.Storage > usualPrice;
        blob.SpentInSpike = isSpike ? blob.SpentInSpike + withFees : 0;
        Require(blob.SpentInSpike <= DaysInFiveYears * usualPrice / 10, blob, "has spent over a tenth of five years' funds in a spike");
        if (blob.Payer is null)
        {
            ulong spent = blob.Funds - ledger.FundsOf(blob.Id);
            Require(spent >= storage && spent <= withFees, blob, $"has paid {spent} for storage that costs {storage}");
            blob.Funds -= spent;
        }

        foreach (StorageExtended extension in extensions)
        {
            Require(blob.Payer is null || extension.EndEpoch <= blob.AskedUntil, blob, "was paid for twice");
            Epoch? soldOut = Machine.FindSoldOutEpoch();
            Count("renewed across a sold-out epoch", soldOut >= extension.StartEpoch && soldOut < extension.EndEpoch);
            Count("renewed above the capacity", !Machine.HasRoomToRegister(0));
            Count("renewed in a flood", Machine.Fees.IsAboveFloor);
            Count("renewed beside a full lane", !new Tariff(Machine.State).TakesRenewals);
            Count("renewed in a spike", isSpike);
        }
    }

    private void CheckExpiry(WatchedBlob blob, ulong usualPrice)
    {
        ulong funds = blob.Payer is { } payer ? ledger.Balance(payer.Account) : blob.Funds;
        Require(funds < usualPrice + TestLedger.RenewalFee, blob, $"has expired with {funds} FROST behind it");
        Require(blob.Warning is not null, blob, "has expired unannounced");

        (Epoch since, bool isSudden) = blob.Warning!.Value;
        uint notice = Machine.Epoch.Value - since.Value;
        Require(notice >= 28 || isSudden, blob, $"has expired after a notice of only {notice} days");
        Count("a blob's funds ran out", blob.Payer is null);
        Count("an account ran out", blob.Payer is not null);
    }

    private bool IsAnnounced(WatchedBlob blob)
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds((long)ledger.NowMs);
        if (blob.Payer is not { } payer)
        {
            Epoch fundedUntil = Keeping.Of(Machine).FundedUntil((SharedBlob)Machine.FindObject(blob.Id)!);
            return Forecast.IsNear(Machine.StartOf(fundedUntil.Value), now);
        }

        double perDay = (double)Machine.Prices.Storage * blobs.Count(other => ReferenceEquals(other.Payer, payer));
        return Forecast.IsNear(Forecast.RunsOut(ledger.Balance(payer.Account), perDay, now), now);
    }

    private void Require(bool holds, WatchedBlob blob, string otherwise)
    {
        if (!holds)
            Assert.Fail($"In epoch {Machine.Epoch}, the blob {blob.Id} ({blob.Payer?.Name ?? "kept"}) {otherwise}.");
    }
}
