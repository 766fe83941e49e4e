using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Evm;
using Walrus.Evm.Contracts;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>A snapshot of storage and gas costs, and of the dates that can be proven. Times are Unix seconds.</summary>
internal sealed record Market(ChainView Chain, Epoch Epoch, ulong NetworkTime, Keeping Keeping, RedStuffParameters Parameters)
{
    // The safety margin in seconds, which allows for the delay between planning a claim and its being mined.
    private const ulong Slack = 120;

    public required ulong WritePrice { get; init; }

    public required ulong StoreFee { get; init; }

    /// <summary>The balance of the keeper's account, in FROST.</summary>
    public required ulong Funds { get; init; }

    /// <summary>The current maximum cost of a settlement or a claim, in wei.</summary>
    public required BigInteger GasCost { get; init; }

    public ulong Now => Math.Max(Chain.Time, NetworkTime);

    /// <summary>The longest duration that a proof can cover, minus a small allowance for the time until the proof is used.</summary>
    public ulong Lifetime => SecondsOf(Keeping.MaxEpochsAhead - 1) - Math.Min(Slack, SecondsOf(1) / 2);

    /// <summary>The number of epochs that a regular renewal adds. A renewal happens when a quarter of the lifetime is left.</summary>
    public uint EpochsPerRenewal => Math.Max(Keeping.MaxEpochsAhead, Keeping.Window + 2) - Keeping.Window - 1;

    /// <summary>The minimum time that the keeper needs between paying for storage and being paid.</summary>
    public ulong Margin => Math.Min(10 * 60, Lifetime / 16);

    /// <summary>The reason why no proof would be accepted now, or null if proofs are accepted.</summary>
    public string? Obstacle =>
        Chain.Client.IsFrozen ? "the light client is frozen"
        : Chain.Balance < GasCost ? "the keeper cannot pay for gas"
        : ClocksDiffer ? $"the clocks of the network and the chain differ by {Now - Earliest} s"
        : null;

    public bool ClocksDiffer =>
        NetworkTime > Chain.Time + LightClientContract.MaxClockLead || Chain.Time > NetworkTime + Chain.Deployment.Terms.MaxProofAge;

    public ulong EpochMs => Chain.Deployment.Terms.EpochDurationMs;

    private ulong Earliest => Math.Min(Chain.Time, NetworkTime);

    public static Market Of(LedgerMachine machine, ChainView chain, ulong networkTime, Address account, PaymentCosts costs) =>
        new(chain, machine.Epoch, networkTime, Keeping.Of(machine), machine.State.Rules.Encoding)
        {
            WritePrice = machine.Prices.Write,
            StoreFee = machine.Fees.IsCharged ? machine.Fees.StoreFee : 0,
            Funds = machine.FindAccount(account)?.Balance ?? 0,
            GasCost = costs.At(chain.GasPrice, machine.CurrentCommittee.Members.Count),
        };

    public ulong SecondsOf(uint epochs) => epochs * EpochMs / 1000;

    /// <summary>Returns the number of whole epochs in the given number of seconds.</summary>
    public uint EpochsIn(ulong seconds) => uint.CreateSaturating((UInt128)seconds * 1000 / EpochMs);

    /// <summary>Returns a blob's encoded size, rounded up to a whole MiB.</summary>
    public ulong SizeOf(long length) => Pricing.Units((ulong)Parameters.EncodedLength(length)) * (ulong)RedStuffParameters.StorageUnit;

    public uint EpochsUntil(Epoch end) => end > Epoch ? end.Value - Epoch.Value : 0;

    /// <summary>Returns the latest date on which a blob with the given end epoch expires, assuming that epochs change on time.</summary>
    public ulong DateOf(Epoch end) => Now + SecondsOf(EpochsUntil(end));

    /// <summary>
    /// Returns the end epoch that covers the current epoch and all whole epochs until a date, limited to the network's maximum.
    /// </summary>
    public Epoch EndWithin(ulong date) => Epoch.Plus(Math.Min(Keeping.MaxEpochsAhead - 1, EpochsIn(date - Math.Min(date, Now))) + 1);

    public ulong SafeDate(Epoch end) => Earliest + (end > Epoch ? SecondsOf(end.Value - Epoch.Value - 1) : 0);

    /// <summary>
    /// Returns the first end epoch whose safe date reaches the given date, or null if the network does not sell storage that far ahead.
    /// </summary>
    public Epoch? EndFor(ulong date)
    {
        BigInteger epochs = BigInteger.Max(1, TokenPrice.DivideUp(((BigInteger)date - Earliest) * 1000, EpochMs)) + 1;
        return epochs <= Keeping.MaxEpochsAhead ? Epoch.Plus((uint)epochs) : null;
    }

    public BigInteger CostOfKeeping(ulong size, uint epochs) => (BigInteger)Keeping.StoragePrice * Pricing.Units(size) * epochs;

    public BigInteger CostOfStoring(ulong size, int blobs, uint epochs) =>
        CostOfKeeping(size, epochs) + (BigInteger)WritePrice * Pricing.Units(size) + (BigInteger)StoreFee * blobs;

    public BigInteger CostOfExtending(IEnumerable<SharedBlob> copies, Epoch end) => copies
        .Where(copy => copy.Blob.End < end)
        .Aggregate(BigInteger.Zero, (sum, copy) =>
            sum + CostOfKeeping(copy.Blob.Storage.Size, end.Value - copy.Blob.End.Value) + Keeping.RenewalFee);
}
