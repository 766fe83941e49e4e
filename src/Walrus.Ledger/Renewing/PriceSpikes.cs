using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>
/// Limits renewals during a brief spike in the storage price, so that it cannot drain funds meant for years (renewals 3).
/// </summary>
internal static class PriceSpikes
{
    private const uint Factor = 2;
    private const uint MarginEpochs = 10;
    private const uint FewEpochs = 3;
    private const uint CatchUpPerEpoch = 2;

    public static bool IsOn(LedgerState state) => state.System.Value.Prices.Storage > (UInt128)state.Renewals.Prices.Value.Median * Factor;

    /// <summary>Returns the latest end epoch for which a renewal is urgent. Blobs that expire later can wait for a better price.</summary>
    public static Epoch UrgentUntil(LedgerState state) =>
        state.Now.Plus(Math.Min(MarginEpochs, RenewalRules.Window(state.Rules.MaxEpochsAhead)));

    /// <summary>Returns the maximum number of epochs by which a blob may be extended at the current price.</summary>
    public static uint AllowedEpochs(LedgerState state, ObjectId id, Epoch end)
    {
        if (!IsOn(state))
            return uint.MaxValue;
        if (end > UrgentUntil(state))
            return 0;
        if (state.Renewals.SpikeMarks.Find(id) is not { } first)
            return FewEpochs;

        // During a short price spike, a blob may be extended by only a few epochs in total. If the spike lasts longer, the limit rises each
        // epoch.
        long beyondShort = Math.Max(0, (long)state.Now.Value - first.At.Value - FewEpochs);
        long earned = (long)first.FormerEnd.Value + FewEpochs + CatchUpPerEpoch * beyondShort;
        long throughNextEpoch = state.Now.Plus(2).Value;
        long limit = Math.Clamp(earned, throughNextEpoch, UrgentUntil(state).Plus(FewEpochs).Value);
        return (uint)Math.Max(0, limit - end.Value);
    }

    /// <summary>
    /// Records a blob's first extension during a spike. Call it before extending the blob, with the blob's current end epoch.
    /// </summary>
    public static void RecordExtension(LedgerState state, ObjectId id, Epoch end)
    {
        if (state.IsActive(Feature.AssuredRenewals) && IsOn(state) && state.Renewals.SpikeMarks.Find(id) is null)
            state.Renewals.SpikeMarks.Set(id, new SpikeMark(state.Now, end));
    }

    /// <summary>
    /// Initializes the price history of a state that has none. The current price may be a spike, so the method uses the average price paid
    /// for the next epoch if that is lower.
    /// </summary>
    public static void EstimateHistory(LedgerState state, IReadOnlyList<ReservedPeriod> reserved)
    {
        SystemState system = state.System.Value;
        RingEntry next = system.Ring.Entries.ElementAtOrDefault(1);
        ulong units = 0, unexplained = next.UsedCapacity;
        foreach (ReservedPeriod period in reserved.Where(period => period.Covers(next.Epoch)))
        {
            units += period.Units;
            unexplained -= Math.Min(unexplained, period.Bytes);
        }

        units += Pricing.Units(unexplained);
        ulong paid = units == 0 ? ulong.MaxValue : next.Rewards / units;
        state.Renewals.Prices.Value = PriceHistory.Steady(Math.Min(paid, system.Prices.Storage));
    }

    public static void BeginEpoch(LedgerState state)
    {
        RenewalState renewals = state.Renewals;
        renewals.Prices.Value = renewals.Prices.Value.Append(state.System.Value.Prices.Storage);
        if (!IsOn(state))
            renewals.SpikeMarks.RemoveAll();
    }
}

/// <summary>A blob's first extension during a price spike.</summary>
/// <param name="At">The epoch in which the blob was extended.</param>
/// <param name="FormerEnd">The blob's end epoch before the extension.</param>
internal sealed record SpikeMark(Epoch At, Epoch FormerEnd)
{
    public static SpikeMark Read(ref BcsReader reader) => new(new Epoch(reader.U32()), new Epoch(reader.U32()));

    public void Write(BcsWriter writer)
    {
        writer.U32(At.Value);
        writer.U32(FormerEnd.Value);
    }
}

/// <summary>An immutable list of the storage prices at the start of recent epochs, oldest first.</summary>
internal sealed class PriceHistory(ImmutableArray<ulong> prices)
{
    public const int Length = 29;

    public ImmutableArray<ulong> Prices { get; } = prices;

    /// <summary>The median of the recent prices. A lasting price change reaches the median after 15 epochs.</summary>
    public ulong Median { get; } = prices.Order().ElementAt(Length / 2);

    public static PriceHistory Steady(ulong price) => new([.. Enumerable.Repeat(price, Length)]);

    public static PriceHistory Read(ref BcsReader reader)
    {
        ulong[] read = new ulong[Length];
        for (int i = 0; i < read.Length; i++)
            read[i] = reader.U64();
        return new PriceHistory([.. read]);
    }

    public void Write(BcsWriter writer)
    {
        foreach (ulong price in Prices)
            writer.U64(price);
    }

    public PriceHistory Append(ulong price) => new([.. Prices.Skip(1), price]);
}
