using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>A transaction that renews a batch of blobs.</summary>
/// <param name="LaneMaxFee">The maximum fee if the transaction uses the renewal lane. Otherwise the payer's fee budget applies.</param>
/// <param name="NeedsFence">Whether the commands could be applied twice, in which case the orderer must reject a stale plan.</param>
internal sealed record RenewalBatch(Command[] Commands, ulong? LaneMaxFee, bool NeedsFence);

/// <summary>The storage cost of a set of renewals, in FROST.</summary>
internal readonly record struct RenewalCost(int Blobs, UInt128 PerEpoch, UInt128 Total);

/// <summary>The renewals to submit now, ordered by end epoch, and the reasons why other renewals are held back.</summary>
/// <param name="Due">The current end epochs of all blobs that need renewal, whether submitted or not, in ascending order.</param>
/// <param name="Waiting">The number of blobs that are waiting for a lower price or fee.</param>
/// <param name="Obstacle">The reason why a blob cannot be renewed at all.</param>
internal sealed record RenewalPlan(RenewalBatch[] Batches, IReadOnlyList<Epoch> Due, int Waiting, string? Obstacle);

/// <summary>
/// Decides how far to extend each blob, and with which transactions. An instance makes one plan and only reads the ledger.
/// </summary>
internal sealed class RenewalPlanner(LedgerMachine machine, RenewalPayer payer)
{
    // The maximum fee of a batch in the renewal lane, as a multiple of the minimum fee. A batch that loses a race no longer qualifies for
    // the lane, but it must still be executed so that its nonce does not block the account.
    private const ulong StaleFeeFactor = 100;

    private readonly LedgerState _state = machine.State;
    private readonly Keeping _keeping = Keeping.Of(machine);
    private readonly FeeStatus _fees = machine.Fees;
    private readonly bool _isAssured = machine.IsActive(Feature.AssuredRenewals);
    private readonly bool _isLaneOpen = new Tariff(machine.State).TakesRenewals;
    private ulong _balance = machine.FindAccount(payer.Account.Address)?.Balance ?? 0;
    private UInt128 _plannedBytes;
    private int _waiting;
    private string? _obstacle;

    private sealed record Extension(LedgerObject Target, BlobObject Blob, uint Epochs);

    private bool NeedsFence => !_isAssured && !payer.UsesBlobFunds;

    /// <summary>Adds the cost of renewing these blobs in full.</summary>
    public RenewalCost AddCost(RenewalCost sum, IEnumerable<DueBlob> blobs)
    {
        foreach (Extension extension in FindTimely(FindDue(blobs)))
        {
            UInt128 perEpoch = PricePerEpoch(extension);
            sum = new RenewalCost(sum.Blobs + 1, sum.PerEpoch + perEpoch, sum.Total + perEpoch * extension.Epochs);
        }

        return sum;
    }

    /// <summary>Returns the maximum extension per blob, in epochs. If the balance is low, it is spread across all blobs.</summary>
    public uint FindFairShare(RenewalCost cost)
    {
        ulong spendable = _balance - (ulong)UInt128.Min(_balance, (UInt128)_keeping.RenewalFee * (uint)cost.Blobs);
        return cost.Total <= spendable ? uint.MaxValue : Math.Max(1, uint.CreateSaturating(spendable / cost.PerEpoch));
    }

    public RenewalPlan Plan(IEnumerable<DueBlob> blobs, uint fairShare)
    {
        Extension[] due = FindDue(blobs);
        List<Extension> inLane = [], outside = [];
        foreach (Extension wanted in FindTimely(due))
        {
            if (Buy(wanted, fairShare) is { } extension)
                (UsesLane(extension) ? inLane : outside).Add(extension);
        }

        // Send the renewal lane's extensions first. The others wait for the next plan, because they could be outbid and block later nonces.
        List<Extension> sent = inLane.Count > 0 ? inLane : outside;

        // If a payment fence is needed, send only one batch, because the account's fence accepts one plan at a time.
        RenewalBatch[] batches = [.. sent.Chunk(BatchSize(sent)).Take(NeedsFence ? 1 : int.MaxValue).Select(ToBatch)];
        return new RenewalPlan(batches, [.. due.Select(static wanted => wanted.Blob.End)], _waiting, _obstacle);
    }

    private Extension[] FindDue(IEnumerable<DueBlob> blobs) =>
        [.. blobs.Select(FindWanted).OfType<Extension>().OrderBy(static wanted => wanted.Blob.End)];

    private IEnumerable<Extension> FindTimely(Extension[] due) => due.Select(LimitByPrice).OfType<Extension>();

    /// <summary>Returns the desired extension, or null if the blob has expired, lasts long enough, or has no funds left.</summary>
    private Extension? FindWanted(DueBlob due)
    {
        LedgerObject? target = machine.PeekObject(due.Id);
        if (RenewalRules.FindRenewable(_state, target, payer.Account.Address) is not { } blob)
            return null;
        uint until = Math.Min(due.Until.Value, machine.Epoch.Value + _keeping.MaxEpochsAhead);
        if (until <= blob.End.Value)
            return null;
        uint epochs = payer.UsesBlobFunds ? EpochsFromFunds((SharedBlob)target!) : until - blob.End.Value;
        return epochs > 0 ? new Extension(target!, blob, epochs) : null;
    }

    private uint EpochsFromFunds(SharedBlob shared)
    {
        // Another gateway may have renewed the blob since it was listed as due.
        if (shared.Blob.End > machine.Epoch.Plus(_keeping.Window))
            return 0;

        // The blob's funds can pay the fee only in the renewal lane.
        if (!_isAssured && _fees.IsCharged && !IsInLastQuarter(shared.Id, shared.Blob))
            return 0;

        // Skip a blob whose reservation is larger than necessary if the network has no room to extend it. This does not count as a failure,
        // because the operator did not cause it.
        var occupancy = Occupancy.Of(_state, shared.Blob);
        if (occupancy.EmptyBytes > 0 && SpaceMarket.EpochsForSale(_state, occupancy) == 0)
            return 0;
        return _keeping.EpochsToAdd(shared, machine.Epoch);
    }

    /// <summary>Shortens an extension during a price spike. Returns null if the blob should wait for a lower price or fee.</summary>
    private Extension? LimitByPrice(Extension wanted)
    {
        if (payer.CannotWait)
            return wanted;
        uint allowed = PriceSpikes.AllowedEpochs(_state, wanted.Target.Id, wanted.Blob.End);
        if (allowed == 0 || WaitsForLowerFees(wanted))
        {
            _waiting++;
            return null;
        }

        // Without the AssuredRenewals feature, do not shorten the extension. Only a full extension prevents a second gateway from paying
        // too.
        return _isAssured ? wanted with { Epochs = Math.Min(wanted.Epochs, allowed) } : wanted;
    }

    private bool WaitsForLowerFees(Extension wanted)
    {
        if (!_fees.IsAboveFloor || UsesLane(wanted))
            return false;
        bool hasLaneNextEpoch = _isAssured && _isLaneOpen && wanted.Blob.End > machine.Epoch.Plus(1);
        return hasLaneNextEpoch || wanted.Blob.End > PriceSpikes.UrgentUntil(_state);
    }

    /// <summary>
    /// Limits an extension to the space that is available and affordable, and reserves it. Returns null if there is none.
    /// </summary>
    private Extension? Buy(Extension wanted, uint fairShare)
    {
        uint forSale = SpaceMarket.EpochsForSale(_state, Occupancy.Of(_state, wanted.Blob), _plannedBytes);
        if (forSale == 0)
        {
            string remedy = _isAssured ? "Add capacity." : "Add capacity, or run `walrus node adopt-rules`.";
            return Block($"Epoch {wanted.Blob.End} is sold out, so the blob {wanted.Target.Id} cannot be renewed. {remedy}");
        }

        Extension extension = wanted with { Epochs = Math.Min(wanted.Epochs, forSale) };
        _plannedBytes += wanted.Blob.Storage.Size;
        return payer.UsesBlobFunds ? extension : PayFromBalance(extension with { Epochs = Math.Min(extension.Epochs, fairShare) });
    }

    private Extension? PayFromBalance(Extension extension)
    {
        UInt128 cost = PricePerEpoch(extension) * extension.Epochs + _keeping.RenewalFee;
        if (cost > _balance)
        {
            string remedy = $"Fund it: walrus send-wal --to {payer.Account.Address} --amount 1000";
            return Block($"The account of {payer.Name} cannot pay to renew a blob that ends at epoch {extension.Blob.End}. {remedy}");
        }

        _balance -= (ulong)cost;
        return extension;
    }

    private Extension? Block(string reason)
    {
        _obstacle ??= reason;
        return null;
    }

    private bool UsesLane(Extension extension)
    {
        if (!_fees.IsCharged || !_isLaneOpen)
            return false;
        if (payer.UsesBlobFunds)
            return true;
        return _isAssured
            ? !RenewalRules.HasUsedLane(_state, extension.Target.Id)
            : extension.Target is BlobObject own && IsInLastQuarter(own.Id, own);
    }

    private int BatchSize(List<Extension> extensions)
    {
        if (_isAssured || extensions.TrueForAll(static extension => extension.Target is BlobObject))
            return TransactionLimits.MaxCommands;
        return payer.UsesBlobFunds ? 1 : TransactionLimits.MaxCommands / 2;
    }

    private RenewalBatch ToBatch(Extension[] extensions)
    {
        ulong? maxFee = UsesLane(extensions[0]) ? StaleFeeFactor * _keeping.RenewalFee * (ulong)extensions.Length : null;
        return new RenewalBatch([.. extensions.SelectMany(ToCommands)], maxFee, NeedsFence);
    }

    private Command[] ToCommands(Extension extension)
    {
        (ObjectId id, Epoch end, uint epochs) = (extension.Target.Id, extension.Blob.End, extension.Epochs);
        if (_isAssured)
            return [payer.UsesBlobFunds ? new RenewSharedBlob(id, end) : new RenewBlob(id, end, epochs, _keeping.StoragePrice)];
        if (extension.Target is BlobObject)
            return [new ExtendBlob(id, epochs)];
        ulong funding = payer.UsesBlobFunds ? 0 : (ulong)PricePerEpoch(extension) * epochs;
        return funding == 0 ? [new ExtendSharedBlob(id, epochs)] : [new FundSharedBlob(id, funding), new ExtendSharedBlob(id, epochs)];
    }

    private bool IsInLastQuarter(ObjectId id, BlobObject blob) => Renewals.IsDue(_state, id, blob.RegisteredEpoch, blob.End);

    private UInt128 PricePerEpoch(Extension extension) => SpaceMarket.PricePerEpoch(_state, extension.Blob.Storage.Size);
}
